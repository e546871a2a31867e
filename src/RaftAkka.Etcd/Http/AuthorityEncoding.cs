using System.Text;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Decodes HTTP/2's <c>:authority</c> into a valid host, whatever it is. Some of etcd's clients send a whole
/// URL or a list there, for which Kestrel would reset the stream. The endpoint never reads the host.
/// </summary>
internal sealed class AuthorityEncoding : Encoding
{
    private static readonly AuthorityEncoding Instance = new();

    /// <summary>The encoding of a request header; null for the default.</summary>
    public static Encoding? Of(string header) => header == ":authority" ? Instance : null;

    public override int GetChars(byte[] bytes, int byteIndex, int byteCount, char[] chars, int charIndex)
    {
        var text = bytes.AsSpan(byteIndex, byteCount);
        var beforePort = text.LastIndexOfAnyExceptInRange((byte)'0', (byte)'9');
        for (var at = 0; at < text.Length; at++)
        {
            // A valid host stays as it is, because Kestrel then reuses its string for the next request.
            var letter = (char)text[at];
            var isValid = char.IsAsciiLetterOrDigit(letter) || letter == '.'
                || (letter == ':' && at == beforePort && at > 0 && at < text.Length - 1);
            chars[charIndex + at] = isValid ? letter : '-';
        }

        return byteCount;
    }

    public override int GetCharCount(byte[] bytes, int index, int count) => count;

    public override int GetMaxCharCount(int byteCount) => byteCount;

    public override int GetBytes(char[] chars, int charIndex, int charCount, byte[] bytes, int byteIndex) =>
        ASCII.GetBytes(chars, charIndex, charCount, bytes, byteIndex);

    public override int GetByteCount(char[] chars, int index, int count) => count;

    public override int GetMaxByteCount(int charCount) => charCount;
}
