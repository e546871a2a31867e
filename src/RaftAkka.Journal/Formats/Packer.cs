using System.Text;
using RaftAkka.Platform;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Formats;

/// <summary>
/// Writes numbers as varints, and bytes and texts after their length, into a pooled buffer.
/// </summary>
internal sealed class Packer(int capacity = 512) : IDisposable
{
    // The default encoding would store different texts with broken surrogate pairs as the same bytes.
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    private byte[] _buffer = BufferPool.Rent(capacity);

    /// <summary>The number of bytes written. A lower value takes bytes back.</summary>
    public int Length { get; set; }

    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    /// <summary>As <see cref="Written"/>. It is valid until the next write, or the disposal.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => _buffer.AsMemory(0, Length);

    /// <summary>A pooled copy, for code that needs memory and has only a span.</summary>
    public static Packer CopyOf(ReadOnlySpan<byte> bytes) => new Packer(bytes.Length).Raw(bytes);

    /// <summary>Encodes a persistence id or a tag.</summary>
    /// <exception cref="ArgumentException">The text is too long, or no valid Unicode.</exception>
    public static byte[] Name(string text, string noun, int bytesMax)
    {
        int count;
        try
        {
            count = Strict.GetByteCount(text);
        }
        catch (EncoderFallbackException e)
        {
            throw new ArgumentException(
                $"The {noun} is no valid Unicode: it has half of a surrogate pair at index {e.Index}.", e);
        }

        return count <= bytesMax ? Strict.GetBytes(text) : throw new ArgumentException(
            $"The {noun} \"{MessageText.Line(text[..40])}…\" has {count} bytes in UTF-8; the limit is "
            + $"{bytesMax}. Choose a shorter one.");
    }

    public Packer Number(long value)
    {
        var room = Room(10);
        var (rest, count) = ((ulong)value, 0);
        for (; rest >= 0x80; rest >>= 7) room[count++] = (byte)(rest | 0x80);
        room[count] = (byte)rest;
        Length += count + 1;
        return this;
    }

    public Packer Bytes(ReadOnlySpan<byte> bytes) => Number(bytes.Length).Raw(bytes);

    public Packer Text(string text)
    {
        var count = Strict.GetByteCount(text);
        Number(count);
        Length += Strict.GetBytes(text, Room(count));
        return this;
    }

    /// <summary>Writes bytes without their length.</summary>
    public Packer Raw(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Room(bytes.Length));
        Length += bytes.Length;
        return this;
    }

    public Packer Clear()
    {
        Length = 0;
        return this;
    }

    public byte[] ToArray() => Written.ToArray();

    public void Dispose()
    {
        if (_buffer.Length > 0) BufferPool.Return(_buffer);
        (_buffer, Length) = ([], 0);
    }

    private Span<byte> Room(int count)
    {
        if (_buffer.Length - Length < count)
        {
            var (larger, length) = (BufferPool.Rent(Length + count), Length);
            Written.CopyTo(larger);
            Dispose();
            (_buffer, Length) = (larger, length);
        }

        return _buffer.AsSpan(Length);
    }
}
