using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace RaftAkka.Tcp;

/// <summary>
/// A connection of <see cref="LastingAssociations"/>. It passes all frames on, and learns from their commands
/// whether the peer also uses this adapter.
/// </summary>
internal sealed class LastingConnection : AssociationHandle, IHandleEventListener
{
    private readonly AssociationHandle _inner;
    private readonly bool _isIncoming;
    private readonly LastingPeers _peers;
    private readonly ReadHandoffs _handoffs;
    private volatile IHandleEventListener? _akka;
    private volatile ReadHandoffs.Link? _link;

    // Only the thread that reads sets these fields. Akka writes its commands after it has received the
    // handshake.
    private ControlFrame _handshake;
    private bool _hasMessages;

    public LastingConnection(
        AssociationHandle inner, ReadHandoffs.Link? dial, LastingPeers peers, ReadHandoffs handoffs)
        : base(inner.LocalAddress, inner.RemoteAddress)
    {
        (_inner, _isIncoming, _link, _peers, _handoffs) = (inner, dial is null, dial, peers, handoffs);
        _ = StartReadingAsync();
    }

    private Address Peer => _isIncoming ? _handshake.Origin ?? RemoteAddress : RemoteAddress;

    public override bool Write(ByteString payload)
    {
        var command = ControlFrame.Read(payload).Command;
        if (command == AkkaCommand.Quarantined) _peers.Forget(Peer, _handshake.Uid);
        return _inner.Write(command == AkkaCommand.Handshake ? ControlFrame.AsLasting(payload) : payload);
    }

#pragma warning disable CS0672, CS0618 // Obsolete for callers, but Akka's overload with a reason calls it.
    public override void Disassociate()
    {
        if (_link is { } link) _handoffs.OnDisassociated(link);
        _inner.Disassociate();
        Detach();
    }
#pragma warning restore CS0672, CS0618

    public void Notify(IHandleEvent ev)
    {
        switch (ev)
        {
            case InboundPayload frame:
                OnFrame(frame);
                break;

            // Report a plain break, whatever the stated reason: DotNetty reports every reset as a shutdown,
            // and a peer that really shuts down says so in a frame.
            case Disassociated when _handshake.IsLasting:
                Break();
                Detach();
                break;

            // Detach here, because Akka does not call Disassociate for a dial that closes before its
            // handshake.
            case Disassociated:
                _akka!.Notify(ev);
                Detach();
                break;
            default:
                _akka!.Notify(ev);
                break;
        }
    }

    private async Task StartReadingAsync()
    {
        _akka = await ReadHandlerSource.Task.ConfigureAwait(false);
        _inner.ReadHandlerSource.SetResult(this);
    }

    private void OnFrame(InboundPayload frame)
    {
        _hasMessages |= ControlFrame.IsMessage(frame.Payload);
        var read = ControlFrame.Read(frame.Payload);
        if (read.Command is AkkaCommand.ShuttingDown or AkkaCommand.Quarantined)
            _peers.Forget(Peer, _handshake.Uid);

        if (read.Command == AkkaCommand.Handshake && _handshake == default) OnHandshake(frame, read);
        else _akka!.Notify(frame);
    }

    private void OnHandshake(InboundPayload frame, ControlFrame read)
    {
        _handshake = read;
        if (_inner is not ResumedConnection) _peers.OnHandshake(Peer, frame.Payload);

        // If both ends use the adapter, both dial after a fault, so each has two connections.
        if (read.IsLasting) _link ??= _handoffs.Add(Peer, isIncoming: true);

        // Deliver the handshake first, because Akka would treat an earlier break as a failed dial.
        _akka!.Notify(frame);
        if (read.IsLasting) _handoffs.Attach(_link!, Break);
    }

    // Reports a broken connection to Akka, which then calls Disassociate.
    private void Break() => _akka!.Notify(new Disassociated(DisassociateInfo.Unknown));

    private void Detach()
    {
        if (_link is { } link) _handoffs.Remove(link, _hasMessages);
    }
}
