using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace RaftAkka.Wire;

/// <summary>
/// The receiving side of <see cref="Splicing"/>: received messages wait here while their placeholders pass
/// through Akka's mailboxes. Thread-safe.
/// </summary>
/// <remarks>
/// A peer can send any bytes to the serializer, so a placeholder is a random number that is valid once. Akka
/// discards frames without a notice, for example when a second connection replaces the first. So the messages
/// here have a limit, and expire.
/// </remarks>
internal sealed class ParkedMessages
{
    public const int PlaceholderBytes = 17;

    /// <summary>Beyond this size, messages go through Akka's envelopes.</summary>
    public const int BytesMax = 8 * 1024 * 1024;

    /// <summary>
    /// A message expires after this many checks of a transport, which is half a minute. Unlike a clock,
    /// checks pause with the process.
    /// </summary>
    public const int ChecksMax = 60;

    private readonly Lock _gate = new();
    private readonly Dictionary<UInt128, Parked> _parked = [];
    private long _checks;

    /// <summary>The memory that the waiting messages keep, in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Parks a message, unless there are too many.</summary>
    /// <param name="message">The message. Its bytes must never change.</param>
    /// <param name="memory">The memory that the message keeps, in bytes.</param>
    /// <param name="placeholder">Gets the placeholder.</param>
    public bool TryPark(ReadOnlyMemory<byte> message, int memory, Span<byte> placeholder)
    {
        placeholder[0] = 0;
        RandomNumberGenerator.Fill(placeholder[1..]);
        lock (_gate)
        {
            if (Bytes + memory > BytesMax) return false;

            _parked.Add(KeyOf(placeholder), new Parked(message, memory, _checks));
            Bytes += memory;
            return true;
        }
    }

    /// <summary>Takes the message of a placeholder; false if there is none.</summary>
    public bool TryTake(ReadOnlySpan<byte> placeholder, out ReadOnlyMemory<byte> message)
    {
        message = default;
        if (placeholder.Length != PlaceholderBytes) return false;

        lock (_gate)
        {
            if (!_parked.Remove(KeyOf(placeholder), out var parked)) return false;

            message = parked.Message;
            Bytes -= parked.Memory;
            return true;
        }
    }

    /// <summary>
    /// Call at each check of a transport. Drops the messages that Akka has not asked for in time.
    /// </summary>
    public void Expire()
    {
        lock (_gate)
        {
            _checks++;
            foreach (var (key, parked) in _parked)
                if (_checks - parked.Since >= ChecksMax && _parked.Remove(key)) Bytes -= parked.Memory;
        }
    }

    private static UInt128 KeyOf(ReadOnlySpan<byte> placeholder) =>
        MemoryMarshal.Read<UInt128>(placeholder[1..]);

    private readonly record struct Parked(ReadOnlyMemory<byte> Message, int Memory, long Since);
}
