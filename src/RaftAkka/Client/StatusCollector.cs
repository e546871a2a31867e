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

    /// <summary>Whether to ask every seed, even if the known members name a leader.</summary>
    public bool AsksAllSeeds { get; init; }

    /// <summary>The only address to ask, to learn which server listens there; null for all.</summary>
    public string? OnlyAt { get; init; }

    /// <summary>After a refusal, the cluster that all refusing servers have named; otherwise null.</summary>
    public ClusterId? OtherCluster { get; set; }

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

    // How long other seeds get after a leader serves and its members have answered.
    private static readonly TimeSpan OtherSeedsTimeout = TimeSpan.FromMilliseconds(500);

    // Servers of all releases name it in their advice.
    private const string InitCommand = "'raftakka init'";

    // Each address with its failure before the call, which says nothing about the server now.
    private readonly Dictionary<string, DialFailure?> _asked = new(StringComparer.Ordinal);
    private readonly HashSet<string> _answered = new(StringComparer.OrdinalIgnoreCase);
    private readonly StatusAnswers _answers = new(members);
    private readonly ServerClocks _clocks = new(Now);
    private readonly SortedDictionary<ServerId, string> _refusals = [];

    // Not by server, because two clusters may have the same ids.
    private readonly HashSet<ClusterId?> _refusingClusters = [];
    private TimeSpan? _otherSeedsDeadline;

    private IReadOnlyList<MemberAddress> Members => _answers.Members;

    // The seeds that were asked, have not answered, and are no known name of a member, which answers only once.
    private IEnumerable<string> SilentSeeds => _answers.All.Count + _refusals.Count >= _asked.Count
        ? []
        : settings.Seeds.Where(seed =>
            _asked.ContainsKey(seed) && !IsAccountedFor(seed) && !IsAccountedFor(Host.Aliases.Resolve(seed)));

    private bool AwaitsSeeds =>
        (_answers.Serving is null || (call.AsksAllSeeds && Now < (_otherSeedsDeadline ?? TimeSpan.MaxValue)))
        && SilentSeeds.Any(seed => FailureAt(seed) is null);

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

        if (call.OnlyAt is { } only) Ask(only);

        // Known members go first, because dialing an alias interrupts the connection to its server.
        foreach (var member in Members) Ask(member.Address);
        if (Members.Count == 0 || call.AsksAllSeeds) AskSeeds();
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
        _answers.Add(status);
        _clocks.Add(status, Now);
        _answered.Add(status.Address);
        NoteSender();
        foreach (var member in status.View.Members) Ask(member.Address);

        // The client may have its members from this very server.
        if (!_answers.AreMembersKnown || status.View.Withheld.Count > 0) AskSeeds();
        EndIfComplete();
    }

    private void OnRefused(ClientRefused refused)
    {
        _refusals[refused.Server] = refused.Reason;
        _refusingClusters.Add(refused.Cluster);
        NoteSender();
        EndIfComplete();
    }

    private void NoteSender()
    {
        if (Sender.Path.Address is { Host: { } host, Port: { } port }) _answered.Add($"{host}:{port}");
    }

    private void AskSeeds()
    {
        foreach (var seed in settings.Seeds) Ask(seed);
    }

    private void Ask(string address)
    {
        if (_asked.TryAdd(address, Host.Dials.At(address))) Send(address);
    }

    private void OnRetry()
    {
        if (_answers.All.All(status => status.View.Leader is null))
            foreach (var seed in settings.Seeds) _asked.TryAdd(seed, Host.Dials.At(seed));

        // After a long wait, the first answers would be outdated.
        var answered = Members.Where(member => call.Until is null && HasAnswered(member)).Select(member => member.Address);
        foreach (var address in _asked.Keys.Except(answered, StringComparer.Ordinal)) Send(address);
        RetryAfter(RetryInterval, OnRetry);
        EndIfComplete();
    }

    private void Send(string address)
    {
        if ((call.OnlyAt ?? address) == address)
            Send(address, new AskStatus(settings.Cluster, settings.Group));
    }

    private bool HasAnswered(MemberAddress member) =>
        _answers.StatusOf(member) is not null || _refusals.ContainsKey(member.Server);

    private bool IsAccountedFor(string address) => _answered.Contains(address)
        || Members.Any(member => string.Equals(member.Address, address, StringComparison.OrdinalIgnoreCase));

    private void EndIfComplete()
    {
        var isClusterSeen = _answers.Serving is not null
            && Members.All(member => HasAnswered(member) || FailureAt(member.Address) is not null);
        _otherSeedsDeadline = isClusterSeen ? _otherSeedsDeadline ?? Now + OtherSeedsTimeout : null;

        var haveAllAnswered = Members.All(HasAnswered) && !AwaitsSeeds
            && (_answers.AreMembersKnown || !SilentSeeds.Any());
        if (call.Until is { } until && _answers.All.Count > 0 ? until(Combine()) : haveAllAnswered) End();
    }

    private void End()
    {
        // For example the name of another cluster. The servers answer, so this is not an outage.
        if (Members.Count == 0 && _answers.All.Count == 0 && _refusals.Count > 0)
            Refuse();
        else
            call.Complete(Combine());
    }

    private void Refuse()
    {
        if (_refusingClusters.Count == 1) call.OtherCluster = _refusingClusters.Single();
        call.Refuse(string.Join(" ", _refusals.Values.Distinct()));
    }

    private ClusterStatus Combine()
    {
        var serving = _answers.Serving;
        var reports = Members.Select(member => Report(member, serving)).Concat(_answers.Withheld.Select(ReportWithheld))
            .OrderBy(report => report.Server).ToList();
        if (Members.Count == 0) reports.AddRange(settings.Seeds.Select(seed => Silent(null, seed)));
        else if (!_answers.AreMembersKnown) reports.AddRange(SilentSeeds.Select(seed => Silent(null, seed)));

        return new ClusterStatus(_answers.Leader?.Server, _answers.Term, _answers.HasQuorum, reports)
        {
            UnreachableLeader = _answers.UnreachableLeader,
            IsServing = serving is not null,
            AreMembersKnown = _answers.AreMembersKnown,
            AwaitsSeeds = AwaitsSeeds,
            BrokenLinks = [.. _answers.BrokenLinks()],
            Outsiders = [.. _answers.Outsiders.Select(WithoutAdviceToFound)],
        };
    }

    private MemberStatus Report(MemberAddress member, ServerStatus? serving)
    {
        var status = _answers.StatusOf(member);
        var report = status is not null
            ? new MemberStatus(member.Server, member.Address, WithoutAdviceToFound(status), null)
            : Silent(member.Server, member.Address);

        // It follows nobody, whatever the network does.
        if (status is { Role: ServerRole.Recovering } or { Healing: not HealingStep.None } or { IsContradicted: true })
            serving = null;
        var clock =
            serving is null ? null : _clocks.NoteOn(member.Server, serving.View.Leader ?? serving.Server);
        var note = serving is null ? null : (report.IsReachable, _answers.Follows(member.Server, serving)) switch
        {
            (true, false) => $"It runs, but does not hear the leader {serving.View.Leader}. If this "
                + "lasts, read its log, and check the network between them.",
            (false, true) => $"{serving.Server} hears it, so it runs. Check the network between here and it.",
            (true, true) => NoteOnLinks(member.Server) ?? clock,
            _ => null,
        };
        return report with { IsVoter = member.Role == MemberRole.Voter, Note = note, ClockNote = clock };
    }

    // It may have answered as a seed.
    private MemberStatus ReportWithheld(RosterEntry member)
    {
        const string problem = "Its address is unknown here: the server that names it may run on a clone, and withholds it.";
        var status = _answers.All.FirstOrDefault(one => one.Server == member.Server);
        return new MemberStatus(member.Server, status?.Address ?? "", status, status is null ? problem : null)
        {
            IsVoter = member.Role == MemberRole.Voter,
            IsAsked = status is not null,
        };
    }

    private string? NoteOnLinks(ServerId server)
    {
        var unheard = _answers.BrokenLinks().Where(link => link.One == server || link.Other == server)
            .Select(link => link.One == server ? link.Other : link.One).ToArray();
        return unheard.Length == 0
            ? null
            : $"It gets no answer from {string.Join(", ", unheard)}, which an election may need. If this lasts, "
                + "check the network between them.";
    }

    // An empty server that reaches no other one cannot know that the cluster exists.
    private ServerStatus WithoutAdviceToFound(ServerStatus status)
    {
        if (status.Healing != HealingStep.Searching || !_answers.AreMembersKnown) return status;

        const string advice = "It has no data, and has not found the cluster that other servers know. Check the "
            + "network between them, and its raft.servers.";
        return status with
        {
            Problems = [.. status.Problems.Select(
                problem => problem.Contains(InitCommand, StringComparison.Ordinal) ? advice : problem)],
        };
    }

    private DialFailure? FailureAt(string address) =>
        ReferenceEquals(Host.Dials.At(address), _asked.GetValueOrDefault(address)) ? null : Host.Dials.At(address);

    private MemberStatus Silent(ServerId? server, string address)
    {
        var failure = FailureAt(address);
        var timeout = $"The server did not answer within {Units.Duration(call.Timeout)}.";
        var refusal = server is { } id ? _refusals.GetValueOrDefault(id) : null;
        var problem = refusal is not null ? refusal
            : failure is not null ? $"Cannot connect: {failure.Reason}."
            : server is null && Host.Dials.HasAccepted(address) ? $"{timeout} {LastError.NoServerAt(address, settings)}."
            : timeout + Host.Dials.NoteOn(address);
        return new MemberStatus(server, address, null, problem)
        {
            DialFailure = failure?.Reason,
            HasTimedOut = refusal is null && failure is null,
            HasAccepted = Host.Dials.HasAccepted(address),
        };
    }
}
