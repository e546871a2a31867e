using System.Buffers;
using System.Text.Json;

namespace RaftAkka.Typed.Json;

/// <summary>Tests the current JSON token. <c>Take</c> and <c>Expect</c> move past one that matches.</summary>
internal static class JsonTokens
{
    public static bool HasSpace(this ref Utf8JsonReader json) => json.HasValueSequence
        ? json.ValueSequence.PositionOf((byte)' ') is not null
        : json.ValueSpan.Contains((byte)' ');

    public static bool IsAt(this ref Utf8JsonReader json, string name) =>
        json.TokenType == JsonTokenType.PropertyName && json.ValueTextEquals(name);

    public static bool Take(this ref Utf8JsonReader json, string name) => json.IsAt(name) && json.Read();

    public static bool Take(this ref Utf8JsonReader json, JsonTokenType token)
    {
        if (json.TokenType != token) return false;

        json.Read();
        return true;
    }

    public static void Expect(this ref Utf8JsonReader json, JsonTokenType token)
    {
        if (!json.Take(token))
            throw new JsonException(
                $"Expected {token} at byte {json.TokenStartIndex}, not {json.TokenType}.");
    }
}
