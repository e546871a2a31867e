using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// Reads the values of keys below <c>raft</c>, and collects all mistakes instead of stopping at the first. Each method returns
/// the default if the key is not set, or if its value is invalid.
/// </summary>
internal sealed class SettingReader
{
    private const string AName = "a name of 1 to 64 letters, digits, dots, dashes or underscores";

    private readonly Func<string, string> _nameOf;
    private readonly HoconObject? _raft;
    private readonly HashSet<string> _invalid = [];
    private readonly List<string> _mistakes = [];

    /// <param name="config">The configuration.</param>
    /// <param name="nameOf">
    /// The name of a key in messages, if its value does not come from a HOCON file; null for the key itself.
    /// </param>
    public SettingReader(Config config, Func<string, string>? nameOf = null)
    {
        _nameOf = nameOf ?? InHocon;
        var root = config.Root;
        if (root is null) return;

        if (HoconTree.CycleIn(root) is { } mistake)
        {
            _mistakes.Add(mistake);
            return;
        }

        if (!root.IsObject() || !root.GetObject().Items.TryGetValue(SettingKeys.Root, out var raft)) return;

        if (raft.IsObject()) _raft = raft.GetObject();
        else _mistakes.Add($"raft is {HoconTree.Describe(raft)}. Expected a section: raft {{ … }}.");
        if (_raft is not null) FindUnknown(_raft, "");
    }

    public IReadOnlyList<string> Mistakes => _mistakes;

    /// <summary>The name of a key in messages.</summary>
    public string NameOf(string key) => _nameOf(key);

    /// <summary>Whether a key has a valid value or is not set. False after a mistake in reading it.</summary>
    public bool IsValid(string key) => !_invalid.Contains(key);

    public string? Text(string key)
    {
        if (Find(key) is not { } value || IsEmpty(value)) return null;
        return IsText(value)
            ? value.GetString().Trim()
            : Wrong<string?>(key, HoconTree.Describe(value), "a single value", null);
    }

    public string RequiredText(string key, string example) => Text(key) ?? Missing(key, example, "");

    /// <summary>Reads an id or a name.</summary>
    /// <param name="key">The key.</param>
    /// <param name="defaultValue">The default.</param>
    /// <param name="create">Creates the value; throws an <see cref="ArgumentException"/> if the text is not valid.</param>
    public T Name<T>(string key, T defaultValue, Func<string, T> create)
    {
        if (Text(key) is not { } text) return defaultValue;
        try
        {
            return create(text);
        }
        catch (ArgumentException)
        {
            return Wrong(key, $"'{text}'", AName, defaultValue);
        }
    }

    public T RequiredName<T>(string key, string example, Func<string, T> create)
        where T : struct =>
        Text(key) is null ? Missing<T>(key, example, default) : Name(key, default, create);

    public TimeSpan Duration(string key, TimeSpan defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryDuration(text, out var duration) => duration.Value,
        var text => Wrong(
            key, $"'{text}'", $"a number and a unit ({Units.OfDurations}), like {Units.Duration(defaultValue)}", defaultValue),
    };

    public int Bytes(string key, int defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryBytes(text, out var bytes) && bytes <= int.MaxValue => (int)bytes,
        var text => Wrong(
            key, $"'{text}'",
            $"a whole number of bytes below 2 GiB, or a number and a unit ({Units.OfSizes}), like {Units.Bytes(defaultValue)}",
            defaultValue),
    };

    public int Count(string key, int defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryWhole(text, out var count) => count,
        var text => Wrong(key, $"'{text}'", "a whole number", defaultValue),
    };

    public bool Boolean(string key, bool defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryBoolean(text, out var isOn) => isOn,
        var text => Wrong(key, $"'{text}'", Units.OfBooleans, defaultValue),
    };

    public int? Seed(string key) => Text(key) switch
    {
        null => null,
        var text when Units.TryBoolean(text, out var isOn) && !isOn => null,
        var text when Units.TryWhole(text, out var seed) => seed,
        var text => Wrong<int?>(key, $"'{text}'", "a whole number, or off", null),
    };

    public T OneOf<T>(string key, T defaultValue, params (string Word, T Value)[] choices)
    {
        if (Text(key) is not { } text) return defaultValue;
        foreach (var (word, value) in choices)
            if (Spelling.IsSame(word, text)) return value;
        return Wrong(key, $"'{text}'", string.Join(" or ", choices.Select(choice => choice.Word)), defaultValue);
    }

