using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace RaftAkka.Typed;

/// <summary>
/// The bytes around the codec's bytes:
/// <code>
/// command  u8 0xF9, u8 1, command
/// query    u8 0xF9, u8 1, u8 length of its type's name, the name in UTF-8, query
/// result,
/// answer   u8 0xF9, u8 1, result or answer
/// refusal  u8 0xF9, u8 0: the request does not have this format
/// lost     u8 0xF9, u8 2, the reason in UTF-8: the command was applied, but the codec cannot encode its result
/// snapshot u8 0xF9, u8 1, state
/// </code>
/// So a state machine recognizes requests from clients of other state machines, such as <c>raftakka put</c>,
/// and refuses them instead of stopping. No UTF-8 text and no request of a built-in machine starts with 0xF9.
/// </summary>
internal static class Envelope
{
    public const int HeaderBytes = 2;

    private const byte Mark = 0xF9;
    private const byte Version = 1;
    private const byte Refused = 0;
    private const byte Lost = 2;

    public static ReadOnlySpan<byte> Header => [Mark, Version];

    public static ReadOnlyMemory<byte> Refusal { get; } = new byte[] { Mark, Refused };

    public static ReadOnlyMemory<byte> LostResult { get; } = new byte[] { Mark, Lost };

    public static byte[] Wrap(byte[] body) => [Mark, Version, .. body];

    public static byte[] WrapLost(string reason) => [Mark, Lost, .. Encoding.UTF8.GetBytes(reason)];

    public static byte[] WrapQuery(string name, byte[] query)
    {
        var utf8 = Encoding.UTF8.GetBytes(name);
        return [Mark, Version, checked((byte)utf8.Length), .. utf8, .. query];
    }

    public static bool TryUnwrap(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> body)
    {
        var isTyped = bytes.StartsWith(Header);
        body = isTyped ? bytes[HeaderBytes..] : default;
        return isTyped;
    }

    public static bool TryUnwrapQuery(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out string? name, out ReadOnlySpan<byte> query)
    {
        name = null;
        query = default;
        if (!TryUnwrap(bytes, out var body) || body.IsEmpty || body.Length <= body[0]) return false;

        name = Encoding.UTF8.GetString(body.Slice(1, body[0]));
        query = body[(1 + body[0])..];
        return true;
    }
}
