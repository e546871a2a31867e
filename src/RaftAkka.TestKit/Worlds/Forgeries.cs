using Akka.Actor;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Network;
using RaftAkka.Wire;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// Sends messages that no real server or client sends. They pass through the real serializer: it must decode them, or drop
/// them with a <see cref="WireFormatException"/>.
/// </summary>
internal sealed class Forgeries(World world)
{
    /// <returns>Whether the message was sent; false if it cannot be encoded or decoded.</returns>
    public bool Send(Host from, SimulatedServer to, bool forPeers, object message, IActorRef sender)
    {
        if (Written(from, message) is not { } decoded) return false;

        world.Events.Add($"{from.Name} -> {to.Name}", "forges", decoded);
        world.Remoting.SendDecoded(from, to.Name, () => to.Receiver(forPeers), decoded, sender);
        return true;
    }

    /// <summary>The same, to an actor of another host.</summary>
    public bool Send(Host from, IActorRef to, object message, IActorRef sender)
    {
        if (to is not RemoteRef remote || Written(from, message) is not { } decoded) return false;

        world.Events.Add($"{from.Name} -> {remote.Home.Name}", "forges", decoded);
        world.Remoting.SendDecoded(from, remote.Home.Name, () => (remote.Home, remote.Actor), decoded, sender);
        return true;
    }

    private object? Written(Host from, object message)
    {
        var serializer = new RaftSerializer((ExtendedActorSystem)from.System);
        byte[] bytes;
        try
        {
            bytes = serializer.ToBinary(message);
        }
        catch (Exception refused) when (refused is ArgumentException or OverflowException or WireFormatException)
        {
            return null;   // The message has no encoding, so a stranger could not send it.
        }

        try
        {
            return serializer.FromBinary(bytes, serializer.Manifest(message));
        }
        catch (WireFormatException)
        {
            return null;
        }
        catch (Exception failure)
        {
            world.Violations.Report(
                "bytes that are no message are refused as such", $"{message.GetType().Name}: {failure.GetType().Name}: {failure.Message}");
            return null;
        }
    }
}
