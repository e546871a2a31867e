using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>
/// Keeps large messages out of Akka.Remote's envelopes, which copy a message three times on each side.
/// Between the serializer and the transport of one actor system, Akka carries a short placeholder instead. It
/// still addresses, orders and delivers the message, and the bytes on the wire are the same.
/// </summary>
/// <remarks>
/// A placeholder starts with a zero, as no protobuf message does. So no release could mistake one for a
/// message.
/// </remarks>
internal sealed class Splicing : IExtension
{
    /// <summary>Akka copies a smaller message for less than a placeholder costs.</summary>
    public const int MessageBytesMin = 1024;

    public DeferredMessages Outgoing { get; } = new();

    public ParkedMessages Incoming { get; } = new();

    public static Splicing Of(ActorSystem system) => system.WithExtension<Splicing, Provider>();

    public static bool IsPlaceholder(ReadOnlySpan<byte> message) =>
        message is [0, ..] and { Length: <= ParkedMessages.PlaceholderBytes };

    private sealed class Provider : ExtensionIdProvider<Splicing>
    {
        public override Splicing CreateExtension(ExtendedActorSystem system) => new();
    }
}
