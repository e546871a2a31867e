using RaftAkka.Compatibility;

namespace RaftAkka.Hosting.Tests.ReleasedData;

/// <summary>
/// Opens fixtures by a name such as "aed9852/log". This build writes those of <see cref="ThisBuild"/>, once.
/// </summary>
public sealed class FormatSamples : IDisposable
{
    public const string ThisBuild = "this-build";

    private readonly Dictionary<string, Fixture> _written = [];

    /// <summary>Between them, these have the latest version of every format that servers write.</summary>
    public static IReadOnlyList<string> OfThisBuild { get; } =
    [
        $"{ThisBuild}/target", $"{ThisBuild}/journal-views", $"{ThisBuild}/typed-fields",
        $"{ThisBuild}/journal-typed", $"{ThisBuild}/journal-decisions", $"{ThisBuild}/journal-headers",
        $"{ThisBuild}/journal-catalog",
    ];

    public static IEnumerable<string> All =>
        StoredFormat.All.SelectMany(format => format.Samples).OfType<string>().Concat(OfThisBuild).Distinct();

    public void Dispose()
    {
        foreach (var fixture in _written.Values) fixture.Dispose();
    }

    /// <returns>A copy, which the caller may change, and disposes.</returns>
    internal async Task<Fixture> OpenAsync(string sample)
    {
        var (release, name) = (Path.GetDirectoryName(sample)!, Path.GetFileName(sample));
        if (release != ThisBuild) return new Fixture(release, name);

        if (!_written.TryGetValue(name, out var written))
            _written[name] = written = await WriteAsync(Release.Scenarios.Single(one => one.Name == name));
        return written.Copy();
    }

    private static async Task<Fixture> WriteAsync(Scenario scenario)
    {
        var root = Fixture.NewRoot();
        ClientView told;
        await using (var cluster = new LoopbackCluster(root, scenario.Machine))
        {
            await scenario.Play(cluster);
            told = await scenario.Read(cluster);
            await told.AddMembersAsync(cluster.Client);
            if (scenario.Export is { } export)
                await export(cluster, Path.Combine(root, FixtureWriter.ExportName));

            var (leader, last) = await cluster.SettleAsync();
            await FixtureWriter.WaitForPieceAsync(cluster, last.Value);
            await cluster.Client.BackupAsync(
                cluster.AddressOf(leader.Value), Path.Combine(root, FixtureWriter.BackupName));
        }

        return new Fixture(root, told, scenario);
    }
}

/// <summary>The tests that share one <see cref="FormatSamples"/>.</summary>
[CollectionDefinition(nameof(SharedSamples))]
public sealed class SharedSamples : ICollectionFixture<FormatSamples>;
