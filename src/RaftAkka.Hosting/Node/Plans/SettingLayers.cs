using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>Reads a settings record from several sources, the first of which takes precedence.</summary>
/// <param name="values">Values from code and from the application's configuration.</param>
/// <param name="file">The content of a HOCON file; an empty configuration if there is none.</param>
/// <param name="server">The HOCON of the server that is hosted with a client; null if there is none.</param>
/// <param name="application">The application's HOCON; null if it does not apply.</param>
/// <param name="mistakes">Gets the mistakes.</param>
internal sealed class SettingLayers(
    SettingValues values, Config file, Config? server, Config? application, List<string> mistakes)
{
    private readonly Config _hocon = Merge(file, server, application);

    // An application may have added ReferenceConfig to its configuration, and the values there are no choices
    // of the application.
    private readonly Config? _defaults = application is { IsEmpty: false } ? ReferenceConfig.Default : null;

    /// <summary>The HOCON of all layers, with Akka's settings in the file.</summary>
    public Config Config => field ??= _hocon.IsEmpty ? values.Config : values.Config.WithFallback(_hocon);

    /// <summary>Reads a record. Each mistake has the name of the setting in its source.</summary>
    /// <param name="table">The record's settings.</param>
    /// <param name="usual">The record with the values for settings without a source.</param>
    /// <param name="tune">Changes the record in code; null for no changes.</param>
    public TSettings Read<TSettings>(SettingTable<TSettings> table, TSettings usual, Func<TSettings, TSettings>? tune)
    {
        var keys = table.Settings.ToDictionary(setting => setting.Property, setting => setting.Key);
        var properties = table.Settings.ToDictionary(setting => setting.Key, setting => setting.Property);
        var reader = new SettingReader(Config, key =>
            values.NameOf(key) ?? (IsInFile(key) ? InHocon(key) : properties.GetValueOrDefault(key, InHocon(key))));

        // A setting without a source keeps its default. If it needs a value, the rules of the table say so.
        var settings = table.Read(reader, usual, property => values.NameOf(keys[property]) is null && !IsInFile(keys[property]));
        if (tune is not null) settings = tune(settings);
        mistakes.AddRange([.. reader.Mistakes, .. table.Mistakes(settings, reader)]);
        return settings;
    }

    /// <summary>Whether a setting's value comes from the file.</summary>
    public bool IsFromFile(string key) => values.NameOf(key) is null && IsInFile(key);

    private static Config Merge(params Config?[] layers) => layers.Aggregate(
        Config.Empty, (upper, lower) => lower is { IsEmpty: false } ? upper.WithFallback(lower) : upper);

    private static string InHocon(string key) => $"{SettingKeys.Root}.{key}";

    private bool IsInFile(string key) => !_hocon.IsEmpty && _hocon.GetValue(InHocon(key)) is { } value
        && value.ToString() != _defaults?.GetValue(InHocon(key))?.ToString();
}
