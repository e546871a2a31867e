using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// <c>raftakka init</c>: gives servers that find each other the list for their <see cref="Bootstrap"/>. The
/// server that the operator asks makes the list once all others have answered as empty, and they take it from
/// its answers. The list lapses soon, so that servers that lose their disks later never find it.
/// </summary>
internal sealed class Founding(ServerContext server, Members members, Survey survey)
{
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    // A leader sends heartbeats to a member that has lost its disk, and other survivors ask for its vote.
    // After a host has vanished silently, a leader can need longer: 5 s to close the dead connection, and
    // connection-timeout for a dial that gets no answer.
    private readonly TimeSpan _listensUntil = server.Now + (2 * server.Settings.ElectionTimeoutMax);

    private TimeSpan _toldUntil;
    private TimeSpan _keptUntil;
    private bool _isForbidden;
    private string? _heardFrom;   // The latest sender that has written on behalf of a cluster.

    public EarlierBackups Backups { get; } = new(server, members, survey);

    public RestoredStart Restored { get; } = new(server, members);

    /// <summary>
    /// What a restore or the backups make this server wait for, in sentences; null if nothing.
    /// </summary>
    public string? RestoreStep => Restored.Problem ?? (
        !IsPossible ? null
        : Restored.FoundsByItself && members.Current.IsEmpty ? RestoreTexts.AwaitsFounders
        : Backups.Problem);

    /// <summary>What this server knows of a cluster, unless it leads one.</summary>
    public Standing Standing => FoundingRule.StandingOf(
        HasData, hasHeard: survey.HasSeenCluster || _heardFrom is not null, isTold: server.Now < _toldUntil);

    /// <summary>Whether this server belongs to no cluster, and has seen none.</summary>
    public bool IsPossible => Standing != Standing.KnowsCluster;

    /// <summary>Whether this server must not elect itself, although it needs no other vote.</summary>
    public bool HoldsBack =>
        Backups.ForbidEmptyCluster
            || (IsLoneFounder && (server.Now < _listensUntil || _heardFrom is not null));

    /// <summary>The server for whose cluster a lone founder founds none; null if there is none.</summary>
    public string? YieldsTo => IsLoneFounder ? _heardFrom : null;

    private bool HasData => members.Index > LogIndex.Zero || server.Parts.Start.Damage is not null
        || server.Id != server.Id.WithoutGeneration() || server.Settings.Joins || _isForbidden;

    private bool HasAllAnswers => survey.Discovered is not null && !survey.Unanswered.Any();

    private bool Discovers => server.Settings.Servers.Count > 0;

    // It may be the first server of a cluster that has grown since. One that no other machine can reach
    // starts without a delay.
    private bool IsLoneFounder => server.State.Log.Last.Index == LogIndex.Zero && !Discovers
        && server.Parts.Start is { Discover: not null, Damage: null }
        && server.Settings is { Joins: false, Members: [{ Address: not Addresses.Placeholder and var own }] }
        && !Addresses.IsLoopback(own);

    /// <summary>
    /// Call if old data shows that a cluster exists, although a crash has left the server empty.
    /// </summary>
    public void Forbid()
    {
        _isForbidden = true;
        if (members.Index == LogIndex.Zero) members.Assume(Configuration.Empty);
    }

    /// <summary>
    /// Call with every peer's message. A cluster writes to its members, even if their settings lack it.
    /// </summary>
    public void OnMessage(MessageHeader header, IActorRef from)
    {
        if (members.Index > LogIndex.Zero || !FoundingRule.TellsOfCluster(header)) return;
        if (header.Cluster != server.Settings.Cluster || header.Group != server.Settings.Group) return;

        _heardFrom = ServerEvents.Printable(from.Path.Address);
        survey.OnHeardOfCluster(from.Path.Address);
    }

    public InitAnswer OnInit()
    {
        if (members.Index > LogIndex.Zero)
            return Answer(InitOutcome.Exists, $"its members are {members.Current}");
        if (survey.Unlisted is { } sender)
            return Answer(
                InitOutcome.Refused, $"it has heard from {sender}, a server of an existing cluster");
        if (survey.LatestMembers is var (known, _))
            return Answer(InitOutcome.Exists, $"its members are {known}");

        // A heartbeat may come before the answers that say whose it is.
        if (_heardFrom is not null && (survey.Discovered is null || survey.Unanswered.Any()) && Discovers)
            return Answer(InitOutcome.Waiting, "it has heard from an existing cluster, and asks the others");
        if (_heardFrom is not null)
            return Answer(
                InitOutcome.Refused, $"it has heard from {_heardFrom}, a server of an existing cluster. A "
                + "new cluster would lack all its data. Only if you no longer need that data, stop that "
                + "cluster's servers, and restart this one");
        if (!IsPossible)
            return Answer(
                InitOutcome.Refused, "it has, or has seen, data of an earlier cluster, or has raft.join "
                + "= on. A new cluster needs servers that have all started with empty directories");

        // A restored server among the others is no reason to refuse, so all must have answered.
        if ((Restored.Problem ?? Backups.Problem)?.TrimEnd('.') is { } problem)
            return Answer(
                Backups.NeedOperator && HasAllAnswers ? InitOutcome.Refused : InitOutcome.Waiting,
                char.ToLowerInvariant(problem[0]) + problem[1..]);
        if (!Discovers)
            return Answer(InitOutcome.Founding, "servers with raft.members found their cluster when all run");
        if (survey.Discovered is not { } others)
            return Answer(InitOutcome.Waiting, "it has no addresses yet");
        if (survey.Unanswered.ToArray() is { Length: > 0 } missing)
            return Answer(InitOutcome.Waiting, $"no answer from {string.Join(", ", missing)}");
        if (server.Now < _listensUntil)
            return Answer(InitOutcome.Waiting, "it has just started, and listens for an existing cluster");

        var own = server.Settings.IsSpare ? null : new Member(server.Id, server.Settings.OwnAddress!);
        var founders = FoundingRule.Founders(own, others, address => survey.AnswerOf(address)!);
        if (founders.Length == 0) return Answer(InitOutcome.Refused, "all servers are spares");
        if (founders.GroupBy(founder => founder.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            return Answer(
                InitOutcome.Refused, $"{string.Join(" and ", twice.Select(one => one.Address))} have the "
                + $"same id {twice.Key}");
        if (founders.Length > Configuration.MembersMax)
            return Answer(InitOutcome.Refused, $"it finds more than {Configuration.MembersMax} servers");

        _toldUntil = server.Now + Lifetime;
        Take(Configuration.Of(founders));
        return Answer(InitOutcome.Founding, $"its members are {members.Current}");
    }

    public void OnAnswer(JoinAnswer answer)
    {
        if (Discovers && Standing == Standing.Unfounded
            && FoundingRule.Invites(answer, server.Id, server.Settings.OwnAddress))
            Take(answer.Members);
    }

    /// <summary>
    /// Call regularly. A server that has seen a cluster also gives up the list in its settings.
    /// </summary>
    public void Check()
    {
        if (members.Index == LogIndex.Zero
            && (survey.LatestMembers is not null || (Discovers && server.Now >= _keptUntil)))
            members.Assume(Configuration.Empty);
        Backups.Check(knowsCluster: !IsPossible, hasListened: server.Now >= _listensUntil);
        if (Restored.FoundsByItself) OnInit();
    }

    private void Take(Configuration founders)
    {
        _keptUntil = server.Now + Lifetime;
        if (!members.Current.IsSameAs(founders)) members.Assume(founders);
    }

    private InitAnswer Answer(InitOutcome outcome, string facts) => new(server.Id, outcome, facts);
}
