using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>
/// The status of a cluster, combined from the reports of its servers at about the same time.
/// </summary>
/// <param name="Leader">
/// The reachable server that leads in the latest term; null if there is none.
/// </param>
/// <param name="Term">
/// The term of the leader that a majority follows, or else the latest term that any reachable server knows.
/// </param>
/// <param name="HasQuorum">
/// Whether the leader and the reachable servers that follow it in its term are a majority of the members:
/// then the cluster serves commands and queries. False does not prove an outage: it may serve out of this client's reach.
/// </param>
/// <param name="Servers">
/// All known servers, sorted by id, including those that did not answer.
/// </param>
public sealed record ClusterStatus(
    ServerId? Leader, Term Term, bool HasQuorum, IReadOnlyList<MemberStatus> Servers)
{
    /// <summary>The leader that the reachable servers follow, if it does not answer itself.</summary>
    internal ServerId? UnreachableLeader { get; init; }

    /// <summary>Whether a majority follows a leader, counting silent servers that the others hear.</summary>
    internal bool IsServing { get => field || HasQuorum; init; }

    /// <summary>Whether an answer has members from a log. Otherwise the cluster may be another set of servers.</summary>
    internal bool AreMembersKnown { get; init; } = true;

    /// <summary>Whether a seed that is not among <see cref="Servers"/> may still answer.</summary>
    internal bool AwaitsSeeds { get; init; }

    /// <summary>The servers that have answered, but are no members.</summary>
    internal IReadOnlyList<ServerStatus> Outsiders { get; init; } = [];

    /// <summary>
    /// How many servers may stop, whichever they are, so that a write still succeeds. Null if no leader with a
    /// majority has told it, or if a write may fail even now.
    /// </summary>
    public int? FailuresTolerated => IsServing && UnreachableLeader is null && Leader is { } leader
        && Find(leader)?.Status?.FailuresTolerated is { } failures
            ? ToleranceRule.WithBrokenLinks(failures, BrokenLinks)
            : null;

    /// <summary>The pairs of voters that follow the leader, but may not hear each other.</summary>
    internal IReadOnlyList<(ServerId One, ServerId Other)> BrokenLinks { get; init; } = [];

    /// <summary>The cluster's founding id; null if no server has told it, or if the servers disagree.</summary>
    public string? FoundingId =>
        Servers.Select(server => server.Status?.FoundingId).OfType<string>().Distinct().ToArray() is [var id]
            ? id
            : null;

    /// <summary>Finds a server by its id, or by the id that it had before a repair.</summary>
    public MemberStatus? Find(ServerId server)
    {
        var id = Generations.Resolve(server, Servers.Select(member => member.Server).OfType<ServerId>());
        return Servers.FirstOrDefault(member => member.Server == id);
    }

    /// <summary>A summary in one line.</summary>
    public override string ToString() =>
        (UnreachableLeader is { } named
            ? $"{named} is said to lead in term {Term}, but cannot be reached from here: "
            : $"{(Leader is { } leader ? $"{leader} leads" : "no leader")} in term {Term}, {(HasQuorum ? "with" : "without")} a quorum: ")
        + string.Join("; ", Servers);
}

/// <summary>The status of one server.</summary>
/// <param name="Server">
/// The server's id; null if the address did not answer and belongs to no known server.
/// </param>
/// <param name="Address">Its address, <c>host:port</c>.</param>
/// <param name="Status">The server's report; null if the server did not answer.</param>
/// <param name="Problem">Why there is no report; null if there is one.</param>
public sealed record MemberStatus(ServerId? Server, string Address, ServerStatus? Status, string? Problem)
{
    /// <summary>Whether the server answered in time.</summary>
    public bool IsReachable => Status is not null;

    internal bool IsVoter { get; init; } = true;

    /// <summary>False if its address is withheld, so that the lack of a report says nothing about it.</summary>
    internal bool IsAsked { get; init; } = true;

    /// <summary>Why a connection to the server has failed during the call; null if none has.</summary>
    internal string? DialFailure { get; init; }

    /// <summary>Whether the call has ended with neither an answer of it nor a failed connection.</summary>
    internal bool HasTimedOut { get; init; }

    /// <summary>Whether its address has accepted a connection, although there is no report.</summary>
    internal bool HasAccepted { get; init; }

    /// <summary>A problem that only a comparison with the other servers' reports shows.</summary>
    internal string? Note { get; init; }

    /// <summary>Says that its clock differs from the leader's; null if that is not proven.</summary>
    internal string? ClockNote { get; init; }

    /// <summary>The server's own problems, and the note.</summary>
    internal IReadOnlyList<string> Problems => [.. Status?.Problems ?? [], .. Note is null ? [] : (string[])[Note]];

    /// <summary>A short description.</summary>
    public override string ToString()
    {
        var name = Server is { } server ? $"{server} ({Address})" : Address;
        return Status is { } status
            ? $"{name} {status.Role}, log to {status.LastIndex}, committed {status.CommitIndex}, applied {status.AppliedIndex}"
            : IsAsked ? $"{name} unreachable: {Problem}"
            : $"{Server} not asked: {Problem}";
    }
}
