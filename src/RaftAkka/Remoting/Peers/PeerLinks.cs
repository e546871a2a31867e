using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Dispatch;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Peers;

/// <summary>
/// Keeps a connection open between every two servers. Followers do not talk to each other while they have a
/// leader. When it dies, a candidate would first have to connect to them, which delays the election. So each
/// server sends all others an <see cref="Identify"/> at start, when members join, and at a fixed interval. It
/// logs one line when a peer stops answering, and one when the peer answers again.
/// </summary>
internal sealed class PeerLinks(
    RaftNodeSettings settings, Func<ActorSystem, ActorPath, IActorRef> resolve, Action<ActorSystem, Address> disconnect) : UntypedActor
{
    /// <summary>
    /// The time between two messages to a peer, and so the longest time for which a broken connection between
    /// two followers stays broken. A message has about 200 bytes.
    /// </summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The time without an answer after which a peer is reported as lost: two intervals, minus a tolerance
    /// for early timers.
    /// </summary>
    public static readonly TimeSpan LostAfter = (Interval * 2) - TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// The time without an answer after which the connections to a peer are closed. When two servers dial each other on a
    /// starved machine, Akka.Remote can end up delivering nothing from connections that its heartbeats keep open for good.
    /// </summary>
    public static readonly TimeSpan DisconnectAfter = LostAfter + (Interval * 2);

    private readonly ConcurrentDictionary<string, TimeSpan> _answers = RaftHost.Of(Context.System).PeerAnswers;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly Dictionary<ServerId, Link> _links = [];
    private IReadOnlyList<MemberAddress> _members = settings.Members;
    private ICancelable? _timer;
    private TimeSpan _lastTick = Now;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    public static Props Props(RaftNodeSettings settings) => Props(
        settings, (system, path) => ((ExtendedActorSystem)system).Provider.ResolveActorRef(path.ToSerializationFormat()), Disconnect);

    /// <summary>Closes the connections with a peer that carry only Raft's messages. Akka's own transport ignores it.</summary>
    public static void Disconnect(ActorSystem system, Address peer) =>
        RemoteProvider.Disassociate(system, peer);

    /// <param name="settings">This server and the members at the start.</param>
    /// <param name="resolve">Resolves an actor path.</param>
    /// <param name="disconnect">Closes the connections with a peer.</param>
    public static Props Props(
        RaftNodeSettings settings, Func<ActorSystem, ActorPath, IActorRef> resolve, Action<ActorSystem, Address> disconnect) =>
        Akka.Actor.Props.Create(() => new PeerLinks(settings, resolve, disconnect));

    protected override void PreStart()
    {
        _timer = Context.System.Scheduler.TellEvery(Interval, Self, IdentifyTick.Instance);
        IdentifyAll();
    }

    protected override void PostStop() => _timer?.Cancel();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ViewChanged changed: OnViewChanged(changed); break;
            case IdentifyTick: ReportLostPeers(); IdentifyAll(); break;
            case ActorIdentity identity: OnIdentity(identity); break;
            case PeerUnreachable unreachable: OnUnreachable(unreachable); break;
            default: Unhandled(message); break;
        }
    }

    // A view also arrives with each change of leader, when the members are the same.
    private void OnViewChanged(ViewChanged changed)
    {
        if (changed.View.Members.SequenceEqual(_members)) return;

        _members = changed.View.Members;
        foreach (var gone in _links.Keys.Except(_members.Select(member => member.Server)).ToArray()) _links.Remove(gone);
        IdentifyAll();
    }

    private void IdentifyAll()
    {
        foreach (var member in _members)
        {
            if (member.Server == settings.Server) continue;

            LinkOf(member.Server).SilentSince ??= Now;
            var address = MemberAddresses.ToAkka(member.Address, Context.System.Name);
            resolve(Context.System, MemberAddresses.NodeAt(address, settings.Group)).Tell(new Identify(null), Self);
        }
    }

    // There is no subject if the process has no such actor, or if the question became a dead letter.
    private void OnIdentity(ActorIdentity identity)
    {
        if (identity.Subject is { } node && !node.IsNobody() && MemberAt(node.Path.Address) is { } member) OnAnswer(member);
    }

    private void OnAnswer(MemberAddress member)
    {
        var link = LinkOf(member.Server);
        if (link.IsLost)
            _log.Warning(
                LogId.PeerBack,
                "raft {0}: {1} ({2}) answers again after {3:0} s.",
                settings.Server, member.Server, member.Address, (Now - link.SilentSince)?.TotalSeconds);
        link.SilentSince = null;
        (link.LastAnswer, link.IsLost, link.Reason) = (Now, false, null);
        _answers[member.Address] = Now;
    }

    private MemberAddress? MemberAt(Address address) => _members.FirstOrDefault(
        member => MemberAddresses.IsAt(address, member.Address, Context.System.Name));

    private void OnUnreachable(PeerUnreachable unreachable)
    {
        if (_members.Any(member => member.Server == unreachable.Peer)) LinkOf(unreachable.Peer).Reason = unreachable.Reason;
    }

    private void ReportLostPeers()
    {
        // While this process stood still, it asked nobody, and could not hear anyone.
        if (Now - _lastTick >= LostAfter)
            foreach (var quiet in _links.Values.Where(link => !link.IsLost)) quiet.SilentSince = null;
        _lastTick = Now;

        foreach (var member in _members)
        {
            if (member.Server == settings.Server) continue;

            // On a slow link, question and answer wait behind other messages.
            if (RaftHost.Of(Context.System).BusyLinks.Contains(Context.System.Name, member.Address)) OnAnswer(member);

            var link = LinkOf(member.Server);
            if (Now - link.LastAnswer >= DisconnectAfter && Now - link.LastDisconnect >= DisconnectAfter
                && Now - _answers.GetValueOrDefault(member.Address) >= DisconnectAfter)
            {
                link.LastDisconnect = Now;
                disconnect(Context.System, MemberAddresses.ToAkka(member.Address, Context.System.Name));
            }

            if (link.IsLost || link.SilentSince is not { } since || Now - since < LostAfter) continue;

            link.IsLost = true;
            _log.Warning(
                LogId.PeerLost,
                "raft {0}: {1} ({2}) has not answered for {3:0} s: {4}. Retrying every {5:0} s; the next log "
                + "line follows when it answers.",
                settings.Server, member.Server, member.Address, (Now - since).TotalSeconds,
                link.Reason ?? "no attempt to connect has failed, so check whether it hangs or packets are lost",
                Interval.TotalSeconds);
        }
    }

    /// <summary>The reason why a connection failed, without the address that Akka puts before it.</summary>
    public static string ReasonOf(Exception cause)
    {
        while (cause.InnerException is { } inner) cause = inner;

        const string start = "Cannot connect to ";
        var text = cause.Message;
        var end = text.IndexOf(": ", StringComparison.Ordinal);
        return text.StartsWith(start, StringComparison.Ordinal) && end > 0 ? text[(end + 2)..].TrimEnd('.') : text.TrimEnd('.');
    }

    // For a server that has never answered, the time counts from the first question.
    private Link LinkOf(ServerId server)
    {
        if (!_links.TryGetValue(server, out var link)) _links[server] = link = new Link { LastAnswer = Now };
        return link;
    }

    private sealed class Link
    {
        public TimeSpan LastAnswer { get; set; }

        /// <summary>The time of the first question since the last answer; null if there was none.</summary>
        public TimeSpan? SilentSince { get; set; }

        public TimeSpan LastDisconnect { get; set; }

        public bool IsLost { get; set; }

        public string? Reason { get; set; }
    }

    private sealed class IdentifyTick
    {
        public static readonly IdentifyTick Instance = new();
    }
}
