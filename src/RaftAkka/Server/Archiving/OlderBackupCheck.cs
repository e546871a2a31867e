using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Targets;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Reads an older full backup and the log up to the next one, to find damage before a restore does. It picks
/// the middle backup, so each backup is read once more, halfway through its retention.
/// </summary>
internal sealed class OlderBackupCheck(ArchivingContext context) : IDisposable
{
    private IEnumerator<long>? _steps;

    /// <returns>False if a check is running, or if there is no older backup.</returns>
    public bool TryBegin(BackupCatalogue catalogue)
    {
        var all = catalogue.RestorableRuns
            .SelectMany(run => run.FullBackups, (run, full) => (Run: run, Full: full)).ToList();
        if (_steps is not null || all.Count < 2) return false;

        var (run, full) = all[(all.Count - 1) / 2];
        var next = run.FullBackups.SkipWhile(other => other != full).Skip(1).FirstOrDefault();
        _steps = Read(new RestorePlan(full, run.PiecesAfter(full), (next?.Last ?? run.Last).Index))
            .GetEnumerator();
        return true;
    }

    /// <summary>Reads about 1 MiB, or one piece of the log.</summary>
    /// <returns>Whether another step follows.</returns>
    public bool Step()
    {
        try
        {
            if (_steps!.MoveNext()) return true;
        }
        catch (Exception e) when (e is not InvariantBrokenException)
        {
            if (e is not BackupTargetException { IsNotFound: true }
                && !context.Stopping.IsCancellationRequested)
                context.Log.Warning(
                    LogId.OlderBackupUnusable,
                    "raft {0}: an older backup in {1} {2}. {3} A restore to an earlier time may need it. Run "
                    + "'raftakka backups check' with --to for the times that matter, and check the target's "
                    + "storage.",
                    context.Settings.Server, context.Target.Location,
                    e is UnusableBackupException ? "is damaged" : "could not be read", e.Message);
        }

        Dispose();
        return false;
    }

    public void Dispose()
    {
        _steps?.Dispose();
        _steps = null;
    }

    private IEnumerable<long> Read(RestorePlan plan)
    {
        var damage = new UnusableBackupException($"The object {plan.Full} has a wrong checksum.");
        foreach (var length in new FullBackupFile(context, plan.Full).Read(onDamage: () => throw damage))
            yield return length;

        foreach (var name in plan.Pieces.Where(name => name.HasEntries && name.After < plan.End))
            yield return BackupLog.ReadPiece(context.Target, name, context.Stopping).Entries.RecordBytes;
    }
}
