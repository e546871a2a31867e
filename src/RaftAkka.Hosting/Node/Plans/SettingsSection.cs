using System.Globalization;
using Akka.Configuration.Hocon;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Reads a section of .NET's configuration. A key is the name of a property, as in the options and settings.
/// A value has the format of <c>reference.conf</c>, or of .NET (<c>00:00:05</c>, <c>true</c>). Add the keys
/// that the section accepts, and then read it. If a key is added twice, its first reader wins.
/// </summary>
/// <param name="found">Collects the values and mistakes.</param>
/// <param name="root">The whole configuration; null if it is not available.</param>
internal sealed class SettingsSection(SectionValues found, IConfiguration? root)
{
    private static readonly string[] KeysOfEtcd =
    [
        .. ReferenceFiles.Default.GetValue($"{SettingKeys.Root}.{ReferenceFiles.EndpointSection}")
            .GetObject().Items.Keys,
    ];

    private readonly Dictionary<string, Action<IConfigurationSection>> _readers =
        new(StringComparer.OrdinalIgnoreCase);

    private readonly List<(string Key, string Name)> _keys = [];

    /// <summary>Adds a key that has a single value.</summary>
    public SettingsSection Text(string name, Action<string> set, string? ifEmpty = null) => Add(name, key =>
    {
        // Later readers trim a value, so a blank one is empty, too.
        if (key.Value?.Trim() is "" && ifEmpty is not null) Refuse(key, $"is empty. {ifEmpty}");
        else if (key.Value is { } text) set(text);
        else if (key.Exists()) Refuse(key, "is a section. Expected a single value.");
    });

    public SettingsSection Duration(string name, Action<TimeSpan> set) => Text(name, text =>
    {
        if (Units.TryDuration(WithSeconds(text), out var duration)) set(duration.Value);
        else found.Mistakes.Add(
            $"{name} is '{text}'. Expected a duration like 5 s or 00:00:05. The units are "
            + $"{Units.OfDurations}.{Quotes.NoteOn(text)}");
    });

    public SettingsSection Switch(string name, Action<bool> set) => Text(name, text =>
    {
        if (Units.TryBoolean(text, out var isOn)) set(isOn);
        else found.Mistakes.Add($"{name} is '{text}'. Expected true or false.{Quotes.NoteOn(text)}");
    });

    /// <summary>Adds a key that has a list of addresses, or one comma-separated string.</summary>
    public SettingsSection Addresses(string name, Action<string> add, string ifEmpty) => Add(name, section =>
    {
        var addresses = ServerList.Split(SingleText(section) is { } text ? [text] : Items(section));
        foreach (var address in addresses) add(address);
        if (addresses.Count == 0 && section.Exists()) Refuse(section, $"is empty. {ifEmpty}");
    });

    /// <summary>Adds a key whose value is copied to a HOCON key, and validated when that is read.</summary>
    public SettingsSection Value(string name, string key) => Naming(name, key)
        .Add(name, child => found.Values.Add(new(key, child.Path, Hocon(child, WithSeconds))));

    /// <summary>Records the HOCON key that a name maps to. A null key is ignored.</summary>
    public SettingsSection Naming(string name, string? key)
    {
        if (key is not null) _keys.Add((key, name));
        return this;
    }

    /// <summary>Ignores a subsection that another reader handles.</summary>
    public SettingsSection Ignore(string name) => Section(name, _ => { });

    /// <summary>Adds the settings of a server, and of TLS.</summary>
    public SettingsSection OfServer() => Section(nameof(RaftNodeSettings.Members), ReadMembers)
        .OfTls().Rows(SettingTables.Node.Settings);

    /// <summary>Adds the settings of etcd's endpoint.</summary>
    public SettingsSection OfEtcd() => TakeOver("Etcd", ReferenceFiles.EndpointSection, KeysOfEtcd);

    /// <summary>Adds the settings of a client, and of TLS.</summary>
    public SettingsSection OfClient() => Add(nameof(RaftClientSettings.Seeds), ReadSeeds)
        .OfTls().Rows(SettingTables.Client.Settings);

    /// <summary>
    /// Adds the settings of a server, and below <c>Client</c> those that only its client has.
    /// </summary>
    public SettingsSection OfGroup()
    {
        var rows = SettingTables.Client.Settings
            .Where(row => row.Key.StartsWith("client.", StringComparison.Ordinal));
        var client = new SettingsSection(found, root).Add(nameof(RaftClientSettings.Seeds), ReadSeeds);
        foreach (var (key, name) in client.Rows(rows)._keys) Naming($"Client:{name}", key);
        return OfServer().Section("Client", client.Read);
    }

    /// <summary>Reads all keys of a section. One that was not added is a mistake.</summary>
    public void Read(IConfigurationSection section)
    {
        foreach (var child in section.GetChildren())
        {
            if (_readers.TryGetValue(child.Key, out var read)) read(child);
            else if ((NameOfHoconKey(child) ?? Spelling.Nearest(child.Key, _readers.Keys)) is { } nearest)
                Refuse(child, $"is not a setting. Did you mean {section.Path}:{nearest}?");
            else Refuse(child, "is not a setting.");
        }

        found.Origin = (section, _keys);   // Last, to replace that of an inner section.
    }

