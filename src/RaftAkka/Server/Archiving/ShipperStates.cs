using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Server.Archiving;

/// <summary>The <see cref="LogShipper"/>'s relation to the target. It lasts from round to round.</summary>
/// <param name="Term">The term in which the server led in the last round; null if it did not lead.</param>
internal abstract record Tenure(Term? Term)
{
    /// <summary>The server does not lead, and has nothing to store.</summary>
    public sealed record Following() : Tenure(Term: null);

    /// <summary>The server no longer leads, and the target may lack entries that it committed.</summary>
    public sealed record Finishing() : Tenure(Term: null);

    /// <summary>The server leads, and each round reads the target until a history may be written.</summary>
    public sealed record Choosing(Term? Term) : Tenure(Term);

    /// <summary>Each round appends a piece to the history.</summary>
    public record Writing(Term? Term, PieceWriter Writer) : Tenure(Term);

    /// <summary>Another writer has been in the target, so the next round chooses again.</summary>
    public sealed record Doubting(Term? Term, PieceWriter Writer) : Writing(Term, Writer);
}

/// <summary>The answer for which the <see cref="LogShipper"/>'s present round waits.</summary>
internal abstract record RoundStep
{
    /// <summary>No round is in progress.</summary>
    public sealed record Resting : RoundStep;

    /// <summary>A majority confirms the leadership.</summary>
    /// <param name="Began">The time before the question.</param>
    public sealed record Confirming(DateTimeOffset Began) : RoundStep;

    /// <summary>The confirmed leader tells its commit index.</summary>
    public sealed record AskingCommit(DateTimeOffset Began) : RoundStep;

    /// <summary>The server, which may no longer lead, tells what it has committed as a leader.</summary>
    public sealed record AskingRest : RoundStep;

    /// <summary>The log reads the entry with which the target ends.</summary>
    public sealed record Comparing(Round Round, TargetEnd Target, HistoryId? Lost) : RoundStep;

    /// <summary>The log reads more entries for the next piece.</summary>
    public sealed record Collecting(Round Round, PieceWriter Writer, List<LogEntry> Entries, int Bytes)
        : RoundStep;
}

/// <summary>When the <see cref="LogShipper"/>'s next round begins.</summary>
internal enum NextRound
{
    OnTimer,
    AtOnce,
}

/// <summary>The work of one round.</summary>
/// <param name="State">The server's state.</param>
/// <param name="Confirmed">
/// The log up to the commit index has every write before this time. Null if the server no longer leads.
/// </param>
internal sealed record Round(CommitState State, DateTimeOffset? Confirmed)
{
    /// <summary>The last entry to store.</summary>
    public EntryId Through => Confirmed is null ? State.CommittedAsLeader : State.Commit;
}
