using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>Clusters that back themselves up to a folder: a store, and a journal with a view.</summary>
internal static class TargetScenarios
{
    public static IReadOnlyList<Scenario> All { get; } =
    [
        new("target", StoreAsync),
        new("journal-views", JournalAsync)
        {
            Machine = () => new JournalMachine(),
            Read = Library.ReadAsync,
            Export = JournalApplication.ExportAsync,
        },
    ];

    // The full backup has the first round, and the pieces of the log have the second.
    private static async Task StoreAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await Scenario.WriteKeysAsync(cluster.Client, "a");
        await BeginBackupsAsync(cluster);
        await Scenario.WriteKeysAsync(cluster.Client, "b");
    }

    private static async Task JournalAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await Library.PlayAsync(cluster, "a");
        await BeginBackupsAsync(cluster);
        await Library.PlayAsync(cluster, "b");
    }

    private static async Task BeginBackupsAsync(LoopbackCluster cluster)
    {
        await Scenario.SnapshotAsync(cluster);
        cluster.Tune = settings => settings with
        {
            BackupTarget = cluster.DirectoryOf(FixtureWriter.TargetName),
            BackupLossMax = TimeSpan.FromSeconds(1),
        };
        await Scenario.RestartAsync(cluster);
        await FixtureWriter.WaitForObjectAsync(
            cluster, name => name.EndsWith(".verified", StringComparison.Ordinal));
    }
}
