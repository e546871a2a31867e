using System.Text.RegularExpressions;

namespace RaftAkka.Hocon;

/// <summary>
/// Hides a cluster's secret in a text. It goes by the secret's prefix, so it also works where a user has put
/// the secret by mistake, or has mistyped it.
/// </summary>
internal static partial class SecretMask
{
    /// <summary>The beginning of each secret. The digit is the version of its form and derivation.</summary>
    public const string Prefix = "raftakka1_";

    public static bool IsIn(string text) =>
        text.Contains(Prefix, StringComparison.OrdinalIgnoreCase) && Secret().IsMatch(text);

    public static string Apply(string text) =>
        IsIn(text) ? Secret().Replace(text, $"{Prefix}(hidden)") : text;

    /// <summary>Also hides what may be the rest of a secret that an editor has wrapped.</summary>
    public static string ApplyToParts(string text) => Part().Replace(Apply(text), "(hidden)");

    [GeneratedRegex(@"\b[0-9a-f]{16,72}\b", RegexOptions.CultureInvariant)]
    private static partial Regex Part();

    // The minimum length spares names such as raftakka1_data.
    [GeneratedRegex($"{Prefix}[0-9a-z]{{32,}}", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Secret();
}
