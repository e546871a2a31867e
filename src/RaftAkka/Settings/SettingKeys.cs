namespace RaftAkka.Settings;

/// <summary>The keys below <c>raft</c>.</summary>
internal static class SettingKeys
{
    /// <summary>The section that contains all settings.</summary>
    public const string Root = "raft";

    /// <summary>Only an application's journal reads this key, but servers and tools may share its file.</summary>
    public const string ReadBack = "read-back";

    public const string Secret = "secret";
    public const string SecretFile = "secret-file";

    /// <summary>Like the section <c>tls</c>, these belong to the transport, and so have no row.</summary>
    public static readonly IReadOnlyList<string> OfSecret = [Secret, SecretFile];

    /// <summary>Sections below <c>raft</c> that are read elsewhere: the dispatchers by Akka, the rest by their users.</summary>
    public static readonly IReadOnlySet<string> OfAkka = new HashSet<string>
    {
        "dispatcher", "machine-dispatcher", "log-dispatcher", "snapshot-dispatcher", "tls",
        ReferenceFiles.EndpointSection,
    };

    /// <summary>All keys, without <c>raft</c> before them.</summary>
    public static readonly IReadOnlySet<string> All = SettingTables.Node.Settings.Select(setting => setting.Key)
        .Concat(SettingTables.Client.Settings.Select(setting => setting.Key)).ToHashSet();

    private static readonly HashSet<string> Sections =
        [.. All.SelectMany(key => key.Index().Where(at => at.Item == '.').Select(dot => key[..dot.Index]))];

    /// <summary>Whether the key is a section with other keys.</summary>
    public static bool IsSection(string key) => Sections.Contains(key);

    /// <summary>The known key that is most similar to a misspelt one; null if none is similar.</summary>
    public static string? Nearest(string key)
    {
        var candidates = All.Concat(Sections).Concat(OfAkka).Concat(OfSecret)
            .Distinct().Order(StringComparer.Ordinal)
            .Select(known => (Known: known, Distance: Math.Min(
                // A truncated key, or the right key in the wrong section, is similar, too.
                known.StartsWith(key, StringComparison.Ordinal) ? 1 : Spelling.Distance(key, known),
                Spelling.Distance(LastWord(key), LastWord(known)) + 1)));
        var best = candidates.MinBy(candidate => candidate.Distance);
        return best.Distance <= Math.Max(2, key.Length / 4) ? best.Known : null;
    }

    private static string LastWord(string key) => key[(key.LastIndexOf('.') + 1)..];
}
