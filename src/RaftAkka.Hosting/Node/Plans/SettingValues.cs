using System.Collections.Frozen;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// The values of one source of settings: options in code, a section of .NET's configuration, a section of
/// HOCON, or a file. <see cref="NodePlanner"/> turns an ordered list of them into plans.
/// </summary>
/// <param name="Config">The values, under the key <c>raft</c>. A file may also have Akka settings.</param>
internal sealed record SettingValues(Config Config)
{
    /// <summary>A source without values.</summary>
    public static SettingValues None { get; } = new(Config.Empty);

    /// <summary>The name that error messages use for each key. Values from HOCON have none.</summary>
    public IReadOnlyDictionary<string, string> Names { get; private init; } =
        FrozenDictionary<string, string>.Empty;

    /// <summary>The base directory for relative paths; empty for the working directory.</summary>
    public string Home { get; init; } = "";

    /// <summary>
    /// Whether these values may include the defaults from <see cref="ReferenceConfig"/>. If so, a value that
    /// equals its default does not count as explicitly set.
    /// </summary>
    public bool MayHoldDefaults { get; private init; }

    /// <summary>Warnings about values that look wrong but may be intentional.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The values that were meant for this source, but are not in it.</summary>
    public IReadOnlyList<LostValue> Lost { get; init; } = [];

    /// <summary>The section <c>raft</c>; null if there is none.</summary>
    public HoconValue? Section => HoconTree.Find(Config.Root, SettingKeys.Root);

    /// <summary>Creates a source of named values. The last value of a key wins; nulls are skipped.</summary>
    public static SettingValues Of(params IEnumerable<NamedValue?> values)
    {
        var byKey = new Dictionary<string, NamedValue>(StringComparer.Ordinal);
        foreach (var value in values.OfType<NamedValue>()) byKey[value.Key] = value;
        return InSection(HoconTree.FromPaths(byKey.Select(pair => (pair.Key, pair.Value.Value)))) with
        {
            Names = byKey.ToDictionary(pair => pair.Key, pair => pair.Value.Name),
        };
    }

    /// <summary>
    /// Creates a source of strings, which errors refer to by key. An empty string overrides lower-priority
    /// sources.
    /// </summary>
    public static SettingValues OfTexts(params IEnumerable<(string Key, string Text)> texts) =>
        InSection(HoconTree.FromPaths(texts.Select(one => (one.Key, HoconTree.FromText(one.Text)))));

    /// <summary>A section of HOCON that takes the settings of <c>raft</c>, such as a journal's.</summary>
    public static SettingValues InSection(HoconValue? section) =>
        section is null or { IsEmpty: true } ? None : new(section.AtKey(SettingKeys.Root));

    /// <summary>The HOCON of an application, with its section <c>raft</c>.</summary>
    public static SettingValues OfApplication(Config? config) =>
        config is { IsEmpty: false } ? new(config) { MayHoldDefaults = true } : None;

    /// <summary>Whether the source has a key with a value that is not empty.</summary>
    public bool Has(string key) => new SettingReader(Section, SettingKeys.Root, []).Has(key);

    /// <summary>The same source without some of its top-level keys.</summary>
    public SettingValues Without(Predicate<string> isLeftOut)
    {
        var rest = HoconTree.EmptySection();
        foreach (var (key, value) in Section?.GetObject()?.Items ?? [])
            if (!isLeftOut(key)) rest.GetObject().Items[key] = value;
        return this with { Config = rest.AtKey(SettingKeys.Root) };
    }

    /// <summary>The values as a section of an actor system's configuration.</summary>
    public Config At(string path) =>
        HoconTree.FromPaths([(path, Section ?? HoconTree.EmptySection())]).ToConfig();
}
