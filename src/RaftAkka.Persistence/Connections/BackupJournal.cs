using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Persistence.Connections;

/// <summary>Restores a journal's backup into a temporary folder, and runs a server there.</summary>
internal static class BackupJournal
{
    /// <param name="backup">A backup file or a backup target. It is only read.</param>
    /// <param name="use">
    /// Is called with a client of the restored copy, which runs in its own actor system without a port.
    /// </param>
    /// <param name="token">Ends the restore.</param>
    public static async Task UseAsync(string backup, Func<JournalClient, Task> use, CancellationToken token)
    {
        var scratch = Directory.CreateTempSubdirectory("raftakka-backup-");
        try
        {
            var copy = Path.Combine(scratch.FullName, "copy");
            await Task.Run(() => Restore(backup, copy, token), token).ConfigureAwait(false);
            var system = ActorSystem.Create(
                "backup", BootstrapSetup.Create().WithConfig(SettingsOf(copy)).And(new OfflineToolSetup()));
            try
            {
                var connection = JournalConnection.Of(system, JournalDefaults.Journal);
                connection.StartAndWait();
                await use(connection.Client).ConfigureAwait(false);
            }
            finally
            {
                await system.Terminate().ConfigureAwait(false);
            }
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    // Restores under a new cluster id, so that the single server forms its own cluster.
    private static void Restore(string backup, string directory, CancellationToken token)
    {
        var (cluster, server) = (new ClusterId($"{Guid.NewGuid():N}"), new ServerId(GroupPlan.EmbeddedId));
        var unchanged = RestoreChoices.Unchanged;
        if (File.Exists(backup))
        {
            Restoration.Run(backup, directory, cluster, server, choices: unchanged);
            return;
        }

        if (!BackupTargets.IsAddress(backup) && !Directory.Exists(backup))
            throw new FileNotFoundException(
                $"There is no file or folder {Path.GetFullPath(backup)}. Name a backup file, or a backup "
                + "target as the servers' settings have it.", backup);

        using var target = BackupTargets.At(backup);
        var groups = DirectoryRestore.CataloguesOf(target, only: null, token)
            .Select(one => one.Group).ToList();
        if (groups.FindAll(group => group.Value != JournalDirectory.StoreFolder) is not [var journal])
            throw new InvalidOperationException(
                $"{target.Location} has backups of the groups {string.Join(" and ", groups)}, and not of "
                + "exactly one journal. Name a backup file of the journal instead.");

        new DirectoryRestore(target) { Group = journal, Cluster = cluster, Choices = unchanged }
            .Run(directory, server, token);
    }

    private static Config SettingsOf(string directory)
    {
        const string section = JournalDefaults.Journal;
        var identity = new JournalDirectory(directory).Identity!;
        return HoconTree.FromPaths(
            [
                ($"{section}.data-directory", HoconTree.FromText(directory)),
                ($"{section}.cluster-id", HoconTree.FromText($"{identity.Cluster}")),
                ($"{section}.group", HoconTree.FromText($"{identity.Group}")),
            ]).ToConfig()
            .WithFallback("akka { loglevel = OFF, stdout-loglevel = OFF }")
            .WithFallback(JournalDefaults.Plugins);
    }
}
