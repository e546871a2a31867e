using System.Collections;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace RaftAkka.Hosting.Plans;

/// <summary>The sources that .NET's hosts read by default, the weakest first.</summary>
internal enum DefaultSource
{
    /// <summary>A source that the application has added, at a place that is unknown here.</summary>
    None,
    AppSettings,
    AppSettingsOfEnvironment,
    Variables,
    Arguments,
}

/// <summary>Finds the source of a value for a reader that has only a section.</summary>
/// <param name="folder">The folder of <c>appsettings.json</c>.</param>
internal sealed class DefaultSources(string folder)
{
    private static readonly JsonDocumentOptions AsConfiguration =
        new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <summary>The strongest default source that has a key with its present value.</summary>
    public DefaultSource Of(IConfigurationSection key)
    {
        var setting = $"{key.Path}={key.Value}";
        return Has(Arguments()) ? DefaultSource.Arguments
            : Has(Variables()) ? DefaultSource.Variables
            : Has(InFile($"appsettings.{EnvironmentName()}.json")) ? DefaultSource.AppSettingsOfEnvironment
            : Has(InFile("appsettings.json")) ? DefaultSource.AppSettings
            : DefaultSource.None;

        // An argument begins with dashes, and a variable may have a prefix.
        bool Has(IEnumerable<string> settings) =>
            settings.Any(one => one.EndsWith(setting, StringComparison.OrdinalIgnoreCase));
    }

    private static IEnumerable<string> Arguments()
    {
        var arguments = Environment.GetCommandLineArgs();
        return arguments.Concat(arguments.Zip(arguments.Skip(1), (name, value) => $"{name}={value}"));
    }

    private static IEnumerable<string> Variables() => Environment.GetEnvironmentVariables()
        .Cast<DictionaryEntry>()
        .Select(one => $"{$"{one.Key}".Replace("__", ":", StringComparison.Ordinal)}={one.Value}");

    private static string EnvironmentName()
    {
        const string Flag = "--environment=";
        var flag = Arguments().LastOrDefault(one => one.StartsWith(Flag, StringComparison.Ordinal));
        return flag?[Flag.Length..]
            ?? Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT")
            ?? "Production";
    }

    private static IEnumerable<string> SettingsIn(JsonElement value, string path) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject()
            .SelectMany(member => SettingsIn(member.Value, $"{path}:{member.Name}")),
        JsonValueKind.Array => value.EnumerateArray()
            .SelectMany((item, index) => SettingsIn(item, $"{path}:{index}")),
        _ => [$"{path}={value}"],
    };

    private List<string> InFile(string name)
    {
        try
        {
            var text = File.ReadAllText(Path.Combine(folder, name));
            using var file = JsonDocument.Parse(text, AsConfiguration);
            return [.. SettingsIn(file.RootElement, "")];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            // Then the host has not read it either.
            return [];
        }
    }
}
