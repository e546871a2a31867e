using System.Buffers.Binary;
using RaftAkka.Platform;

namespace RaftAkka.Tcp;

/// <summary>
/// Splits the bytes that arrive on a connection into frames: four bytes of length, then a payload. The buffer
/// is small while the connection is idle, and grows to the size of a large frame only as the frame arrives.
/// </summary>
internal sealed class FrameReader(int frameBytesMax, bool littleEndian)
{
    /// <summary>The buffer size of an idle connection, in bytes.</summary>
    public const int IdleBytes = 4 * 1024;

    /// <summary>The buffer size of a busy connection, in bytes.</summary>
    public const int BusyBytes = 64 * 1024;

    private const int LengthBytes = sizeof(int);

    // Enough for Akka's envelope, and for the headers of message, entry and command.
    private const int HeaderBytes = 4 * 1024;

    // One small read proves nothing, as the end of a burst is small, too. This many in a row mean an idle
    // connection.
    private const int SmallReadsBeforeIdle = 4;

    private byte[] _bytes = [];
    private int _count;
    private int _taken;
    private int _smallReads;
    private int _lastLargeFrame;

    /// <summary>How much of the next frame has arrived.</summary>
    public enum FrameStatus
    {
        /// <summary>The frame is incomplete.</summary>
        Incomplete,

        /// <summary>The frame is complete.</summary>
        Complete,

        /// <summary>The length is invalid, so the bytes after it cannot be interpreted.</summary>
        InvalidLength,
    }

    /// <summary>The maximum payload size in bytes, for frames from now on.</summary>
    public int FrameBytesMax { get; set; } = frameBytesMax;

    /// <summary>The buffer's size in bytes.</summary>
    public int Held => _bytes.Length;

    /// <summary>Whether a part of the next frame has arrived.</summary>
    public bool IsInsideFrame => _count > _taken;

    /// <summary>The free part of the buffer, where the next read goes. Never empty.</summary>
    public ArraySegment<byte> Free
    {
        get
        {
            if (_bytes.Length == 0) _bytes = BufferPool.Rent(IdleBytes);
            return new ArraySegment<byte>(_bytes, _count, _bytes.Length - _count);
        }
    }

    /// <summary>Call after a read has put this many bytes at the beginning of <see cref="Free"/>.</summary>
    public void Add(int bytes)
    {
        _count += bytes;
        _smallReads = bytes < IdleBytes ? _smallReads + 1 : 0;
    }

    /// <summary>Discards the received bytes and returns the buffer to the pool. No read may be in progress.</summary>
    public void Release()
    {
        Return(_bytes);
        (_bytes, _count, _taken) = ([], 0, 0);
    }

    /// <summary>Discards the received bytes.</summary>
    public void Clear() => (_count, _taken) = (0, 0);

    /// <summary>
    /// Takes the next frame. Call it until it returns <see cref="FrameStatus.Incomplete"/>, which also makes
    /// room for the rest.
    /// </summary>
    /// <param name="length">The payload's announced length; 0 if it has not arrived.</param>
    /// <param name="payload">The payload of a complete frame, valid until the next call.</param>
    public FrameStatus Next(out int length, out ReadOnlySpan<byte> payload)
    {
        payload = [];
        length = 0;
        var there = _count - _taken;
        if (there >= LengthBytes)
        {
            length = LengthAt(_taken);
            if (length < 0 || length > FrameBytesMax) return FrameStatus.InvalidLength;

            if (there - LengthBytes >= length)
            {
                payload = _bytes.AsSpan(_taken + LengthBytes, length);
                _taken += LengthBytes + length;
                if (length > BusyBytes) _lastLargeFrame = length;
                return FrameStatus.Complete;
            }
        }

        MakeRoomFor(LengthBytes + length);
        return FrameStatus.Incomplete;
    }

    /// <summary>
    /// Returns the payload of the last complete frame in memory that the caller may keep. A large frame has a
    /// buffer of its own, which this reader gives up instead of copying it.
    /// </summary>
    /// <param name="length">The payload's length, from <see cref="Next"/>.</param>
    public ReadOnlyMemory<byte> Keep(int length)
    {
        var payload = _bytes.AsMemory(_taken - length, length);
        if (_bytes.Length <= BusyBytes || _bytes.Length != LengthBytes + length) return payload.ToArray();

        (_bytes, _count, _taken) = (Rent(BusyBytes), 0, 0);
        return payload;
    }

    private int LengthAt(int at)
    {
        var bytes = _bytes.AsSpan(at, LengthBytes);
        return littleEndian ? BinaryPrimitives.ReadInt32LittleEndian(bytes) : BinaryPrimitives.ReadInt32BigEndian(bytes);
    }

    // Moves the incomplete frame to the front. The buffer grows as bytes arrive, not to the announced length:
    // any sender can announce a large frame. It shrinks again after the frame.
    private void MakeRoomFor(int frameBytes)
    {
        var old = _bytes;
        var rest = _count - _taken;
        var room = RoomFor(frameBytes, rest);
        if (old.Length != room) _bytes = Rent(room);
        if (rest > 0 && (_taken > 0 || _bytes != old)) Buffer.BlockCopy(old, _taken, _bytes, 0, rest);
        if (_bytes != old) Return(old);
        (_count, _taken) = (rest, 0);
    }

    private int RoomFor(int frameBytes, int rest)
    {
        if (_bytes.Length == 0) return 0;

        var isFull = _count == _bytes.Length;
        if (frameBytes > BusyBytes) return rest == _bytes.Length ? GrownFor(frameBytes) : _bytes.Length;
        if (_bytes.Length > BusyBytes) return BusyBytes;
        if (_bytes.Length == BusyBytes)
            return _smallReads >= SmallReadsBeforeIdle && rest < IdleBytes ? IdleBytes : BusyBytes;
        return isFull ? BusyBytes : _bytes.Length;
    }

    // Values often have a power of two as their size. Their headers should not cost another buffer and a copy.
    // A sender that has completed a large frame could as well have left it incomplete, so it gets as much at once.
    private int GrownFor(int frameBytes)
    {
        var doubled = Math.Max(Math.Max(2 * _bytes.Length, BusyBytes), _lastLargeFrame);
        return frameBytes <= doubled + HeaderBytes ? frameBytes : doubled;
    }

    // Only small buffers come from the pool, which would keep large ones in memory.
    private static byte[] Rent(int bytes) => bytes switch
    {
        0 => [],
        <= BusyBytes => BufferPool.Rent(bytes),
        _ => GC.AllocateUninitializedArray<byte>(bytes),
    };

    private static void Return(byte[] bytes)
    {
        if (bytes.Length is > 0 and <= BusyBytes) BufferPool.Return(bytes);
    }
}
