using System.Globalization;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// Reads the values of a section's keys, and collects all mistakes instead of stopping at the first. Each method returns
/// the default if the key is not set, or if its value is invalid.
/// </summary>
internal sealed class SettingReader
{
    private const string AName = "a name of 1 to 64 letters, digits, dots, dashes or underscores";

    private readonly Func<string, string> _nameOf;
    private readonly HoconValue? _section;
    private readonly HashSet<string> _invalid = [];
    private readonly List<string> _mistakes = [];

    /// <summary>Reads the section <c>raft</c>.</summary>
    /// <param name="config">The configuration.</param>
    /// <param name="nameOf">
    /// The name of a key in messages, if its value does not come from a HOCON file; null for the key itself.
    /// </param>
    public SettingReader(Config config, Func<string, string>? nameOf = null)
    {
        _nameOf = nameOf ?? InHocon;
        var root = config.Root;
        if (root is null) return;

        if (HoconCycles.MistakeIn(config) is { } mistake)
        {
            _mistakes.Add(mistake);
            return;
        }

        _section = AsSection(HoconTree.Find(root, SettingKeys.Root), SettingKeys.Root);
        if (_section is not null) FindUnknown(_section.GetObject(), "");
    }

    /// <summary>Reads another section.</summary>
    /// <param name="section">The section; null if there is none.</param>
    /// <param name="path">The section's name in messages.</param>
    /// <param name="mistakes">Gets the mistakes.</param>
    public SettingReader(HoconValue? section, string path, List<string> mistakes)
    {
        (_nameOf, _mistakes) = (key => $"{path}.{key}", mistakes);
        _section = AsSection(section, path);
    }

    public IReadOnlyList<string> Mistakes => _mistakes;

    // Whether the next mistake will be shown. Only then is the slow search for a similar key worthwhile.
    private bool IsListed => _mistakes.Count < MessageText.LinesMax;

    /// <summary>The name of a key in messages.</summary>
    public string NameOf(string key) => _nameOf(key);

    /// <summary>Whether a key has a valid value or is not set. False after a mistake in reading it.</summary>
    public bool IsValid(string key) => !_invalid.Contains(key);

    /// <summary>The value of a key; null if the section does not have the key.</summary>
    public HoconValue? Find(string key) => HoconTree.Find(_section, key);

    /// <summary>Whether a key is set. A value of the wrong type counts, so that its reader reports it.</summary>
    public bool Has(string key) => Find(key) switch
    {
        null => false,
        var value when value.IsString() => !IsEmpty(value),
        var value => value.IsObject() || value.GetArray().Count > 0,
    };

    /// <summary>The end of a message about a key: its file and line, if it has them.</summary>
    public string Where(string key) => HoconTree.Where(Find(key));

    /// <summary>Reports the first mistake of a key. The message continues after the key's name.</summary>
    public void Refuse(string key, string message)
    {
        if (_invalid.Add(key)) _mistakes.Add($"{NameOf(key)} {message}{Where(key)}");
    }

    public void RefuseUnknown(IReadOnlyCollection<string> known)
    {
        foreach (var key in _section?.GetObject().Items.Keys.Except(known) ?? [])
            Refuse(key, "is no setting." + (IsListed && Spelling.Nearest(key, known) is { } nearest
                ? $" Did you mean {NameOf(nearest)}?"
                : ""));
    }

    public string? Text(string key) => ExactText(key)?.Trim();

