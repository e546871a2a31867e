using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// A value in .NET's configuration that does not reach its setting. That is only a mistake if no source
/// provides the setting, because an application may read the value itself, and pass it on.
/// </summary>
/// <param name="Key">The setting's key in HOCON, without the prefix <c>raft</c>.</param>
/// <param name="Mistake">The message. It does not quote the value, which may be a secret.</param>
internal sealed record LostValue(string Key, string Mistake)
{
    // Groups of settings with the same purpose. An application may pass a value on to any setting in its
    // group.
    private static readonly string[][] Alternatives =
    [
        ["servers", "members", "client.seeds"],
        ["address", "members"],
        [.. SettingKeys.OfSecret],
    ];

    /// <summary>
    /// The variable that has the value; null if a higher-priority source overrides the value.
    /// </summary>
    public string? Variable { get; init; }

    /// <summary>The mistakes for those values that no other source provides. Load all files first.</summary>
    public static IEnumerable<string> Mistakes(
        IEnumerable<LostValue> values, IReadOnlyList<SettingValues> sources) =>
        from value in values
        where value.Variable is null || !HoconFile.HasSubstituted(value.Variable)
        let keys = Alternatives.Where(same => same.Contains(value.Key)).SelectMany(same => same)
        where !keys.Append(value.Key).Any(key => sources.Any(source => source.Has(key)))
        select value.Mistake;
}
