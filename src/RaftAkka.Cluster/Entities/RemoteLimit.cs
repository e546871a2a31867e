using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Entities;

/// <summary>Finds the messages that Akka.Remote would drop, also on a node that is alone.</summary>
internal static class RemoteLimit
{
    private const string Setting = "akka.remote.dot-netty.tcp.maximum-frame-size";

    // Akka's default, for a test whose system has no Akka.Remote.
    private const long FrameBytesDefault = 128_000;

    // A frame also holds the paths of the sender and the recipient, and the name of the message's type.
    private const long EnvelopeBytes = 1_000;

    public static EntityException? CheckCommand(object command, ActorSystem system) =>
        FindFault(command, system) is { } fault
            ? new(EntityFailure.Rejected, $"The command was not sent. {fault}")
            : null;

    public static EntityException? CheckAnswer(object answer, ActorSystem system) =>
        FindFault(answer, system) is { } fault
            ? new(EntityFailure.Faulted, $"The entity has handled the command, but cannot answer. {fault}")
            : null;

    private static string? FindFault(object message, ActorSystem system)
    {
        var name = message.GetType().Name;
        int bytes;
        try
        {
            bytes = system.Serialization.Serialize(message).Length;
        }
        catch (Exception e)
        {
            return $"Its {name} cannot be serialized for another node: {MessageText.Line(e.Message)}";
        }

        var limit = (system.Settings.Config.GetByteSize(Setting, null) ?? FrameBytesDefault) - EnvelopeBytes;
        return bytes <= limit
            ? null
            : $"Its {name} has {bytes} bytes, and Akka.Remote carries {limit} between nodes. Make it "
                + $"smaller, or raise {Setting} on all nodes.";
    }
}
