using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using RaftAkka.Compatibility;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A temporary copy of what a release wrote: see <see cref="FixtureWriter"/>.</summary>
internal sealed class Fixture : IDisposable
{
    private static readonly string Data = Path.Combine(AppContext.BaseDirectory, "released-data");

    public Fixture(string release, string name)
    {
        var path = Path.Combine(Data, release, name);
        using (var archive = new BrotliStream(File.OpenRead($"{path}.tar.br"), CompressionMode.Decompress))
            TarFile.ExtractToDirectory(archive, Root, overwriteFiles: false);

        Told = JsonSerializer.Deserialize<ClientView>(File.ReadAllText($"{path}.json"))!;
        Servers =
        [
            .. NamesOf(Directory.GetDirectories(Root))
                .Except([FixtureWriter.TargetName, FixtureWriter.ViewsName]),
        ];

        // A scenario that only an earlier release has is one of the store.
        Scenario = Release.Scenarios.SingleOrDefault(scenario => scenario.Name == name)
            ?? Scenario.OfEveryRelease[0];
    }

    public static IEnumerable<string> Releases => NamesOf(Directory.GetDirectories(Data));

    public string Root { get; } = Directory.CreateTempSubdirectory("raftakka-released-").FullName;

    public string Backup => Path.Combine(Root, FixtureWriter.BackupName);

    public string Export => Path.Combine(Root, FixtureWriter.ExportName);

    public string Target => Path.Combine(Root, FixtureWriter.TargetName);

    public string Views => Path.Combine(Root, FixtureWriter.ViewsName);

    public string[] Servers { get; }

    /// <summary>What the release's own client read at the end.</summary>
    public ClientView Told { get; }

    /// <summary>Has the fixture's state machine, and reads its state.</summary>
    public Scenario Scenario { get; }

    public static IEnumerable<string> Of(string release) =>
        NamesOf(Directory.GetFiles(Path.Combine(Data, release), "*.json"));

    public void Dispose() => Directory.Delete(Root, recursive: true);

    private static IEnumerable<string> NamesOf(string[] paths) =>
        paths.Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);
}