    // Suggests a name for a key that imitates HOCON: users write healing.replace-empty from the settings
    // reference as Healing:ReplaceEmpty.
    private string? NameOfHoconKey(IConfigurationSection unknown)
    {
        var written = unknown.GetChildren().Select(child => $"{unknown.Key}.{child.Key}").Append(unknown.Key);
        return _keys.Find(known => written.Any(key => Spelling.IsSame(key, known.Key))).Name;
    }

    private SettingsSection Rows<TSettings>(IEnumerable<Setting<TSettings>> rows)
    {
        foreach (var row in rows) Value(row.Property, row.Key);
        return this;
    }

    private SettingsSection Section(string name, Action<IConfigurationSection> read) => Add(name, section =>
    {
        if (SingleText(section) is not null)
            Refuse(
                section,
                $"is a single value. Expected a section or a list: keys that start with {section.Path}:");
        read(section);
    });

    private SettingsSection Add(string name, Action<IConfigurationSection> read)
    {
        _readers.TryAdd(name, read);
        return this;
    }

    private void Refuse(IConfigurationSection section, string mistake) =>
        found.Mistakes.Add($"{section.Path} {mistake}");

    private SettingsSection OfTls() => TakeOver("Tls", "tls", TlsSettings.Keys)
        .Value("Secret", SettingKeys.Secret).Value("SecretFile", SettingKeys.SecretFile);

    // Copies a whole subsection to HOCON. The code that reads that HOCON section validates the keys.
    private SettingsSection TakeOver(string name, string key, IEnumerable<string> innerKeys)
    {
        foreach (var inner in innerKeys)
            Naming(
                $"{name}:{CultureInfo.InvariantCulture.TextInfo.ToTitleCase(inner).Replace("-", "")}",
                $"{key}.{inner}");
        return Section(name, section => found.Values.AddRange(section.GetChildren()
            .Select(child => new NamedValue($"{key}.{KeyOf(child)}", child.Path, Hocon(child)))));
    }

    private void ReadSeeds(IConfigurationSection seeds) => found.Values.Add(NamedValue.Texts(
        "client.seeds", nameof(RaftClientSettings.Seeds),
        SingleText(seeds) is { } text ? [.. ServerList.Split([text])] : Items(seeds)));

    private void ReadMembers(IConfigurationSection members)
    {
        var addresses = members.GetChildren().ToDictionary(one => one.Key, one => one.Value ?? "");
        found.Values.Add(NamedValue.Members(addresses));

        // The configuration ignores the case of keys and picks any spelling, but n2 and N2 are two servers.
        var first = ProviderOrder.Of(root, members)?.FirstSpellings(members.Path) ?? [];
        foreach (var id in first.Except(addresses.Keys))
            found.Mistakes.Add(
                $"{members.Path}:{id} is spelt in another case elsewhere, perhaps in an environment "
                + "variable, which would rename the server. Spell the id the same everywhere.");
    }

    private static string[] Items(IConfigurationSection list) =>
        [.. list.GetChildren().Select(item => item.Value ?? "")];

    // The key's single value; null if that is empty, or if the key's list items take priority.
    private string? SingleText(IConfigurationSection key) =>
        Stronger(key, key.Value is "" ? null : key.Value);

    // .NET's configuration keeps both a key's single value and its list items, so choose the one from the
    // higher-priority source. Returns null if the items win.
    private string? Stronger(IConfigurationSection key, string? text)
    {
        if (!key.GetChildren().Any()) return text;

        if (text is not null)
        {
            if (ProviderOrder.Of(root, key) is not { } order)
                Refuse(
                    key,
                    $"is both a text and a list ({key.Path}:0 and so on), and a section alone does not tell "
                    + "which source is stronger. Write it in the same form in all sources, or pass the whole "
                    + "configuration and the section's name in place of the section.");
            else if (!order.IsListStronger(key.Path)) return text;
        }

        found.Lists.Add(key);
        return null;
    }

    private HoconValue Hocon(IConfigurationSection section, Func<string, string>? respell = null)
    {
        if (Stronger(section, section.Value) is { } text)
            return HoconTree.FromText(respell?.Invoke(text) ?? text);

        var children = section.GetChildren().ToArray();
        return children.All(IsIndex)
            ? HoconTree.FromItems(children.Select(child => Hocon(child)))
            : HoconTree.FromPaths(children.Select(child => (KeyOf(child), Hocon(child))));
    }

    private static bool IsIndex(IConfigurationSection item) =>
        int.TryParse(item.Key, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    // Appends the seconds, so that 00:05 is five minutes, as in .NET. Elsewhere it could mean five seconds.
    private static string WithSeconds(string text) =>
        text.Count(c => c == ':') == 1 && Units.TryDuration($"{text}:00", out _) ? $"{text}:00" : text;

    // CheckHost and CHECKHOST both become check-host.
    private static string KeyOf(IConfigurationSection section) =>
        TlsSettings.Keys.Concat(KeysOfEtcd).FirstOrDefault(key => Spelling.IsSame(key, section.Key))
        ?? WithDashes(section.Key);

    private static string WithDashes(string name) => string.Concat(name.Select((letter, at) =>
        at > 0 && char.IsAsciiLetterUpper(letter) && char.IsAsciiLetterLower(name[at - 1])
            ? $"-{char.ToLowerInvariant(letter)}"
            : $"{char.ToLowerInvariant(letter)}"));
}
