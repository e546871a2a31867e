using System.Text.RegularExpressions;
using RaftAkka.Log;
using RaftAkka.Targets;

namespace RaftAkka.Settings;

/// <summary>
/// Keeps a text that was meant as a bucket, or as no target at all, from becoming a folder. Earlier releases
/// took any text for a folder, so one that already has files stays the target.
/// </summary>
internal static partial class TargetRules
{
    private const string ForFolder = "For a folder with this name, begin its path with ./";

    private static readonly HashSet<string> Words = new(StringComparer.OrdinalIgnoreCase)
    {
        "none", "null", "nil", "undefined", "unset", "never", "disabled", "disable", "enabled", "n/a", "-",
        "0", "1",
    };

    /// <summary>The target that a setting means; null for no backups.</summary>
    /// <param name="target">The text as written.</param>
    /// <param name="home">The directory of a relative path; empty for the working directory.</param>
    public static string? Resolve(string? target, string home)
    {
        if (target is null || BackupTargets.IsAddress(target)) return target;
        if (Units.TryBoolean(target, out var isOn) && !isOn && !HasFiles(target, home)) return null;
        return home.Length == 0 || Mistake(target, home) is not null
            ? target
            : Path.GetFullPath(target, home);
    }

    /// <summary>The rest of a sentence about an unusable target; null if it is usable.</summary>
    public static string? Mistake(string target, string home = "") => PathRules.Mistake(target, home)
        ?? (Doubt(target) is { } doubt && !HasFiles(target, home) ? doubt : null);

    /// <summary>The rest of a sentence about a text that hardly means a folder; null for any other.</summary>
    public static string? Doubt(string target) => target switch
    {
        _ when BackupTargets.IsAddress(target) => null,
        _ when Words.Contains(target) || Units.TryBoolean(target, out _) =>
            "is a word that names no target. For no backups, write off in the settings, or null in "
            + $"RaftNodeSettings. {ForFolder}",
        _ when Bucket().IsMatch(target) =>
            "looks like an address, but would be a local folder. Write a bucket as s3://bucket/prefix. "
            + ForFolder,
        _ when Placeholder().IsMatch(target) =>
            "has a variable or a placeholder that nothing has replaced. Write the target itself.",
        _ when Leftover().IsMatch(target) =>
            "has a quote, a comment or a space at its end as a part of its name. Write only the target.",
        _ => null,
    };

    private static bool HasFiles(string target, string home)
    {
        // With a separator at its end, only a directory exists.
        var folder = Path.Combine(home, target) + Path.DirectorySeparatorChar;
        try
        {
            return Path.Exists(folder) && ReadOnlyDisk.NamesIn(folder).Count > 0;
        }
        catch (DiskException)
        {
            return true;   // It may have some, and the server reports that it cannot use the folder.
        }
    }

    // A scheme or a host has at least two characters, unlike a drive of Windows.
    [GeneratedRegex(
        @"^([a-z][a-z0-9+.@_-]+|\d+(\.\d+){3}|\[[0-9a-f:]+\]) *:|^(s3[an]?|gs|https?)([ ;]|[/\\]{2})"
        + @"|^[^/\\]+\.(amazonaws|googleapis)\.com(/|$)",
        RegexOptions.IgnoreCase)]
    private static partial Regex Bucket();

    [GeneratedRegex(@"(?<![A-Za-z0-9])\$[A-Za-z_]|%[A-Za-z_]\w*%|\{\{|#\{|<[^<>]+>|^\{.*\}$")]
    private static partial Regex Placeholder();

    [GeneratedRegex(@"^[\s`]|[\s""`”]$|\s#\s")]
    private static partial Regex Leftover();
}
