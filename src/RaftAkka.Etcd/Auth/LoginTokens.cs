using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Auth;

/// <summary>
/// A token is <c>NAME.TIME.SIGNATURE</c>, signed with the user's secret. So every endpoint can check it, a
/// login writes nothing, and a new secret ends all tokens of its user.
/// </summary>
internal static class LoginTokens
{
    /// <summary>Makes the token for a login at a second of Unix time.</summary>
    public static string Issue(string name, Accounts.Types.User user, long time)
    {
        var text = FormattableString.Invariant($"{Base64Url.EncodeToString(Bytes(name))}.{time}");
        return $"{text}.{Base64Url.EncodeToString(HMACSHA256.HashData(user.Secret.Span, Bytes(text)))}";
    }

    /// <summary>The token's user; null unless the token is valid, and not from before a time.</summary>
    public static string? UserOf(string token, Accounts accounts, long earliest) =>
        token.Split('.', 3) is [var encoded, var digits, _] && Base64Url.IsValid(encoded)
        && long.TryParse(digits, CultureInfo.InvariantCulture, out var time) && time >= earliest
        && Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded)) is var name
        && accounts.Users.TryGetValue(name, out var user)
        && CryptographicOperations.FixedTimeEquals(Bytes(Issue(name, user, time)), Bytes(token))
            ? name
            : null;

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);
}
