using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Configuration;

/// <summary>Reads a settings record from several sources, the first of which takes precedence.</summary>
/// <param name="values">Values from code and from the application's configuration.</param>
/// <param name="file">The content of a HOCON file; an empty configuration if there is none.</param>
/// <param name="defaults">Values that count as not set where the file repeats them; null for none.</param>
internal sealed class SettingLayers(SettingValues values, Config file, Config? defaults = null)
{
    private readonly Config _config = file.IsEmpty ? values.Config : values.Config.WithFallback(file);
    private readonly List<string> _mistakes = [];

    /// <summary>
    /// The layers above the application's HOCON, if there is any. An application may have added <see cref="ReferenceConfig"/> to its
    /// configuration, and the values there are no choices of the application.
    /// </summary>
    public static SettingLayers OverApplication(SettingValues values, Config file, Config? application) =>
        application is not { IsEmpty: false }
            ? new(values, file)
            : new(values, file.IsEmpty ? application : file.WithFallback(application), ReferenceConfig.Default);

    /// <summary>All mistakes so far, each with the name of the setting in its source.</summary>
    public IReadOnlyList<string> Mistakes => _mistakes;

    /// <summary>The HOCON of all layers, with Akka's settings in the file.</summary>
    public Config Config => _config;

    /// <summary>Reads a record.</summary>
    /// <param name="table">The record's settings.</param>
    /// <param name="usual">The record with the values for settings without a source.</param>
    /// <param name="tune">Changes the record in code; null for no changes.</param>
    public TSettings Read<TSettings>(SettingTable<TSettings> table, TSettings usual, Func<TSettings, TSettings>? tune)
    {
        var keys = table.Settings.ToDictionary(setting => setting.Property, setting => setting.Key);
        var properties = table.Settings.ToDictionary(setting => setting.Key, setting => setting.Property);
        var reader = new SettingReader(_config, key =>
            values.NameOf(key) ?? (IsInFile(key) ? InHocon(key) : properties.GetValueOrDefault(key, InHocon(key))));

        // A setting without a source keeps its default. If it needs a value, the rules of the table say so.
        var settings = table.Read(reader, usual, property => values.NameOf(keys[property]) is null && !IsInFile(keys[property]));
        if (tune is not null) settings = tune(settings);
        _mistakes.AddRange(reader.Mistakes);
        _mistakes.AddRange(table.Mistakes(settings, reader));
        return settings;
    }

    /// <summary>Whether a setting's value comes from the file.</summary>
    public bool IsFromFile(string key) => values.NameOf(key) is null && IsInFile(key);

    private static string InHocon(string key) => $"{SettingKeys.Root}.{key}";

    private bool IsInFile(string key) => !file.IsEmpty && file.GetValue(InHocon(key)) is { } value
        && value.ToString() != defaults?.GetValue(InHocon(key))?.ToString();
}