    /// <summary>A key's text, without trimming its white space.</summary>
    public string? ExactText(string key)
    {
        if (Find(key) is not { } value || IsEmpty(value)) return null;
        return IsText(value)
            ? HoconTree.ExactText(value)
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

    public TimeSpan Duration(string key, TimeSpan defaultValue, string defaultUnit = "") => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryDuration(text, out var duration, defaultUnit) => duration.Value,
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

    public long LongBytes(string key, long defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryBytes(text, out var bytes) => bytes,
        var text => Wrong(key, $"'{text}'", $"a number and a unit ({Units.OfSizes})", defaultValue),
    };

    public int Count(string key, int defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when Units.TryWhole(text, out var count) => count,
        var text => Wrong(key, $"'{text}'", "a whole number without separators", defaultValue),
    };

    public long LongCount(string key, long defaultValue) => Text(key) switch
    {
        null => defaultValue,
        var text when long.TryParse(text, CultureInfo.InvariantCulture, out var count) => count,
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

    /// <summary>The non-empty strings of a list. A single string counts as a list with one item.</summary>
    public IReadOnlyList<string> Texts(string key)
    {
        if (Find(key) is not { IsEmpty: false } value) return [];
        var items = value.IsArray() ? value.GetArray() : [value];
        if (items.Count == 0) return [];
        return items.All(IsText)
            ? [.. items.Select(Trimmed).Where(text => text.Length > 0)]
            : Wrong<IReadOnlyList<string>>(key, HoconTree.Describe(value), "a list of texts", []);
    }

    public IReadOnlyList<string> RequiredTexts(string key, string example)
    {
        var items = Items(key);
        if (items is null) return [];
        if (items.Count == 0) return Missing<IReadOnlyList<string>>(key, example, []);
        if (items.All(IsText)) return [.. items.Select(Trimmed)];
        return Wrong<IReadOnlyList<string>>(key, "a list of other values", $"a list of texts, like {example}", []);
    }

    /// <summary>
    /// The seeds that a client derives from <c>servers</c> or <c>members</c>; null if <c>client.seeds</c> is
    /// set, or if neither of those is.
    /// </summary>
    public IReadOnlyList<string>? SeedsOfServers()
    {
        if (Has("client.seeds")) return null;
        if (!Has("servers")) return Has("members") ? SeedsOfMembers() : null;

        var entries = ServerList.Split(Texts("servers"));
        var mistakes = ServerList.Mistakes(entries, NameOf("servers")).Select(mistake => mistake + Where("servers")).ToList();
        if (mistakes.Count == 0 && IsValid("servers")) return new ServerList(entries).Seeds;

        _mistakes.AddRange(mistakes);
        _invalid.Add("client.seeds");
        return [];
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

    private IReadOnlyList<string> SeedsOfMembers()
    {
        var members = RequiredMembers("members", SettingTables.MemberExample);
        var mistakes = SettingRules.Members(members, NameOf("members")).ToList();
        if (mistakes.Count == 0 && IsValid("members")) return [.. members.Select(member => member.Address)];

        _mistakes.AddRange(mistakes.Select(mistake => mistake + Where("members")));
        _invalid.Add("client.seeds");
        return [];
    }

    private MemberAddress? Member(HoconValue item, string name, string example)
    {
        if (!item.IsObject()) return WrongMember(item, $"{name} is {HoconTree.Describe(item)}. Expected {example}.");

        var parts = item.GetObject().Items;
        foreach (var other in parts.Keys.Where(key => key is not ("id" or "address" or "priority")))
            WrongMember(item, $"{name} has the unknown key '{other}'. Expected {example}.");
        if (parts.GetValueOrDefault("id") is not { } id || !IsText(id)
            || parts.GetValueOrDefault("address") is not { } address || !IsText(address) || IsEmpty(address))
            return WrongMember(item, $"{name} needs an id and an address. Expected {example}.");

        var priority = 0;
        if (parts.GetValueOrDefault("priority") is { } written
            && (!IsText(written) || !Units.TryWhole(Trimmed(written), out priority)))
            return WrongMember(item, $"{name} has an invalid priority. Expected a whole number like 1 or -1; the default is 0.");

        try
        {
            return new MemberAddress(new ServerId(Trimmed(id)), Trimmed(address)) { Priority = priority };
        }
        catch (ArgumentException)
        {
            return WrongMember(item, $"{name} has the id '{Trimmed(id)}'. Expected {AName}.");
        }
    }

    private MemberAddress? WrongMember(HoconValue item, string mistake)
    {
        _mistakes.Add(mistake + HoconTree.Where(item));
        return null;
    }

    // Null after a mistake: the value is not a list.
    private IList<HoconValue>? Items(string key)
    {
        if (Find(key) is not { } value || IsEmpty(value)) return [];
        if (value.IsArray()) return value.GetArray();
        return Wrong<IList<HoconValue>?>(key, HoconTree.Describe(value), "a list: [ … ]", null);
    }

    private HoconValue? AsSection(HoconValue? value, string name)
    {
        if (value is null || value.IsObject()) return value;
        if (!IsEmpty(value))
            _mistakes.Add(
                $"{name} is {HoconTree.Describe(value)}. Expected a section: {name.Split('.')[^1]} {{ … }}."
                + HoconTree.Where(value));
        return null;
    }

    private void FindUnknown(HoconObject section, string prefix)
    {
        foreach (var (word, value) in section.Items)
        {
            // In quotes, "snapshots.keep" is one key, and not the setting with this path.
            var key = prefix + (word.Contains('.', StringComparison.Ordinal) ? $"\"{word}\"" : word);
            if (SettingKeys.All.Contains(key) || SettingKeys.OfAkka.Contains(key)) continue;
            if (key == SettingKeys.ReadBack || SettingKeys.OfSecret.Contains(key)) continue;

            if (!SettingKeys.IsSection(key)) _mistakes.Add(Unknown(key) + HoconTree.Where(value));
            else if (AsSection(value, NameOf(key)) is { } inner) FindUnknown(inner.GetObject(), key + ".");
        }
    }

    // Only a HOCON file can have an unknown key, so the names are those of HOCON.
    private string Unknown(string key) => IsListed && SettingKeys.Nearest(key) is { } nearest
        ? $"{InHocon(key)} is not a setting. Did you mean {InHocon(nearest)}?"
        : $"{InHocon(key)} is not a setting. Remove it, or move it out of raft if other settings refer to it.";

    private static string InHocon(string key) => $"{SettingKeys.Root}.{key}";

    private T Missing<T>(string key, string example, T defaultValue)
    {
        // If Text or Items has already reported a value of the wrong type, Refuse adds nothing.
        Refuse(key, $"is not set, and has no default. Write, for example, {key} = {example}.");
        return defaultValue;
    }

    private T Wrong<T>(string key, string found, string expected, T defaultValue)
    {
        var text = Find(key) is { } value && IsText(value) ? Trimmed(value) : null;
        Refuse(key, $"is {found}. Expected {expected}.{Quotes.NoteOn(text)}");
        return defaultValue;
    }

    private static string Trimmed(HoconValue value) => HoconTree.ExactText(value)?.Trim() ?? "";

    private static bool IsText(HoconValue value) => !value.IsObject() && !value.IsArray();

    // "" and null mean "not set": reference.conf has an entry for each key, also for those without a default.
    private static bool IsEmpty(HoconValue value) =>
        IsText(value) && string.IsNullOrWhiteSpace(HoconTree.ExactText(value));
}