    public IReadOnlyList<string> RequiredTexts(string key, string example)
    {
        var items = Items(key);
        if (items is null) return [];
        if (items.Count == 0) return Missing<IReadOnlyList<string>>(key, example, []);
        if (items.All(IsText)) return [.. items.Select(item => item.GetString().Trim())];
        return Wrong<IReadOnlyList<string>>(key, "a list of other values", $"a list of texts, like {example}", []);
    }

    public IReadOnlyList<MemberAddress> RequiredMembers(string key, string example)
    {
        var items = Items(key);
        if (items is null) return [];
        if (items.Count == 0) return Missing<IReadOnlyList<MemberAddress>>(key, $"[{example}]", []);

        var members = new List<MemberAddress>();
        for (var i = 0; i < items.Count; i++)
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{NameOf(key)}, number {i + 1},");
            if (Member(items[i], name, example) is { } member) members.Add(member);
            else _invalid.Add(key);
        }

        return members;
    }

    private MemberAddress? Member(HoconValue item, string name, string example)
    {
        if (!item.IsObject()) return WrongMember($"{name} is {HoconTree.Describe(item)}. Expected {example}.");

        var parts = item.GetObject().Items;
        foreach (var other in parts.Keys.Where(key => key is not ("id" or "address" or "priority")))
            _mistakes.Add($"{name} has the unknown key '{other}'. Expected {example}.");
        if (parts.GetValueOrDefault("id") is not { } id || !IsText(id)
            || parts.GetValueOrDefault("address") is not { } address || !IsText(address))
            return WrongMember($"{name} needs an id and an address. Expected {example}.");

        var priority = 0;
        if (parts.GetValueOrDefault("priority") is { } written
            && (!IsText(written) || !Units.TryWhole(written.GetString().Trim(), out priority)))
            return WrongMember($"{name} has an invalid priority. Expected a whole number like 1 or -1; the default is 0.");

        try
        {
            return new MemberAddress(new ServerId(id.GetString().Trim()), address.GetString().Trim()) { Priority = priority };
        }
        catch (ArgumentException)
        {
            return WrongMember($"{name} has the id '{id.GetString().Trim()}'. Expected {AName}.");
        }
    }

    private MemberAddress? WrongMember(string mistake)
    {
        _mistakes.Add(mistake);
        return null;
    }

    // Null after a mistake: the value is not a list.
    private IList<HoconValue>? Items(string key)
    {
        if (Find(key) is not { } value || IsEmpty(value)) return [];
        if (value.IsArray()) return value.GetArray();
        return Wrong<IList<HoconValue>?>(key, HoconTree.Describe(value), "a list: [ … ]", null);
    }

    private HoconValue? Find(string key)
    {
        var section = _raft;
        var words = key.Split('.');
        foreach (var word in words[..^1])
            section = section?.Items.GetValueOrDefault(word) is { } inner && inner.IsObject()
                ? inner.GetObject()
                : null;
        return section?.Items.GetValueOrDefault(words[^1]);
    }

    private void FindUnknown(HoconObject section, string prefix)
    {
        foreach (var (word, value) in section.Items)
        {
            var key = prefix + word;
            if (SettingKeys.All.Contains(key) || SettingKeys.OfAkka.Contains(key)) continue;

            if (!SettingKeys.IsSection(key)) _mistakes.Add(Unknown(key));
            else if (value.IsObject()) FindUnknown(value.GetObject(), key + ".");
            else if (!IsEmpty(value))
                _mistakes.Add($"{NameOf(key)} is {HoconTree.Describe(value)}. Expected a section: {word} {{ … }}.");
        }
    }

    // Only a HOCON file can have an unknown key, so the names are those of HOCON.
    private static string Unknown(string key) => SettingKeys.Nearest(key) is { } nearest
        ? $"{InHocon(key)} is not a setting. Did you mean {InHocon(nearest)}?"
        : $"{InHocon(key)} is not a setting. Remove it, or move it out of raft if other settings refer to it.";

    private static string InHocon(string key) => $"{SettingKeys.Root}.{key}";

    private T Missing<T>(string key, string example, T defaultValue)
    {
        // Text or Items has already reported a value of the wrong type.
        if (_invalid.Add(key))
            _mistakes.Add($"{NameOf(key)} is not set, and has no default. Write, for example, {key} = {example}.");
        return defaultValue;
    }

    private T Wrong<T>(string key, string found, string expected, T defaultValue)
    {
        if (_invalid.Add(key)) _mistakes.Add($"{NameOf(key)} is {found}. Expected {expected}.");
        return defaultValue;
    }

    private static bool IsText(HoconValue value) => !value.IsObject() && !value.IsArray();

    // "" and null mean "not set": reference.conf has an entry for each key, also for those without a default.
    private static bool IsEmpty(HoconValue value) =>
        IsText(value) && string.IsNullOrWhiteSpace(value.GetString());
}
