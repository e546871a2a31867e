using System.Globalization;
using System.Text.Json;
using Akka.Configuration;
using Microsoft.Extensions.Configuration;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>
/// What a user has written, in the form <c>source: text | source: text</c>. The sources are:
/// <list type="bullet">
/// <item><c>code</c>: properties of the options, as <c>Name=value; Name=value</c>.</item>
/// <item><c>config</c>: one provider of .NET's configuration, likewise. A later one is stronger.</item>
/// <item><c>json</c>, <c>environment</c>, <c>arguments</c>: .NET's providers, the weakest first.</item>
/// <item><c>variables</c>: variables that begin with the section's name, as <c>_Name=value</c>.</item>
/// <item><c>hocon</c>: the HOCON section of the way of hosting.</item>
/// <item><c>journal</c>: the journal's own HOCON section.</item>
/// <item><c>prepended</c> and <c>appended</c>: like <c>hocon</c>, but added after the call.</item>
/// <item><c>file</c>: the section <c>raft</c> of a file. <c>root</c> is the rest of that file.</item>
/// <item><c>flags</c>: the flags of the tool, as <c>name=value</c>. <c>set</c> has those of --set.</item>
/// </list>
/// </summary>
internal sealed class PlanInputs(string text, string folder)
{
    private readonly ILookup<string, string> _parts = text.Replace("TMP", folder.Replace('\\', '/'))
        .Split(" | ", StringSplitOptions.RemoveEmptyEntries).Select(part => part.Split(": ", 2))
        .ToLookup(part => part[0], part => part[1]);

    public IEnumerable<string> Sources => _parts.Select(source => source.Key);

    public bool Has(string source) => _parts.Contains(source);

    public IEnumerable<(string Name, string Value)> Pairs(string source) => _parts[source].SelectMany(Split);

    /// <summary>Writes the file, and returns its path; null if there need be none.</summary>
    public string? WriteFile(bool isRequired = false)
    {
        if (!isRequired && !Has("file") && !Has("root")) return null;

        var path = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "etc")).FullName, "node.conf");
        File.WriteAllLines(path, _parts["file"].Select(part => $"raft {{ {part} }}").Concat(_parts["root"]));
        return path;
    }

    public Config Hocon(string source, string section) => _parts[source].Aggregate(
        Config.Empty,
        (weaker, part) => ConfigurationFactory.ParseString($"{section} {{ {part} }}").WithFallback(weaker));

    public IConfigurationRoot Configuration(string section)
    {
        var builder = new ConfigurationBuilder();
        foreach (var provider in _parts["config"])
            builder.AddInMemoryCollection(Split(provider).Select(
                pair => KeyValuePair.Create($"{section}:{pair.Name}", (string?)pair.Value)));
        var json = JsonSerializer.SerializeToUtf8Bytes(
            Pairs("json").ToDictionary(pair => $"{section}:{pair.Name}", pair => pair.Value));
        var prefix = $"T{Guid.NewGuid():N}_";
        var variables = Pairs("environment")
            .ToDictionary(pair => $"{prefix}{section}:{pair.Name}".Replace(":", "__"), pair => pair.Value);
        foreach (var (rest, value) in Pairs("variables")) variables[$"{prefix}{section}{rest}"] = value;
        foreach (var (name, value) in variables) Environment.SetEnvironmentVariable(name, value);
        var root = builder.AddJsonStream(new MemoryStream(json)).AddEnvironmentVariables(prefix)
            .AddCommandLine([.. Pairs("arguments").Select(pair => $"--{section}:{pair.Name}={pair.Value}")])
            .Build();
        foreach (var name in variables.Keys) Environment.SetEnvironmentVariable(name, null);
        return root;
    }

    /// <summary>Sets the options that the inputs have in code, and names the file.</summary>
    public TOptions Configure<TOptions>(TOptions options)
    {
        if (WriteFile() is { } file) typeof(TOptions).GetProperty("ConfigFile")!.SetValue(options, file);
        foreach (var (name, value) in Pairs("code"))
        {
            var property = typeof(TOptions).GetProperty(name.Split(':')[0])!;
            switch (property.GetValue(options))
            {
                case IDictionary<string, string> members:
                    members[name.Split(':')[1]] = value;
                    break;
                case IList<string> list:
                    list.Add(value);
                    break;
                case TimeSpan:
                    property.SetValue(options, TimeSpan.Parse(value, CultureInfo.InvariantCulture));
                    break;
                default:
                    var isText = property.PropertyType == typeof(string);
                    property.SetValue(options, isText ? value : bool.Parse(value));
                    break;
            }
        }

        return options;
    }

    private static IEnumerable<(string Name, string Value)> Split(string part) =>
        part.Split("; ").Select(pair => pair.Split('=', 2)).Select(pair => (pair[0], pair[1]));
}
