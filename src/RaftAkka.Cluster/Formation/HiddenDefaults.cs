using Akka.Configuration;
using RaftAkka.Coordination;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Finds settings for which one of Akka's reference files overrides our defaults, which turns the journal or
/// a lease off. A value that the application has set is not reported.
/// </summary>
/// <remarks>
/// The error advises setting the single value. Reordering the files would also change where sharding looks
/// for its remembered entities.
/// </remarks>
internal static class HiddenDefaults
{
    public static IEnumerable<string> OfJournal(Config config) => Find(config, [
        ("akka.persistence.journal.plugin", RaftPersistence.JournalPluginId,
            "events stay in memory, and are lost at a restart"),
        ("akka.persistence.snapshot-store.plugin", RaftPersistence.SnapshotPluginId,
            "snapshots go to local files, which RaftAkka neither replicates nor reads. A change does not "
            + "carry them over, so keep the current value if your actors have deleted events"),
    ]);

    public static IEnumerable<string> OfLeases(Config config) => Find(config, [
        ("akka.cluster.singleton.use-lease", RaftLease.ConfigPath,
            "singletons and shard coordinators have no lease"),
        ("akka.cluster.sharding.use-lease", RaftLease.ConfigPath, "shards have no lease"),
        ("akka.cluster.sharded-daemon-process.sharding.use-lease", RaftLease.ConfigPath,
            "sharded daemons have no lease"),
    ]);

    private static IEnumerable<string> Find(
        Config config, (string Path, string Ours, string Effect)[] settings) =>
        from setting in settings
        where AkkaDefaults.Provide(config, setting.Path)
        select $"{setting.Path} is \"{config.GetString(setting.Path)}\", because Akka's default file hides "
            + $"RaftAkka's. So by default, {setting.Effect}. Set {setting.Path} = \"{setting.Ours}\" in your "
            + "own HOCON, ahead of Akka's file. To keep the current value, set that there.";
}
