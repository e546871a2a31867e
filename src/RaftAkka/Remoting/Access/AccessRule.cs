using System.Text;

namespace RaftAkka.Access;

/// <summary>A rule of <c>raft.tls.access</c>: gives roles to certificates with certain names.</summary>
/// <param name="Names">The names, with <c>*</c> for any characters. One match is enough.</param>
/// <param name="Roles">The roles.</param>
/// <param name="Keys">
/// The prefixes of the keys to which <see cref="Roles.Read"/> and <see cref="Roles.Write"/> are limited; empty for all keys.
/// </param>
internal sealed record AccessRule(IReadOnlyList<string> Names, Roles Roles, IReadOnlyList<string> Keys)
{
    /// <summary>The prefixes in UTF-8.</summary>
    public IReadOnlyList<byte[]> Prefixes { get; } = [.. Keys.Select(Encoding.UTF8.GetBytes)];

    public bool Matches(IEnumerable<string> names) =>
        names.Any(name => Names.Any(pattern => Matches(pattern, name)));

    // Host names are the same in upper and lower case; other names are not.
    private static bool Matches(string pattern, ReadOnlySpan<char> name)
    {
        var by = pattern.StartsWith(CertificateNames.Dns, StringComparison.Ordinal)
            ? StringComparison.OrdinalIgnoreCase
            : StringComparison.Ordinal;
        if (pattern.Split('*') is not [var first, .. var middle, var last]) return name.Equals(pattern, by);
        if (!name.StartsWith(first, by)) return false;

        name = name[first.Length..];
        foreach (var part in middle)
        {
            var at = name.IndexOf(part, by);
            if (at < 0) return false;
            name = name[(at + part.Length)..];
        }

        return name.EndsWith(last, by);
    }
}
