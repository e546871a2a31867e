using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftAkka.Compatibility;
using RaftAkka.Hosting.Tests.ReleasedData.Entities;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>A temporary copy of what a release wrote: see <see cref="FixtureWriter"/>.</summary>
internal sealed partial class Fixture(string root, ClientView told, Scenario scenario) : IDisposable
{
    private static readonly string Data = Path.Combine(AppContext.BaseDirectory, "released-data");

    public Fixture(string release, string name)
        : this(Extract(release, name), ReadTold(release, name), ScenarioOf(name))
    {
    }

    public static IEnumerable<string> Releases => NamesOf(Directory.GetDirectories(Data));

    public string Root { get; } = root;

    public string Backup => Path.Combine(Root, FixtureWriter.BackupName);

    public string Export => Path.Combine(Root, FixtureWriter.ExportName);

    public string Target => Path.Combine(Root, FixtureWriter.TargetName);

    public string Views => Path.Combine(Root, FixtureWriter.ViewsName);

    public string[] Servers { get; } =
    [
        .. NamesOf(Directory.GetDirectories(root))
            .Except([FixtureWriter.TargetName, FixtureWriter.ViewsName]),
    ];

    /// <summary>What the release's own client read at the end.</summary>
    public ClientView Told { get; } = told;

    /// <summary>Has the fixture's state machine, and reads its state.</summary>
    public Scenario Scenario { get; } = scenario;

    public static IEnumerable<string> Of(string release) =>
        NamesOf(Directory.GetFiles(Path.Combine(Data, release), "*.json"));

    public static string NewRoot() => Directory.CreateTempSubdirectory("raftakka-released-").FullName;

    public Fixture Copy()
    {
        var copy = NewRoot();
        FixtureWriter.Copy(Root, copy);
        return new Fixture(copy, Told, Scenario);
    }

    /// <summary>Starts servers on the folders of those names, at new addresses.</summary>
    public LoopbackCluster Start(string clusterName, params string[] servers)
    {
        var cluster = new LoopbackCluster(Root, Scenario.Machine, clusterName)
        {
            Tune = settings => settings with { PrefersMembersAddresses = true },
        };
        cluster.Start(servers);
        return cluster;
    }

    public void AssertTold(ClientView view, params string[] except) => Assert.All(
        Told.ExceptBy(except, section => section.Key),
        section => Assert.Equal(section.Value, view[section.Key]));

    /// <summary>Starts a restored or recovered server, and compares its answers with the release's.</summary>
    public async Task AssertSurvivedLossAsync(string clusterName, string server)
    {
        await using var cluster = Start(clusterName, server);

        // The store skips revisions, because clients may have seen later ones than the backup has.
        // A projection's offset moves behind the gap, and its failures end with its workers' claims.
        AssertTold(
            await Scenario.Read(cluster), "members", "revision", "history", "projections", ShopView.Failures);
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);

    private static string Extract(string release, string name)
    {
        var folder = NewRoot();
        using var archive = new BrotliStream(
            File.OpenRead(Path.Combine(Data, release, $"{name}.tar.br")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, folder, overwriteFiles: false);
        return folder;
    }

    // Up to 0.8.0, the status of a projection also counted the events that it had missed.
    private static ClientView ReadTold(string release, string name) => JsonSerializer.Deserialize<ClientView>(
        MissedEvents().Replace(File.ReadAllText(Path.Combine(Data, release, $"{name}.json")), ""))!;

    [GeneratedRegex(@"(?<= skipped), \d+ deleted")]
    private static partial Regex MissedEvents();

    // A scenario that only an earlier release has is one of the store.
    private static Scenario ScenarioOf(string name) =>
        Release.Scenarios.Concat(EntityScenarios.All).SingleOrDefault(one => one.Name == name)
        ?? Scenario.OfEveryRelease[0];

    private static IEnumerable<string> NamesOf(string[] paths) =>
        paths.Select(path => Path.GetFileNameWithoutExtension(path)).Order(StringComparer.Ordinal);
}
