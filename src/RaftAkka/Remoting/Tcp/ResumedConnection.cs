using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace RaftAkka.Tcp;

/// <summary>
/// An outgoing connection to a known peer, which Akka sees as open before it really is. It answers Akka's
/// handshake by replaying the peer's last handshake, and refuses all frames until the same incarnation has
/// answered the real dial. Akka keeps refused messages, and offers them again. Thread-safe.
/// </summary>
internal sealed class ResumedConnection(
    Address local, Address remote, ByteString knownHandshake, Transport transport, LastingPeers peers)
    : AssociationHandle(local, remote), IHandleEventListener
{
    private readonly Lock _gate = new();
    private volatile State _state;
    private volatile AssociationHandle? _real;
    private ByteString _ownHandshake = ByteString.Empty;
    private bool _isFirstDial;

    private enum State
    {
        AwaitingHandshake,
        AwaitingMessage,
        Dialing,
        Open,
        Closed,
    }

    /// <summary>
    /// Called when the dial fails, with the peer, the cause, and whether it was the first dial since the
    /// peer's last handshake.
    /// </summary>
    public required Action<Address, Exception, bool> Failed { get; init; }

    public override bool Write(ByteString payload)
    {
        if (_state == State.Open) return _real!.Write(payload);

        if (TryChange(State.AwaitingHandshake, State.AwaitingMessage))
        {
            _ownHandshake = payload;
            _ = TellAkkaAsync(new InboundPayload(knownHandshake));
            return true;
        }

        // If Akka stops a writer during its handshake, it never closes that connection, and the peer would
        // read no other. So dial only at the first message, which proves that a writer owns this connection.
        if (ControlFrame.IsMessage(payload) && TryChange(State.AwaitingMessage, State.Dialing))
            _ = DialAsync();
        return false;
    }

#pragma warning disable CS0672, CS0618 // Obsolete for callers, but Akka's overload with a reason calls it.
    public override void Disassociate() => Close();

    private void Close()
    {
        lock (_gate) _state = State.Closed;
        _real?.Disassociate();
    }
#pragma warning restore CS0672, CS0618

    public void Notify(IHandleEvent ev)
    {
        if (_state == State.Open) ReadHandlerSource.Task.Result.Notify(ev);
        else if (ev is InboundPayload first) OnFirstFrame(first.Payload);
        else if (ev is Disassociated) FailInHandshake();
    }

    private async Task DialAsync()
    {
        _isFirstDial = peers.OnDial(RemoteAddress);
        try
        {
            var real = await transport.Associate(RemoteAddress).ConfigureAwait(false);
            lock (_gate) _real = real;
            real.ReadHandlerSource.SetResult(this);
            if (_state != State.Dialing) Close();
            else if (!real.Write(_ownHandshake)) FailInHandshake();
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    private void OnFirstFrame(ByteString frame)
    {
        var read = ControlFrame.Read(frame);
        if (read.Command != AkkaCommand.Handshake)
        {
            FailInHandshake();
            return;
        }

        // If the peer has restarted, break the connection: Akka's pending messages and sequence numbers
        // belong to the old incarnation. Remember the new handshake for the next dial.
        peers.OnHandshake(RemoteAddress, frame);
        if (read.Uid == ControlFrame.Read(knownHandshake).Uid) TryChange(State.Dialing, State.Open);
        else TryBreak();
    }

    private void FailInHandshake() =>
        Fail(new InvalidAssociationException("the other side has closed it without a handshake"));

    private void Fail(Exception cause)
    {
        if (TryBreak()) Failed(RemoteAddress, cause, _isFirstDial);
    }

    // Reports a broken connection to Akka, which then calls Disassociate.
    private bool TryBreak()
    {
        if (!TryChange(State.Dialing, State.Closed)) return false;

        _ = TellAkkaAsync(new Disassociated(DisassociateInfo.Unknown));
        return true;
    }

    private bool TryChange(State from, State to)
    {
        lock (_gate)
        {
            if (_state != from) return false;

            _state = to;
            return true;
        }
    }

    private async Task TellAkkaAsync(IHandleEvent ev) =>
        (await ReadHandlerSource.Task.ConfigureAwait(false)).Notify(ev);
}
