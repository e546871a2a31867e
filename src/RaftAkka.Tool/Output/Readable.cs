using System.Globalization;
using System.Text;

namespace RaftAkka.Tool.Output;

/// <summary>Formats bytes as one line of text. Control characters and invalid UTF-8 are escaped.</summary>
internal static class Readable
{
    private static readonly UTF8Encoding Strict = new(false, throwOnInvalidBytes: true);

    /// <summary>The bytes as text, or null if they are not valid UTF-8.</summary>
    public static string? Text(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return Strict.GetString(bytes);
        }
        catch (DecoderFallbackException)
        {
            return null;
        }
    }

    /// <summary>The bytes as one line of text.</summary>
    public static string Line(ReadOnlySpan<byte> bytes)
    {
        var line = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var status = Rune.DecodeFromUtf8(bytes, out var rune, out var length);
            if (status != System.Buffers.OperationStatus.Done)
                foreach (var b in bytes[..length]) line.Append(CultureInfo.InvariantCulture, $"\\x{b:x2}");
            else
                AppendRune(line, rune);
            bytes = bytes[length..];
        }
        return line.ToString();
    }

    private static void AppendRune(StringBuilder line, Rune rune)
    {
        switch (rune.Value)
        {
            case '\\': line.Append("\\\\"); break;
            case '\n': line.Append("\\n"); break;
            case '\r': line.Append("\\r"); break;
            case '\t': line.Append("\\t"); break;
            default:
                // Also escape the Unicode line separators and the bidirectional controls, which reorder text.
                if (Rune.IsControl(rune) || rune.Value is 0x061c or 0x200e or 0x200f
                    or (>= 0x2028 and <= 0x202e) or (>= 0x2066 and <= 0x2069))
                    line.Append(CultureInfo.InvariantCulture, $"\\u{rune.Value:x4}");
                else line.Append(rune);
                break;
        }
    }
}
