using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// The values of settings that do not come from a HOCON file, by the keys of <c>reference.conf</c>, each with its name in
/// messages. A later value replaces an earlier one.
/// </summary>
internal sealed class SettingValues
{
    private readonly Dictionary<string, (string Name, HoconValue Hocon)> _values = new(StringComparer.Ordinal);

    /// <summary>The values as HOCON, below <c>raft</c>.</summary>
    public Config Config => HoconTree.FromPaths(_values.Select(value => (value.Key, value.Value.Hocon)))
        .AtKey(SettingKeys.Root);

    /// <summary>The name of a setting's value in messages; null if the value comes from elsewhere.</summary>
    public string? NameOf(string key) => _values.TryGetValue(key, out var value) ? value.Name : null;

    public void Add(string key, string name, string text) => AddHocon(key, name, HoconTree.FromText(text));

    public void AddIfSet(string key, string name, string? text)
    {
        if (!string.IsNullOrEmpty(text)) Add(key, name, text);
    }

    public void AddIfSet(string key, string name, ICollection<string> texts)
    {
        if (texts.Count > 0) AddHocon(key, name, HoconTree.FromItems(texts.Select(text => HoconTree.FromText(text))));
    }

    public void AddIfSet(string key, string name, IDictionary<string, string> members)
    {
        var items = members.Select(member => HoconTree.FromPaths(
            [("id", HoconTree.FromText(member.Key)), ("address", HoconTree.FromText(member.Value))]));
        if (members.Count > 0) AddHocon(key, name, HoconTree.FromItems(items));
    }

    public void AddHocon(string key, string name, HoconValue hocon) => _values[key] = (name, hocon);

    public SettingValues Copy()
    {
        var copy = new SettingValues();
        foreach (var (key, value) in _values) copy._values.Add(key, value);
        return copy;
    }
}
