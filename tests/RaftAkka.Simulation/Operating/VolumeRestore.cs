using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// Stands for <see cref="RestoreAtStart"/>, with a volume for its folders, and a delay for its threads.
/// </summary>
internal sealed class VolumeRestore(
    DataCenter center, Host host, RaftNodeSettings settings, IBackupTarget target) : IRestoreSource
{
    private readonly StartBackups _backups = new(settings, target, hasLog: _ => false);
    private Volume? _prepared;
    private Volume? _adopted;

    public TimeSpan MarkDelay { get; init; }

    public BackupHistory? Silent { get; private set; }

    public string? Progress => null;

    public bool HasStartedEmpty { get; private set; }

    public void OnEmptyStart() => HasStartedEmpty = true;

    public Task<TargetListing> ListAsync() => Later(_backups.List);

    public Task<PreparedRestore> PrepareAsync(BackupCatalogue catalogue, LogIdentity identity)
    {
        var staged = _prepared = new Volume(center);
        return Later(() => _backups.Restore(
            catalogue, identity, staged.Log.Mount(host), staged.Snapshots.Mount(host), default));
    }

    public void Adopt(BackupHistory? silent) => (_adopted, Silent) = (_prepared, silent);

    public void Discard() => _prepared = null;

    public void AwaitCleanUp()
    {
    }

    public Task MarkRestoredAsync(RestoreNote restore, IReadOnlyList<string> addresses) => Later(() =>
    {
        _backups.MarkRestored(restore, addresses);
        return true;
    }, MarkDelay);

    public IDisk OpenLog(Volume volume)
    {
        if (_adopted is { } staged && volume.Tool.Inspect() is { LogLast.Index.Value: 0, Snapshots: [] })
        {
            new DiskCopy(staged.Log).PutBack(volume.Log);
            new DiskCopy(staged.Snapshots).PutBack(volume.Snapshots);
        }

        _adopted = null;
        return volume.Log.Mount(host);
    }

    private Task<T> Later<T>(Func<T> work, TimeSpan slowness = default)
    {
        var done = new TaskCompletionSource<T>();
        var delay = slowness + center.Dice.Exponential(TimeSpan.FromMilliseconds(100));
        center.World.Loop.Agenda.Plan(center.Now + delay, host, () =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e)
                when (e is BackupTargetException or UnusableBackupException or HarmlessRefusalException)
            {
                done.SetException(e);
            }
        });
        return done.Task;
    }
}
