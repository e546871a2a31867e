using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.Membership;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Startup;

/// <summary>
/// Implements <c>raftakka init</c>: gives servers that discover each other the member list for their
/// <see cref="Bootstrap"/>. The server that the operator contacts builds the list once all others have
/// reported that they are empty, and they take the list from its replies. Servers with <c>raft.members</c>
/// already have a list, and only lack the instruction to use it. The list and the instruction expire soon, so
/// that servers that later lose their disks cannot use them.
/// </summary>
internal sealed class Founding(ServerContext server, Members members, Survey survey)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    // Listen for an existing cluster before a bootstrap: a leader sends heartbeats to a member that has lost
    // its disk, and other survivors ask for its vote. After a host has vanished silently, a leader can need
    // longer than this: 5 s to close the dead connection, and connection-timeout for a connection attempt
    // that gets no answer.
    private readonly TimeSpan _listensUntil = server.Now + (2 * server.Settings.ElectionTimeoutMax);

    private TimeSpan _toldUntil;
    private TimeSpan _keptUntil;
    private bool _isForbidden;

    /// <summary>The last address that sent a message for an existing cluster; null if none.</summary>
    public string? HeardFrom { get; private set; }

    /// <inheritdoc cref="StartFacts.HasListened"/>
    public bool HasListened => server.Now >= _listensUntil;

    /// <summary>Whether this server has just accepted an <c>init</c>.</summary>
    public bool IsTold => server.Now < _toldUntil;

    /// <summary>What this server knows of a cluster, unless it leads one.</summary>
    public Standing Standing => FoundingRule.StandingOf(
        HasData, hasHeard: survey.HasSeenCluster || HeardFrom is not null, IsTold);

    public ClusterNews News =>
        HeardFrom is not null ? ClusterNews.HasWritten
        : Standing == Standing.KnowsCluster ? ClusterNews.Exists
        : ClusterNews.None;

    private bool HasData => members.Index > LogIndex.Zero || server.Parts.Start.Damage is not null
        || server.Id != server.Id.WithoutGeneration() || server.Settings.Joins || _isForbidden;

    private bool Discovers => server.Settings.Servers.Count > 0;

    /// <summary>
    /// Call if old data shows that a cluster exists, although a crash has left the server empty.
    /// </summary>
    public void Forbid()
    {
        _isForbidden = true;
        if (members.Index == LogIndex.Zero) members.Assume(Configuration.Empty);
    }

    /// <summary>
    /// Call with every peer message. A cluster contacts its members even if their settings do not list it.
    /// </summary>
    public void OnMessage(MessageHeader header, IActorRef from)
    {
        if (members.Index > LogIndex.Zero || !FoundingRule.TellsOfCluster(header)) return;
        if (header.Cluster != server.Settings.Cluster || header.Group != server.Settings.Group) return;

        HeardFrom = ServerEvents.Printable(from.Path.Address);
        survey.OnHeardOfCluster(from.Path.Address);
    }

    /// <param name="obstacle">The reply to give if the backups prevent a new cluster; otherwise null.</param>
    public InitAnswer OnInit(InitAnswer? obstacle)
    {
        if (members.Index > LogIndex.Zero)
            return Answer(InitOutcome.Exists, $"its members are {members.Current}");
        if (survey.Unlisted is { } sender)
            return Answer(
                InitOutcome.Refused, $"it has heard from {sender}, a server of an existing cluster");
        if (survey.LatestMembers is var (known, _))
            return Answer(InitOutcome.Exists, $"its members are {known}");

        // Do not refuse yet: a heartbeat may arrive before the replies that identify its cluster.
        if (HeardFrom is not null && (survey.Discovered is null || survey.Unanswered.Any()) && Discovers)
            return Answer(InitOutcome.Waiting, "it has heard from an existing cluster, and asks the others");
        if (HeardFrom is not null)
            return Answer(
                InitOutcome.Refused, $"it has heard from {HeardFrom}, a server of an existing cluster. A "
                + "new cluster would lack all its data. Only if you no longer need that data, stop that "
                + "cluster's servers, and restart this one");
        if (Standing == Standing.KnowsCluster)
            return Answer(
                InitOutcome.Refused, "it has, or has seen, data of an earlier cluster, or has raft.join "
                + "= on. A new cluster needs servers that have all started with empty directories");

        if (obstacle is not null) return obstacle;
        if (survey.Discovered is not { } others)
            return Answer(InitOutcome.Waiting, "it has no addresses yet");
        if (survey.Unanswered.ToArray() is { Length: > 0 } missing)
            return Answer(InitOutcome.Waiting, $"no answer from {string.Join(", ", missing)}");
        if (!HasListened)
            return Answer(InitOutcome.Waiting, "it has just started, and listens for an existing cluster");

        if (!Discovers) return Begin(members.Current);

        var own = server.Settings.IsSpare ? null : new Member(server.Id, server.Settings.OwnAddress!);
        var founders = FoundingRule.Founders(own, others, address => survey.AnswerOf(address)!);
        if (founders.Length == 0) return Answer(InitOutcome.Refused, "all servers are spares");
        if (founders.GroupBy(founder => founder.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            return Answer(
                InitOutcome.Refused, $"{string.Join(" and ", twice.Select(one => one.Address))} have the "
                + $"same id {twice.Key}");
        if (founders.Length > Configuration.MembersMax)
            return Answer(InitOutcome.Refused, $"it finds more than {Configuration.MembersMax} servers");

        return Begin(Configuration.Of(founders));
    }

    public void OnAnswer(JoinAnswer answer)
    {
        if (Discovers && Standing == Standing.Unfounded
            && FoundingRule.Invites(answer, server.Id, server.Settings.OwnAddress))
            Take(answer.Members);
    }

    /// <summary>
    /// Call regularly. Drops the bootstrap member list if it has expired or the server has seen a cluster. In
    /// the second case, even a list from the settings is dropped.
    /// </summary>
    public void DropOutdatedList()
    {
        if (members.Index == LogIndex.Zero
            && (survey.LatestMembers is not null || (Discovers && server.Now >= _keptUntil)))
            members.Assume(Configuration.Empty);
    }

    private InitAnswer Begin(Configuration founders)
    {
        _toldUntil = server.Now + Lifetime;
        Take(founders);
        return Answer(InitOutcome.Founding, $"its members are {members.Current}");
    }

    private void Take(Configuration founders)
    {
        _keptUntil = server.Now + Lifetime;
        if (!members.Current.IsSameAs(founders)) members.Assume(founders);
    }

    private InitAnswer Answer(InitOutcome outcome, string facts) => new(server.Id, outcome, facts);
}
