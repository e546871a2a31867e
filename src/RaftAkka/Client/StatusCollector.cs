using Akka.Actor;
using Akka.Event;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>A request for the cluster's status.</summary>
internal sealed class StatusCall(TimeSpan timeout) : AdminCall<ClusterStatus>(timeout)
{
    /// <summary>
    /// Ends the call as soon as the answers so far meet a condition. Until then, all servers are asked again and again.
    /// Null ends it when all have answered once.
    /// </summary>
    public Func<ClusterStatus, bool>? Until { get; init; }

    public override void Refuse(string reason) => Fail(new QueryFailedException(reason));
}

/// <summary>
/// Asks every known server for its status, including those that the answers name. It ends when it has the answers that
/// the call needs, or when the call times out.
/// </summary>
internal sealed class StatusCollector(
    StatusCall call, RaftClientSettings settings, IServers servers, IReadOnlyList<MemberAddress> members)
    : RequestActor(call.Outcome, call.Timeout, servers)
{
    // Akka drops a request if its connection fails, or if its address turns out to be an alias.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    // A leader that has heard a follower within this time vouches for it.
    private const long HeardMilliseconds = 1000;

    // Each address with its failure before the call, which says nothing about the server now.
    private readonly Dictionary<string, DialFailure?> _asked = new(StringComparer.Ordinal);
    private readonly SortedDictionary<ServerId, ServerStatus> _statuses = [];
    private readonly SortedDictionary<ServerId, string> _refusals = [];
    private IReadOnlyList<MemberAddress> _members = members;
    private Term _membersTerm;
    private LogIndex _membersIndex;

    public static Props Props(
        StatusCall call, RaftClientSettings settings, IServers servers,
        IReadOnlyList<MemberAddress> members) =>
        Akka.Actor.Props.Create(() => new StatusCollector(call, settings, servers, members));

    /// <summary>The props for a collector in a server's own actor system, which needs no client.</summary>
    public static Props PropsOfNode(
        StatusCall call, RaftNodeSettings settings, ActorSystem system, IReadOnlyList<MemberAddress> members)
    {
        var ofClient = new RaftClientSettings
        {
            Cluster = settings.Cluster,
            Group = settings.Group,
            Seeds = [.. members.Select(member => member.Address)],
        };
        var servers = new RemoteServers(system, system.Name, settings.Group);
        return Props(call, ofClient, new ServersByAddress(servers.At, Logging.GetLogger(system, typeof(StatusCollector))), members);
    }

    protected override void Begin()
    {
        RetryAfter(RetryInterval, OnRetry);

        // Known members go first, because dialing an alias interrupts the connection to its server.
        foreach (var address in _members.Count > 0 ? _members.Select(member => member.Address) : settings.Seeds) Ask(address);
    }

    protected override void OnDeadline() => End();

    protected override void OnStopped() => call.Refuse("The client was stopped before the servers answered.");

    protected override void OnAnswer(object message)
    {
        switch (message)
        {
            case ServerStatus status: OnStatus(status); break;
            case ClientRefused { IsNotPermitted: true } denied: call.Deny(denied.Reason); break;
            case ClientRefused refused: OnRefused(refused); break;
            default: Unhandled(message); break;
        }
    }

    private void OnStatus(ServerStatus status)
    {
        _statuses[status.Server] = status;
        LearnMembers(status);
        foreach (var member in status.View.Members) Ask(member.Address);

        EndIfComplete();
    }

    private void OnRefused(ClientRefused refused)
    {
        _refusals[refused.Server] = refused.Reason;
        EndIfComplete();
    }

    private void Ask(string address)
    {
        if (_asked.TryAdd(address, Host.Dials.At(address))) Send(address);
    }

    private void OnRetry()
    {
        if (_statuses.Values.All(status => status.View.Leader is null))
            foreach (var seed in settings.Seeds) _asked.TryAdd(seed, Host.Dials.At(seed));

        // After a long wait, the first answers would be outdated.
        var answered = _members.Where(member => call.Until is null && HasAnswered(member)).Select(member => member.Address);
        foreach (var address in _asked.Keys.Except(answered, StringComparer.Ordinal)) Send(address);
        RetryAfter(RetryInterval, OnRetry);
        EndIfComplete();
    }

    private void Send(string address) => Send(address, new AskStatus(settings.Cluster, settings.Group));

    private bool HasAnswered(MemberAddress member) => StatusOf(member) is not null || _refusals.ContainsKey(member.Server);

    // A server that heals may not know its new id yet, or may have lost the old one with its log.
    private ServerStatus? StatusOf(MemberAddress member) => _statuses.GetValueOrDefault(member.Server)
        ?? _statuses.Values.FirstOrDefault(status => _members.All(other => other.Server != status.Server)
            && (Generations.AreOfOneServer(status.Server, member.Server)
                || (status.Address == member.Address && status.Healing != HealingStep.None)));

    // A server that lags may know the latest term, and name members that were removed or have moved since.
    private void LearnMembers(ServerStatus status)
    {
        var view = status.View;
        if (view.Members.Count == 0 || view.Term < _membersTerm) return;
        if (view.MembersIndex < _membersIndex && view.Leader != status.Server) return;

        (_members, _membersTerm, _membersIndex) = (view.Members, view.Term, view.MembersIndex);
    }

    // Members count, not addresses: a seed may be another name of a member, which answers only once.
    private void EndIfComplete()
    {
        var haveAllAnswered = _members.Count > 0
            ? _members.All(HasAnswered)
            : _statuses.Count + _refusals.Count >= _asked.Count;
        if (call.Until is { } until && _statuses.Count > 0 ? until(Combine()) : haveAllAnswered) End();
    }

    private void End()
    {
        // For example the name of another cluster. The servers answer, so this is not an outage.
        if (_members.Count == 0 && _statuses.Count == 0 && _refusals.Count > 0)
            call.Refuse(string.Join(" ", _refusals.Values.Distinct()));
        else
            call.Complete(Combine());
    }

    private ClusterStatus Combine()
    {
        var leader = _statuses.Values.Where(status => status.Role == ServerRole.Leader).MaxBy(status => status.View.Term);
        var term = _statuses.Values.Select(status => status.View.Term).Append(Term.Zero).Max();
        var ofUnreachable = _statuses.Values.FirstOrDefault(status =>
            status.View.Term == term && status.View.Leader is { } named && !_statuses.ContainsKey(named));
        var witness = ofUnreachable ?? leader;
        var serving = HasMajority(witness, _ => true) ? witness : null;
        List<MemberStatus> reports = _members.Count > 0
            ? [.. _members.OrderBy(member => member.Server).Select(member => Report(member, serving))]
            : [.. settings.Seeds.Select(seed => Silent(null, seed))];
        return new ClusterStatus(leader?.Server, term, HasMajority(leader, _statuses.ContainsKey), reports)
        {
            UnreachableLeader = ofUnreachable?.View.Leader,
            IsServing = serving is not null,
        };
    }

    // Whether a majority follows the leader that a server names.
    private bool HasMajority(ServerStatus? witness, Func<ServerId, bool> counts)
    {
        var voters = witness?.View.Members.Where(member => member.Role == MemberRole.Voter).ToArray() ?? [];
        return voters.Count(member => counts(member.Server) && Follows(member.Server, witness!)) > voters.Length / 2;
    }

    private bool Follows(ServerId server, ServerStatus witness) => _statuses.TryGetValue(server, out var status)
        ? status.View.Leader == witness.View.Leader && status.View.Term == witness.View.Term
        : server == witness.View.Leader
            || witness.Progress.Any(progress => progress.Server == server && IsHeard(progress));

    // A new leader counts silence from its election, also for a server that has never answered it.
    private static bool IsHeard(MemberProgress progress) =>
        progress.SilentFor < HeardMilliseconds && (progress.Match > LogIndex.Zero || progress.SnapshotPercent > 0);

    private MemberStatus Report(MemberAddress member, ServerStatus? serving)
    {
        var status = StatusOf(member);
        var report = status is not null
            ? new MemberStatus(member.Server, member.Address, status, null)
            : Silent(member.Server, member.Address);

        // It hears nobody yet, whatever the network does.
        if (status is { Role: ServerRole.Recovering } or { Healing: not HealingStep.None }) serving = null;
        var note = serving is null ? null : (report.IsReachable, Follows(member.Server, serving)) switch
        {
            (true, false) => $"It runs, but does not hear the leader {serving.View.Leader}. If this lasts, check the "
                + "network between them.",
            (false, true) => $"{serving.Server} hears it, so it runs. Check the network between here and it.",
            _ => null,
        };
        return report with { IsVoter = member.Role == MemberRole.Voter, Note = note };
    }

    private MemberStatus Silent(ServerId? server, string address)
    {
        var failure = ReferenceEquals(Host.Dials.At(address), _asked.GetValueOrDefault(address)) ? null : Host.Dials.At(address);
        var timeout = $"The server did not answer within {Units.Duration(call.Timeout)}.";
        var problem = server is { } id && _refusals.TryGetValue(id, out var refusal) ? refusal
            : failure is not null ? $"Cannot connect: {failure.Reason}."
            : server is null && Host.Dials.HasAccepted(address) ? $"{timeout} {LastError.NoServerAt(address, settings)}."
            : timeout + Host.Dials.NoteOn(address);
        return new MemberStatus(server, address, null, problem)
        {
            DialFailure = failure?.Reason,
            HasAccepted = Host.Dials.HasAccepted(address),
        };
    }
}
