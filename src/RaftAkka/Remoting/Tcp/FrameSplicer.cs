using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Wire;

namespace RaftAkka.Tcp;

/// <summary>
/// The transport's part of <see cref="Splicing"/>: it exchanges messages and placeholders in frames.
/// </summary>
internal sealed class FrameSplicer(Splicing splicing)
{
    /// <summary>
    /// Starts splicing. Returns null if a placeholder could reach anything else than this kind of transport:
    /// another transport, an adapter that measures or delays frames, or Akka's check of local messages.
    /// </summary>
    public static FrameSplicer? TryStart(ActorSystem system)
    {
        var config = system.Settings.Config;
        if (!RemoteProvider.IsIn(system)
            || system.Settings.SerializeAllMessages
            || !config.GetStringList("akka.remote.enabled-transports").All(IsOurs)) return null;

        var splicing = Splicing.Of(system);
        splicing.Outgoing.Start();
        return new FrameSplicer(splicing);

        bool IsOurs(string section) => config.GetStringList($"{section}.applied-adapters", []).Count == 0
            && config.GetString($"{section}.transport-class", "")
                .StartsWith($"{typeof(FrameSplicer).Namespace}.", StringComparison.Ordinal);
    }

    /// <summary>
    /// Finds the message that belongs into a frame from Akka. Call it for each frame, on Akka's thread.
    /// </summary>
    /// <param name="frame">The frame.</param>
    /// <param name="outgoing">What to send.</param>
    /// <returns>
    /// False if the frame must be refused, because the placeholder is not where it belongs. That happens if
    /// an application sends a Raft message to a selection, or wraps it in its own. Akka then serializes the
    /// message again, and gets all of it.
    /// </returns>
    public bool TryComplete(ReadOnlySpan<byte> frame, out OutgoingFrame outgoing)
    {
        outgoing = new OutgoingFrame(frame);
        var hasPlaceholder =
            RaftFrame.TryRead(frame, out var around) && Splicing.IsPlaceholder(around.Message);
        var deferred = DeferredMessages.Take();
        if (!hasPlaceholder && deferred is null) return true;

        if (hasPlaceholder && deferred is { } message && around.Message.SequenceEqual(message.Placeholder))
        {
            outgoing = new OutgoingFrame(around, message);
            return true;
        }

        splicing.Outgoing.StopForCurrentWriter();
        return false;
    }

    /// <summary>Returns the frame to pass to Akka: with a placeholder if its message can be parked.</summary>
    /// <param name="frame">A received frame. Its bytes must never change.</param>
    public ReadOnlyMemory<byte> Park(ReadOnlyMemory<byte> frame)
    {
        Span<byte> placeholder = stackalloc byte[ParkedMessages.PlaceholderBytes];
        if (frame.Length < Splicing.MessageBytesMin || !RaftFrame.TryRead(frame.Span, out var around)
            || around.Message.Length < frame.Length / 2   // The message keeps the whole frame in memory.
            || !splicing.Incoming.TryPark(frame[around.MessageRange], frame.Length, placeholder))
            return frame;

        var shortened = new byte[around.SizeWith(placeholder.Length)];
        var writer = new ProtoWriter(shortened);
        around.WriteHead(ref writer, placeholder.Length);
        writer.Raw(placeholder);
        around.WriteTail(ref writer);
        writer.Finish();
        return shortened;
    }

    /// <summary>Call at each check of the transport.</summary>
    public void Expire() => splicing.Incoming.Expire();
}
