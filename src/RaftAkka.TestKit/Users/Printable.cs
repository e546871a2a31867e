using System.Text;
using System.Text.Unicode;
using RaftAkka.Typed;

namespace RaftAkka.TestKit.Users;

/// <summary>Shows commands, queries and results in one line: as text if they are text, such as JSON, and otherwise in hex.</summary>
internal static class Printable
{
    private const int CharactersMax = 200;

    public static string Of(ReadOnlySpan<byte> bytes)
    {
        if (!Envelope.TryUnwrap(bytes, out var body)) return TextOrHex(bytes);

        return Envelope.TryUnwrapQuery(bytes, out var name, out var query) && name.Length > 0 && name.All(char.IsLetter)
            ? $"{name} {TextOrHex(query)}"
            : TextOrHex(body);
    }

    private static string TextOrHex(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty) return "nothing";

        var text = Utf8.IsValid(bytes) && !bytes.ContainsAnyInRange((byte)0, (byte)0x1F)
            ? Encoding.UTF8.GetString(bytes)
            : $"0x{Convert.ToHexStringLower(bytes)}";
        return text.Length <= CharactersMax ? text : $"{text[..CharactersMax]}... ({bytes.Length} bytes)";
    }
}
