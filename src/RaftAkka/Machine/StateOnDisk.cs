using System.Runtime.ExceptionServices;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Snapshots;

namespace RaftAkka.Machine;

/// <summary>Connects a disk-based state machine to its stored state, and remembers a disk failure.</summary>
/// <param name="machine">The state machine.</param>
/// <param name="ownDigest">The machine's own digest, which avoids a scan of the state.</param>
/// <param name="storage">The server's engine.</param>
/// <param name="mark">Records a journal's last offset.</param>
internal sealed class StateOnDisk(
    IDiskStateMachine machine, IStateDigest? ownDigest, StateStorage storage, Action<OffsetMarker> mark)
    : IStateDigest
{
    // How long a reader waits for the current batch. Most batches take less than a millisecond, but their
    // thread may be descheduled.
    private const int BatchWaitMs = 20;

    private volatile StorageException? _failure;
    private volatile bool _isOffered;
    private volatile bool _isBusy;
    private GuardedState? _state;
    private LogIndex _loaded;

    public IDiskStateMachine Machine => machine;

    /// <inheritdoc cref="StateStorage.InUse"/>
    public Lock InUse => storage.InUse;

    public bool IsOpen => _state is not null;

    public IWorkingCopy Copy =>
        storage.Copy ?? throw new OperationCanceledException("the server has stopped");

    /// <summary>Whether the state has no checkpoint yet, so that a start would import it again.</summary>
    public bool IsImported { get; private set; }

    /// <summary>
    /// The shared feature level that the working copy was last told. A different level may make it change its
    /// files.
    /// </summary>
    public byte? SharedLevel { get; private set; }

    public string? DigestFormat => ownDigest?.DigestFormat ?? $"sorted keys {StatePairs.Version}";

    /// <summary>Null if no state is open, or if its engine does not report a backlog.</summary>
    public StorageBacklog? Backlog => (storage.Copy as IBacklogged)?.Backlog;

    /// <inheritdoc cref="Backlog"/>
    public BacklogMeasured? MeasureBacklog()
    {
        lock (InUse)
            return storage.Copy is IBacklogged copy ? new(copy.MeasureBacklog(), Copy.WantsCheckpoint) : null;
    }

    /// <summary>Starts without a snapshot.</summary>
    public void OpenEmpty()
    {
        // The executor may get here after the actors have stopped.
        lock (InUse)
        {
            ObjectDisposedException.ThrowIf(storage.IsDisposed, storage);
            using var none = new NoPairs();
            Use(storage.Engine.Import(none), EntryId.Zero);
        }
    }

    /// <summary>Continues from a snapshot: opens its checkpoint, or imports its keys.</summary>
    /// <param name="head">The snapshot's head.</param>
    /// <param name="state">The machine's section of the snapshot.</param>
    /// <param name="deleteOlder">Starts to delete the earlier snapshots, to make room for an import.</param>
    public void Load(SnapshotHead head, Stream state, Action deleteOlder)
    {
        Withhold();
        (_loaded, IsImported) = (head.Last.Index, head.CheckpointBytes is null);
        if (!IsImported)
        {
            Use(storage.Engine.Open(head.Last.Index), head.Last);
            return;
        }

        using var pairs = new Stoppable(StatePairs.Read(state), storage);
        storage.Replace(null);
        deleteOlder();
        Use(storage.Engine.Import(pairs), head.Last);
    }

    public void OnCheckpoint(LogIndex index) => IsImported &= index < _loaded;

    /// <inheritdoc cref="ILevelledLayout.OnSharedLevel"/>
    public void OnSharedLevel(byte level)
    {
        try
        {
            (Copy as ILevelledLayout)?.OnSharedLevel(level);
            SharedLevel = level;
        }
        catch (StorageException e)
        {
            Remember(e);
            throw;
        }
    }

    public void EndBatch(EntryId last)
    {
        machine.EndBatch(last);
        _state?.CloseCursors();
        ThrowIfFailed();
        if (machine is IJournalEnd { LastOffset: { } offset }) mark(new(offset, last.Index));
        _isOffered = true;
    }

    /// <summary>Makes <see cref="TryOpenView"/> return null until the next batch has ended.</summary>
    public void Withhold() => _isOffered = false;

    /// <summary>See <see cref="ILocallyRead.OfferViews"/>.</summary>
    public IStateView? TryOpenView()
    {
        // While a checkpoint or a hung disk holds the lock, only the first readers wait. Later ones give up
        // at once.
        var hasEntered = InUse.TryEnter(_isBusy ? 0 : BatchWaitMs);
        _isBusy = !hasEntered;
        if (!hasEntered) return null;

        try
        {
            return _isOffered && _failure is null && storage.Copy is not null ? OpenView() : null;
        }
        finally
        {
            InUse.Exit();
        }
    }

    /// <summary>
    /// Rethrows a disk failure, even if the machine has caught it. Callable from any thread.
    /// </summary>
    public void ThrowIfFailed()
    {
        if (_failure is { } failure) ExceptionDispatchInfo.Throw(failure);
    }

    public IStateView OpenView()
    {
        try
        {
            return new GuardedView(Copy.OpenView(), Remember);
        }
        catch (StorageException e)
        {
            Remember(e);
            throw;
        }
    }

    public ISnapshotSource CaptureDigest() =>
        ownDigest?.DigestFormat is null ? new Captured(OpenView(), storage) : ownDigest.CaptureDigest();

    private void Use(IWorkingCopy copy, EntryId last)
    {
        storage.Replace(copy);
        SharedLevel = null;
        _state?.CloseCursors();
        machine.Open(_state = new GuardedState(copy, Remember));
        EndBatch(last);
    }

    private void Remember(StorageException failure) => _failure ??= failure;

    private sealed class Captured(IStateView view, StateStorage storage) : ISnapshotSource
    {
        public void WriteTo(Stream destination) =>
            StatePairs.WriteAll(view, destination, storage.ThrowIfStopping);

        public void Dispose() => view.Dispose();
    }

    private sealed class Stoppable(IStateCursor pairs, StateStorage storage) : IStateCursor
    {
        public ReadOnlySpan<byte> Key => pairs.Key;

        public ReadOnlySpan<byte> Value => pairs.Value;

        public bool MoveNext()
        {
            storage.ThrowIfStopping();
            return pairs.MoveNext();
        }

        public void Dispose() => pairs.Dispose();
    }
}
