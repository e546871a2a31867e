namespace RaftAkka.Persistence.Formats;

/// <summary>
/// What a client asks of the journal. Each feature's folder declares its own requests, and only the folder
/// <c>Wire</c> knows their bytes. Names are in UTF-8. A decoded request refers to the bytes that it came in.
/// </summary>
internal abstract record JournalRequest
{
    /// <summary>
    /// The persistence id or the recipient that the <c>keys</c> of a role must cover. It is empty if the
    /// request spans all of them.
    /// </summary>
    public virtual ReadOnlyMemory<byte> Scope => default;
}

/// <summary>A request that goes through the log. Its result is a <see cref="JournalReply"/>.</summary>
internal abstract record JournalCommand : JournalRequest;

/// <summary>A command that relies on what its sender has read of a persistence id.</summary>
/// <param name="Id">The persistence id.</param>
internal abstract record ActorCommand(ReadOnlyMemory<byte> Id) : JournalCommand
{
    /// <summary>
    /// The journal's last offset when the sender read the id. The command is refused if a loss or an erase
    /// has happened since. Null if the sender is no recovered actor, or is a client of 0.2.0.
    /// </summary>
    public long? KnownOffset { get; init; }

    public override ReadOnlyMemory<byte> Scope => Id;
}

/// <summary>A request that changes nothing.</summary>
internal abstract record JournalQuery : JournalRequest;

/// <summary>A query with the type of its answer.</summary>
internal abstract record JournalQuery<TAnswer> : JournalQuery;

/// <summary>
/// Raises the state to feature level 2, as any other command of that level does. From then on, the servers
/// apply the commands of all clients by that level's stricter rules. Earlier log entries replay as before.
/// </summary>
internal sealed record AdoptRules : JournalCommand;

/// <summary>A health check that reads nothing. The answer says whether a journal has given it.</summary>
internal sealed record PingJournal : JournalQuery<bool>;

/// <summary>A health check that goes through the log, and stores nothing.</summary>
internal sealed record ProbeWrite : JournalCommand;
