using Akka.Actor;
using Akka.Event;
using RaftAkka.Backups;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>What the actors that write a server's backups share.</summary>
/// <param name="Settings">The server's settings.</param>
/// <param name="Target">The target. Its calls block.</param>
/// <param name="Health">Gets the results.</param>
/// <param name="Server">The server's actor.</param>
/// <param name="Log">The logger.</param>
/// <param name="Stopping">Ends the target's calls when the node stops.</param>
internal sealed record ArchivingContext(
    RaftNodeSettings Settings, IBackupTarget Target, BackupHealth Health, IActorRef Server,
    ILoggingAdapter Log, CancellationToken Stopping)
{
    /// <summary>The <see cref="BackupWatch"/>.</summary>
    public IActorRef Watch { get; init; } = ActorRefs.Nobody;

    /// <summary>
    /// A history in which this start's restore saw no new writes while it watched; null if there is none.
    /// </summary>
    public BackupHistory? Silent { get; init; }

    /// <inheritdoc cref="BackupFolderNote"/>
    public BackupFolderNote? Folder { get; init; }

    /// <summary>
    /// Whether a backup folder on the same file system as the data is reported as a failure.
    /// </summary>
    public bool NeedsOtherDisk { get; init; }

    /// <summary>
    /// The time between two uploads of log pieces: half of the permitted data loss. The other half is left
    /// for the upload itself.
    /// </summary>
    public TimeSpan PieceInterval => Settings.BackupLossMax / 2;

    /// <summary>
    /// Runs a step of a job, and catches its exceptions: no failure of a target or of its library may stop a
    /// server.
    /// </summary>
    /// <returns>Whether the step succeeded.</returns>
    public bool Attempt(BackupJob job, Action step)
    {
        Watch.Tell(new StepBegun(job));
        try
        {
            step();
            return true;
        }
        catch (Exception e) when (e is not InvariantBrokenException)
        {
            if (!Stopping.IsCancellationRequested) Fail(job, e.Message);
            return false;
        }
        finally
        {
            Watch.Tell(new StepEnded(job));
        }
    }

    /// <summary>Reports a failure. Only the first one after a success is logged.</summary>
    public void Fail(BackupJob job, string facts)
    {
        var isNews = Health.FailureOf(job) is null;
        Health.OnFailed(job, facts);
        if (isNews)
            Log.Warning(LogId.BackupsFailing, "raft {0}: {1}", Settings.Server, Health.FailureOf(job));
    }

    public void Succeed(BackupJob job)
    {
        if (Health.FailureOf(job) is not null)
            Log.Info(
                LogId.BackupsWorking, "raft {0}: {1} works again", Settings.Server, BackupHealth.NameOf(job));
        Health.Forget(job);
    }
}
