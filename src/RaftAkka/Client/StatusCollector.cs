using System.Globalization;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Client.Connections;
using RaftAkka.Dispatch;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>A request for the cluster's status.</summary>
internal sealed class StatusCall(TimeSpan timeout) : IFacadeRequest
{
    private readonly TaskCompletionSource<ClusterStatus> _outcome =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public TimeSpan Timeout { get; } = timeout;

    public Task<ClusterStatus> Outcome => _outcome.Task;

    public void Complete(ClusterStatus status) => _outcome.TrySetResult(status);

    public void Refuse(string reason) => _outcome.TrySetException(new QueryFailedException(reason));

    public void Deny(string reason) => _outcome.TrySetException(new NotPermittedException(reason));
}

/// <summary>
/// Asks every known server for its status, including those that the answers name. It ends when all have answered, or when
/// the call times out.
/// </summary>
internal sealed class StatusCollector : UntypedActor
{
    // Akka drops a request if its connection fails, or if its address turns out to be an alias.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    private readonly StatusCall _call;
    private readonly RaftClientSettings _settings;
    private readonly IServers _servers;
    private readonly HashSet<string> _asked = new(StringComparer.Ordinal);
    private readonly SortedDictionary<ServerId, ServerStatus> _statuses = [];
    private readonly SortedDictionary<ServerId, string> _refusals = [];
    private IReadOnlyList<MemberAddress> _members;
    private Term _membersTerm;
    private LogIndex _membersIndex;
    private ICancelable? _timer;
    private ICancelable? _retry;

    public StatusCollector(
        StatusCall call, RaftClientSettings settings, IServers servers, IReadOnlyList<MemberAddress> members)
    {
        _call = call;
        _settings = settings;
        _servers = servers;
        _members = members;
    }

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

    protected override void PreStart()
    {
        _timer = Context.System.Scheduler.TellAfter(_call.Timeout, Self, ReceiveTimeout.Instance);
        ScheduleRetry();

        // Known members go first, because dialing an alias interrupts the connection to its server.
        foreach (var address in _members.Count > 0 ? _members.Select(member => member.Address) : _settings.Seeds) Ask(address);
    }

    protected override void PostStop()
    {
        _timer?.Cancel();
        _retry?.Cancel();

        // Without effect if the call has ended already.
        _call.Refuse("The client was stopped before the servers answered.");
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ServerStatus status: OnStatus(status); break;
            case ClientRefused refused: OnRefused(refused); break;
            case Retry: OnRetry(); break;
            case ReceiveTimeout: End(); break;
            default: Unhandled(message); break;
        }
    }

    private void OnStatus(ServerStatus status)
    {
        _statuses[status.Server] = status;
        LearnMembers(status);
        foreach (var member in status.View.Members) Ask(member.Address);

        EndIfAllAnswered();
    }

    private void OnRefused(ClientRefused refused)
    {
        if (refused.IsNotPermitted)
        {
            _call.Deny(refused.Reason);
            Context.Stop(Self);
            return;
        }

        _refusals[refused.Server] = refused.Reason;
        EndIfAllAnswered();
    }

    private void Ask(string address)
    {
        if (_asked.Add(address)) Send(address);
    }

    private void OnRetry()
    {
        if (_statuses.Values.All(status => status.View.Leader is null)) _asked.UnionWith(_settings.Seeds);

        var answered = _members.Where(HasAnswered).Select(member => member.Address);
        foreach (var address in _asked.Except(answered, StringComparer.Ordinal)) Send(address);
        ScheduleRetry();
    }

    private void ScheduleRetry() => _retry = Context.System.Scheduler.TellAfter(RetryInterval, Self, new Retry());

    private void Send(string address) =>
        _servers.At(AddressAliases.Of(Context.System).Resolve(address)).Tell(new AskStatus(_settings.Cluster, _settings.Group), Self);

    private bool HasAnswered(MemberAddress member) => _statuses.ContainsKey(member.Server) || _refusals.ContainsKey(member.Server);

    // A server that lags may know the latest term, and name members that were removed or have moved since.
    private void LearnMembers(ServerStatus status)
    {
        var view = status.View;
        if (view.Members.Count == 0 || view.Term < _membersTerm) return;
        if (view.MembersIndex < _membersIndex && view.Leader != status.Server) return;

        (_members, _membersTerm, _membersIndex) = (view.Members, view.Term, view.MembersIndex);
    }

    // Members count, not addresses: a seed may be another name of a member, which answers only once.
    private void EndIfAllAnswered()
    {
        var isComplete = _members.Count > 0
            ? _members.All(HasAnswered)
            : _statuses.Count + _refusals.Count >= _asked.Count;
        if (isComplete) End();
    }

    private void End()
    {
        // For example the name of another cluster. The servers answer, so this is not an outage.
        if (_members.Count == 0 && _statuses.Count == 0 && _refusals.Count > 0)
        {
            _call.Refuse(string.Join(" ", _refusals.Values.Distinct()));
            Context.Stop(Self);
            return;
        }

        var leader = _statuses.Values
            .Where(status => status.Role == ServerRole.Leader)
            .OrderByDescending(status => status.View.Term)
            .FirstOrDefault();
        var term = _statuses.Values.Select(status => status.View.Term).Append(Term.Zero).Max();
        _call.Complete(new ClusterStatus(leader?.Server, term, HasQuorum(leader), Report()));
        Context.Stop(Self);
    }

    private bool HasQuorum(ServerStatus? leader)
    {
        if (leader is null) return false;

        var voters = leader.View.Members.Where(member => member.Role == MemberRole.Voter).ToArray();
        var with = voters.Count(member =>
            _statuses.TryGetValue(member.Server, out var status)
            && status.View.Leader == leader.Server
            && status.View.Term == leader.View.Term);
        return with > voters.Length / 2;
    }

    private List<MemberStatus> Report()
    {
        var timeout = string.Create(
            CultureInfo.InvariantCulture, $"The server did not answer within {_call.Timeout.TotalSeconds:0.###} s.");
        if (_members.Count > 0)
        {
            return [.. _members.OrderBy(member => member.Server).Select(member =>
            {
                var status = _statuses.GetValueOrDefault(member.Server);
                var problem = status is null ? _refusals.GetValueOrDefault(member.Server, Silence(member.Address)) : null;
                return new MemberStatus(member.Server, member.Address, status, problem);
            })];
        }

        return [.. _settings.Seeds.Select(seed => new MemberStatus(null, seed, null, Silence(seed)))];

        string Silence(string address) => timeout + DialFailures.Of(Context.System).NoteOn(address);
    }

    private sealed record Retry;
}
