using Akka.Actor;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Network;

/// <summary>
/// Replaces Akka.Remote for messages between actors of different hosts. Messages to a dead host are lost silently, and
/// the receiver sees the sender as a <see cref="RemoteRef"/>.
/// </summary>
internal sealed class Remoting(EventLoop loop, NetworkModel network)
{
    private readonly Dictionary<(Host Viewer, IActorRef Actor), RemoteRef> _refs = [];

    /// <summary>Serializes and deserializes a message, and measures it.</summary>
    public Func<Host, object, (object Decoded, int Bytes)> Codec { get; set; } = (_, message) => (message, 0);

    public SlowLinks Slow { get; } = new(loop, network);

    /// <summary>May change what arrives at a host, or (by null) swallow it.</summary>
    public Func<Host, object, IActorRef, IActorRef, object?> Tamper { get; set; } = (_, message, _, _) => message;

    /// <summary>An actor of one host, for the actors of another one.</summary>
    public IActorRef See(Host viewer, Host home, IActorRef actor)
    {
        if (viewer == home || actor.IsNobody()) return actor;
        if (_refs.TryGetValue((viewer, actor), out var known)) return known;

        return _refs[(viewer, actor)] = new RemoteRef(this, viewer, home, actor);
    }

    public void Send(Host from, Host to, IActorRef receiver, object message, IActorRef sender) =>
        Send(from, to.Name, () => (to, receiver), message, sender);

    /// <summary>Sends to a name, which is resolved when the message arrives.</summary>
    public void Send(
        Host from, string to, Func<(Host Host, IActorRef Actor)?> resolve, object message, IActorRef sender)
    {
        from.Step("send");
        var (decoded, bytes) = Codec(from, message);
        SendDecoded(from, to, resolve, decoded, sender, bytes);
        from.Step("sent");
    }

    /// <summary>Sends a message that has already passed the serializer.</summary>
    public void SendDecoded(
        Host from, string to, Func<(Host Host, IActorRef Actor)?> resolve, object decoded, IActorRef sender, int bytes = 0)
    {
        if (from.IsStalled) from.AfterStall(Leave);
        else Leave();

        void Leave() => Slow.Carry(from, to, () => resolve()?.Host, bytes, Cross);

        void Cross() => network.Send(from.Name, to, decoded, () =>
        {
            if (resolve() is not { Host.IsAlive: true } receiver) return;
            if (receiver.Host.IsPaused) receiver.Host.HoldWhilePaused(Deliver);
            else Deliver();

            void Deliver() => Arrive(from, receiver.Host, receiver.Actor, decoded, sender);
        });
    }

    /// <summary>Forgets references from and to a host that was killed.</summary>
    public void Forget(Host host)
    {
        foreach (var key in _refs.Keys.Where(key => key.Viewer == host || _refs[key].Home == host).ToArray())
            _refs.Remove(key);
        Slow.Forget(host);
    }

    private void Arrive(Host from, Host to, IActorRef receiver, object message, IActorRef sender)
    {
        if (!to.IsAlive) return;
        var seenSender = Seen(from, to, sender);
        try
        {
            to.Run(() =>
            {
                if (Tamper(to, message, receiver, seenSender) is { } tampered) receiver.Tell(tampered, seenSender);
            });
        }
        catch (ProcessDiedException)
        {
            // The tampering code may send as the receiver, and the receiver may crash at that step.
        }
    }

    private IActorRef Seen(Host from, Host to, IActorRef sender)
    {
        if (sender is not RemoteRef remote) return sender.IsNobody() ? sender : See(to, from, sender);
        return remote.Home == to ? remote.Actor : See(to, remote.Home, remote.Actor);
    }
}
