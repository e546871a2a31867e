using System.Runtime.CompilerServices;

namespace RaftAkka.Hosting.Plans;

/// <summary>
/// Describes the properties of an options class, one row each. A row maps its property to a HOCON key. If the
/// row has a setter, .NET's configuration fills the property, so that application code can read and change
/// it.
/// </summary>
/// <remarks>A setting needs no property: each section accepts all settings of <c>SettingTables</c>.</remarks>
internal sealed class OptionTable<TOptions>
{
    private readonly List<Func<TOptions, NamedValue?>> _values = [];
    private readonly List<Action<TOptions, SettingsSection>> _bindings = [];

    /// <summary>The values of the properties that are set.</summary>
    public IEnumerable<NamedValue?> ValuesOf(TOptions options) => _values.Select(value => value(options));

    /// <summary>Lets a section fill the properties when it is read.</summary>
    public SettingsSection Bind(TOptions options, SettingsSection section)
    {
        foreach (var bind in _bindings) bind(options, section);
        return section;
    }

    /// <summary>Adds a string property, which counts as unset while it is empty.</summary>
    /// <param name="key">The key in HOCON; null if only the hosting API reads the property.</param>
    /// <param name="get">Returns the property: <c>o => o.Property</c>.</param>
    /// <param name="set">Sets the property; null if the configuration leaves it alone.</param>
    /// <param name="ifEmpty">The error's advice if the configured value is empty; null if that is
    /// valid.</param>
    /// <param name="property">The compiler sets this parameter.</param>
    public OptionTable<TOptions> Text(
        string? key, Func<TOptions, string?> get, Action<TOptions, string>? set = null,
        string? ifEmpty = null, [CallerArgumentExpression(nameof(get))] string property = "")
    {
        var name = NameIn(property);
        if (key is not null) _values.Add(options => NamedValue.Text(key, name, get(options)));
        if (set is not null)
            _bindings.Add((options, section) =>
                section.Naming(name, key).Text(name, text => set(options, text), ifEmpty));
        return this;
    }

    /// <summary>
    /// Adds a boolean property, which counts as unset while it is null. The parameters are as for
    /// <c>Text</c>.
    /// </summary>
    public OptionTable<TOptions> Switch(
        string? key, Func<TOptions, bool?> get, Action<TOptions, bool>? set = null,
        [CallerArgumentExpression(nameof(get))] string property = "")
    {
        var name = NameIn(property);
        if (key is not null)
            _values.Add(options => get(options) is { } isOn
                ? NamedValue.Text(key, name, isOn ? "on" : "off")
                : null);
        if (set is not null)
            _bindings.Add((options, section) =>
                section.Naming(name, key).Switch(name, isOn => set(options, isOn)));
        return this;
    }

    /// <summary>Adds a list, which is not set while it is empty.</summary>
    /// <param name="key">The key in HOCON.</param>
    /// <param name="get">Returns the property: <c>o => o.Property</c>.</param>
    /// <param name="ifEmpty">
    /// The error's advice if the configured list is empty; null if the configuration never sets the property.
    /// </param>
    /// <param name="property">The compiler sets this parameter.</param>
    public OptionTable<TOptions> List(
        string key, Func<TOptions, IList<string>> get, string? ifEmpty = null,
        [CallerArgumentExpression(nameof(get))] string property = "")
    {
        var name = NameIn(property);
        _values.Add(options => NamedValue.Texts(key, name, get(options)));
        if (ifEmpty is not null)
            _bindings.Add((options, section) =>
                section.Naming(name, key).Addresses(name, get(options).Add, ifEmpty));
        return this;
    }

    /// <summary>Adds a property whose value needs a function of its own.</summary>
    public OptionTable<TOptions> Value(Func<TOptions, NamedValue?> value)
    {
        _values.Add(value);
        return this;
    }

    /// <summary>Adds a duration that only the hosting API reads.</summary>
    public OptionTable<TOptions> Duration(string name, Action<TOptions, TimeSpan> set)
    {
        _bindings.Add((options, section) => section.Duration(name, time => set(options, time)));
        return this;
    }

    private static string NameIn(string property) => property[(property.LastIndexOf('.') + 1)..];
}
