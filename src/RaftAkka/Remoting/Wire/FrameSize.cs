using Akka.Actor;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Wire;

/// <summary>What fits into a frame of an actor system, which may have the application's settings.</summary>
internal static class FrameSize
{
    /// <summary>The largest batch in a frame of the recommended size, in bytes.</summary>
    public const int RecommendedBatchBytes = WireLimits.FrameBytesMax - OverheadBytes;

    // The part of a frame that is kept free for Akka's envelope, and for the headers of message and entry.
    private const int OverheadBytes = 16 * 1024;

    /// <summary>The largest batch that the actor system can send, in bytes.</summary>
    public static int BatchBytesOf(ActorSystem system) =>
        RemoteProvider.IsIn(system)
        && system.Settings.Config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size", null) is { } max
            ? (int)Math.Min(int.MaxValue, max - OverheadBytes)
            : int.MaxValue;
}
