using System.Text;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Headers;

/// <summary>
/// The frozen bytes of headers: each name and then its value, as texts. No error quotes either, because
/// errors reach logs and spans.
/// </summary>
internal static class HeaderCodec
{
    /// <summary>The maximum size of all names and values in UTF-8.</summary>
    public const int BytesMax = 1024;

    /// <exception cref="ArgumentException">The headers are too large, or no valid Unicode.</exception>
    public static byte[] Encode(EventHeaders headers)
    {
        if (headers.Count == 0) return [];

        var bytes = headers.Sum(one =>
            (long)Encoding.UTF8.GetByteCount(one.Key) + Encoding.UTF8.GetByteCount(one.Value));
        if (bytes > BytesMax)
            throw new ArgumentException(
                $"The names and values of its headers have {bytes} bytes in UTF-8; the limit is {BytesMax}. "
                + "Shorten them.");

        using var fields = new Packer();
        try
        {
            foreach (var (name, value) in headers) fields.Text(name).Text(value);
            return fields.ToArray();
        }
        catch (EncoderFallbackException)
        {
            throw new ArgumentException("A header is no valid Unicode: it has half of a surrogate pair.");
        }
    }

    /// <exception cref="InvalidDataException">The bytes are no headers.</exception>
    public static EventHeaders Decode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return EventHeaders.Empty;

        var all = new List<KeyValuePair<string, string>>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
            all.Add(fields.Text() is not "" and var name
                ? new(name, fields.Text())
                : throw new InvalidDataException("a header has no name"));
        return new EventHeaders(all);
    }
}
