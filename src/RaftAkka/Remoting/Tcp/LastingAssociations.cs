using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Akka.Remote.Transport;
using RaftAkka.Telemetry;

namespace RaftAkka.Tcp;

/// <summary>
/// A transport adapter that keeps Akka's system messages, such as watches, reliable across a network fault.
/// </summary>
/// <remarks>
/// <para>
/// Both ends number their system messages. Akka.Remote keeps these numbers and the unconfirmed messages if an
/// open connection breaks. But it drops them if a dial or a handshake fails, or if DotNetty reports a reset.
/// The other end does not learn of that, so it discards new messages as duplicates, and then quarantines a
/// healthy peer. This adapter presents each such fault to Akka as an open connection that breaks.
/// </para>
/// <para>
/// If the peer discards its sequence numbers after a fault, this end must discard them, too. So the adapter
/// adds a flag to each handshake, and changes nothing for a peer whose handshake lacks the flag.
/// </para>
/// </remarks>
internal sealed class LastingAssociations : Transport
{
    /// <summary>By default, plain Akka tries for this long to deliver a system message.</summary>
    private static readonly TimeSpan OutageMax = TimeSpan.FromMinutes(3);

    private readonly Transport _inner;
    private readonly LastingPeers _peers;
    private readonly ILoggingAdapter _log;
    private readonly ReadHandoffs _handoffs = new();
    private Address _own = Address.AllSystems;

    private LastingAssociations(Transport inner, ActorSystem system)
    {
        (_inner, System, Config) = (inner, system, inner.Config);
        _log = Logging.GetLogger(system, typeof(LastingAssociations));
        _peers = new LastingPeers(OutageMax, () => system.Scheduler.MonotonicClock);
    }

    public override string SchemeIdentifier => _inner.SchemeIdentifier;

    public override long MaximumPayloadBytes => _inner.MaximumPayloadBytes;

    public override bool IsResponsibleFor(Address remote) => _inner.IsResponsibleFor(remote);

    public override Task<bool> Shutdown() => _inner.Shutdown();

    public override Task<bool> ManagementCommand(object message) => _inner.ManagementCommand(message);

    public override async Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        (_own, var below) = await _inner.Listen().ConfigureAwait(false);
        var above = new TaskCompletionSource<IAssociationEventListener>();
        _ = ConnectAsync();
        return (_own, above);

        async Task ConnectAsync() =>
            below.SetResult(new Listener(this, await above.Task.ConfigureAwait(false)));
    }

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        // Register the dial, because Akka stashes an inbound connection that arrives during it. Akka later
        // reads from that connection instead of the dialed one, even if it has closed by then.
        var dial = _handoffs.Add(remoteAddress, isIncoming: false);
        try
        {
            var connection = _peers.HandshakeOf(remoteAddress) is { } known
                ? new ResumedConnection(_own, remoteAddress, known, _inner, _peers) { Failed = OnDialFailed }
                : await _inner.Associate(remoteAddress).ConfigureAwait(false);
            return new LastingConnection(connection, dial, _peers, _handoffs);
        }
        catch
        {
            _handoffs.Remove(dial, wasUsed: false);
            throw;
        }
    }

    private static Address AsAkkas(Address address) => address.WithProtocol($"akka.{address.Protocol}");

    // The adapter hides the failed dial from Akka, so it has to report the cause itself.
    private void OnDialFailed(Address peer, Exception cause, bool isFirst)
    {
        System.EventStream.Publish(new AssociationErrorEvent(
            cause, AsAkkas(_own), AsAkkas(peer), inbound: false, LogLevel.WarningLevel));
        if (isFirst)
            _log.Warning(
                LogId.TransportFailed, "The connection to {0} has closed, and a new one has failed: {1}. "
                + "Akka keeps trying.", AsAkkas(peer), cause.Message.TrimEnd('.'));
    }

    /// <summary>Akka.Remote creates it, by its name in <c>akka.remote.adapters</c>.</summary>
    internal sealed class Provider : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
            new LastingAssociations(wrappedTransport, system);
    }

    private sealed class Listener(LastingAssociations adapter, IAssociationEventListener akka)
        : IAssociationEventListener
    {
        public void Notify(IAssociationEvent ev) => akka.Notify(ev is InboundAssociation accepted
            ? new InboundAssociation(new LastingConnection(
                accepted.Association, dial: null, adapter._peers, adapter._handoffs))
            : ev);
    }
}
