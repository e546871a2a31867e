using System.Runtime.CompilerServices;

namespace RaftAkka.Settings;

/// <summary>
/// The settings of one record: for each its key, its property, how it is read and which values are valid. In addition the
/// table has the rules that relate two settings.
/// </summary>
internal sealed class SettingTable<TSettings>
{
    private readonly List<Setting<TSettings>> _settings = [];
    private readonly List<Relation> _relations = [];

    public IReadOnlyList<Setting<TSettings>> Settings => _settings;

    /// <summary>Reads all settings except those that the caller has already set.</summary>
    /// <param name="reader">The configuration.</param>
    /// <param name="settings">The record with its default values.</param>
    /// <param name="isSet">Whether the caller has set a property.</param>
    public TSettings Read(SettingReader reader, TSettings settings, Predicate<string> isSet) => _settings
        .Where(setting => !isSet(setting.Property))
        .Aggregate(settings, (read, setting) => setting.Read(reader, read));

    /// <summary>The mistakes in settings from code, which name the properties.</summary>
    public IReadOnlyList<string> Mistakes(TSettings settings) =>
        Mistakes(settings, setting => setting.Property, _ => "");

    /// <summary>The mistakes in settings from a configuration, which name the keys.</summary>
    public IReadOnlyList<string> Mistakes(TSettings settings, SettingReader reader) =>
        Mistakes(settings, setting => reader.IsValid(setting.Key) ? reader.NameOf(setting.Key) : null, reader.Where);

    // A setting without a name could not be read, and its mistake is already reported. A relation is only checked between two
    // valid settings: otherwise its message would follow from another mistake.
    private List<string> Mistakes(
        TSettings settings, Func<Setting<TSettings>, string?> nameOf, Func<string, string> where)
    {
        var mistakes = new List<string>();
        var valid = new Dictionary<string, (string Name, string Where)>();
        foreach (var setting in _settings)
        {
            if (nameOf(setting) is not { } name) continue;

            var (before, line) = (mistakes.Count, where(setting.Key));
            mistakes.AddRange(setting.Mistakes(settings, name).Select(mistake => mistake + line));
            if (mistakes.Count == before) valid.Add(setting.Property, (name, line));
        }

        foreach (var (first, second, holds, mistake) in _relations)
            if (valid.TryGetValue(first, out var one) && valid.TryGetValue(second, out var other)
                && !holds(settings))
                mistakes.Add(mistake(settings, one.Name, other.Name) + (one.Where is "" ? other : one).Where);
        return mistakes;
    }

    /// <summary>Adds a setting.</summary>
    /// <param name="key">The key, without <c>raft</c> before it.</param>
    /// <param name="get">Returns the record's property: <c>s => s.Property</c>.</param>
    /// <param name="set">Returns the record with another value of the property.</param>
    /// <param name="read">Reads the value of a key. The third argument is the default.</param>
    /// <param name="mistakes">The mistakes in a value, given the setting's name.</param>
    /// <param name="property">The compiler sets this parameter.</param>
    public SettingTable<TSettings> Add<T>(
        string key,
        Func<TSettings, T> get,
        Func<TSettings, T, TSettings> set,
        Func<SettingReader, string, T, T> read,
        Func<T, string, IEnumerable<string>>? mistakes = null,
        [CallerArgumentExpression(nameof(get))] string property = "")
    {
        _settings.Add(new Setting<TSettings>(
            key, property[(property.LastIndexOf('.') + 1)..],
            (reader, settings) => set(settings, read(reader, key, get(settings))),
            (settings, name) => mistakes?.Invoke(get(settings), name) ?? []));
        return this;
    }

    /// <summary>Does not check the last setting in records that need no value for it.</summary>
    public SettingTable<TSettings> Unless(Predicate<TSettings> isOptional)
    {
        var last = _settings[^1];
        _settings[^1] = last with { Mistakes = (all, name) => isOptional(all) ? [] : last.Mistakes(all, name) };
        return this;
    }

    /// <summary>Adds a duration of more than 0 and at most 24 hours.</summary>
    public SettingTable<TSettings> Duration(
        string key, Func<TSettings, TimeSpan> get, Func<TSettings, TimeSpan, TSettings> set,
        [CallerArgumentExpression(nameof(get))] string property = "") =>
        Add(key, get, set, (reader, key, usual) => reader.Duration(key, usual), SettingRules.Duration, property);

    /// <summary>Adds a number of bytes.</summary>
    public SettingTable<TSettings> Bytes(
        string key, Func<TSettings, int> get, Func<TSettings, int, TSettings> set, int min, int max,
        [CallerArgumentExpression(nameof(get))] string property = "") =>
        Add(
            key, get, set, (reader, key, usual) => reader.Bytes(key, usual),
            (bytes, name) => SettingRules.Bytes(bytes, min, max, name), property);

    /// <summary>Adds a whole number.</summary>
    public SettingTable<TSettings> Count(
        string key, Func<TSettings, int> get, Func<TSettings, int, TSettings> set, int min = 1,
        [CallerArgumentExpression(nameof(get))] string property = "") =>
        Add(
            key, get, set, (reader, key, usual) => reader.Count(key, usual),
            (count, name) => SettingRules.Count(count, min, name), property);

    /// <summary>Adds a rule that relates two settings.</summary>
    /// <param name="first">The property of the first setting.</param>
    /// <param name="second">The property of the second setting.</param>
    /// <param name="holds">Whether the record keeps the rule.</param>
    /// <param name="mistake">The message if it does not, given the names of the two settings.</param>
    public SettingTable<TSettings> Relate(
        string first, string second, Predicate<TSettings> holds, Func<TSettings, string, string, string> mistake)
    {
        _relations.Add(new Relation(first, second, holds, mistake));
        return this;
    }

    private sealed record Relation(
        string First, string Second, Predicate<TSettings> Holds, Func<TSettings, string, string, string> Mistake);
}
