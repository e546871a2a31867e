using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Views;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// Is notified on the state machine's thread of each change to an id's events, before the server counts the
/// command as applied. Its members must not block, throw, or run application code.
/// </summary>
internal interface IReplicaWatcher
{
    /// <summary>An aggregate's write is stored. Its bytes are only valid during the call.</summary>
    void OnStored(StoreDecisions write);

    /// <summary>The events of an id may have changed in another way.</summary>
    void OnChanged(ReadOnlySpan<byte> id);

    /// <summary>The events of any id may have changed.</summary>
    void OnAllChanged();
}

/// <summary>Connects a server's successive state machines to one watcher. Thread-safe.</summary>
internal sealed class ReplicaFeed
{
    private volatile IReplicaWatcher? _watcher;

    /// <summary>
    /// Any view that is opened after the watcher was notified of a change includes that change.
    /// </summary>
    public ReplicaViews Views { get; } = new();

    public void Watch(IReplicaWatcher watcher) => _watcher = watcher;

    /// <summary>Call it at a start, a repair, the install of a snapshot, a restore or a recovery.</summary>
    public void OnReplaced()
    {
        Views.OnReplaced();
        _watcher?.OnAllChanged();
    }

    public void OnApplied(JournalCommand command, JournalReply reply)
    {
        if (_watcher is not { } watcher) return;

        switch (command)
        {
            case StoreDecisions write and not StoreAndErase:
                if (reply is Done) watcher.OnStored(write);
                break;
            case WriteEvents or DeleteEvents or AdvanceId or EraseId or EraseWithRecipients or StoreAndErase:
                watcher.OnChanged(command.Scope.Span);
                break;
            case StoreOffset store:
                foreach (var effect in store.Effects)
                    if (effect is EmitEvent emit) watcher.OnChanged(emit.Id.Span);
                break;

            // These change no id's events. For ContinueErasing, the erase's first step has removed the id.
            case ContinueErasing or StageChunk or StoreSnapshot or RemoveSnapshots or ChangeReminders
                or ClaimReminders or ProjectionCommand or ViewCommand or AdoptRules or ProbeWrite
                or AdoptCatalog or ChangeCatalog:
                break;

            // An import, or a command that is newer than this list.
            default:
                watcher.OnAllChanged();
                break;
        }
    }
}
