using System.Buffers;
using System.IO.Compression;

namespace RaftAkka.Typed.Json;

/// <summary>
/// Encodes the field format as white space in front of plain JSON: a marker, then the Brotli-compressed bytes
/// at two bits per character. Releases up to 0.8.0 stored snapshots this way. Only a command's result still
/// gets a preamble, because the result's size is part of the replicated state.
/// </summary>
internal static class Preamble
{
    public static ReadOnlySpan<byte> Mark => "\t\r\t\r"u8;

    private static ReadOnlySpan<byte> Digits => " \t\n\r"u8;

    public static ReadOnlySequence<byte> Join(ReadOnlySequence<byte> fields, ReadOnlySequence<byte> plain)
    {
        var packed = ChunkBuffer.Collect(to =>
        {
            using var brotli = new BrotliStream(to.AsStream(), CompressionLevel.Fastest);
            ChunkBuffer.Copy(fields, brotli);
        });
        return ChunkBuffer.Collect(to =>
        {
            to.Write(Mark);
            for (var reader = new SequenceReader<byte>(packed); reader.TryRead(out var one);)
                to.Write([Digits[one >> 6], Digits[(one >> 4) & 3], Digits[(one >> 2) & 3], Digits[one & 3]]);
            ChunkBuffer.Copy(plain, to.AsStream());
        });
    }

    public static ReadOnlySequence<byte> FieldsOf(ReadOnlySequence<byte> joined)
    {
        var packed = ChunkBuffer.Collect(to =>
        {
            var reader = new SequenceReader<byte>(joined.Slice(Mark.Length));
            for (var bits = 0; reader.TryRead(out var one) && Digits.IndexOf(one) is >= 0 and var digit;)
            {
                bits = (bits << 2) | digit;
                if (reader.Consumed % 4 == 0) to.Write([(byte)bits]);
            }
        });
        using var brotli = new BrotliStream(ChunkBuffer.Open(packed), CompressionMode.Decompress);
        return ChunkBuffer.ReadAll(brotli);
    }
}
