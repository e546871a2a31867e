using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Saves the snapshots of an entity. Each gets a label for the shape and the version of its state, unless a
/// later recovery should prefer the events to it.
/// </summary>
internal sealed class SnapshotCache<TState>(
    PersistentEntityBase entity, IActorContext context, EntityValues values, Func<int> version)
    where TState : notnull
{
    private static readonly ConcurrentDictionary<int, SnapshotLabel> LabelByVersion = new();

    // For each open save, why its snapshot cannot stand for its events; null if it can.
    private readonly List<(long SequenceNr, string? Doubt)> _saves = [];

    public SnapshotStoreLink Link { get; } = new();

    public SnapshotLabel Label => LabelByVersion.GetOrAdd(version(), LabelOf);

    /// <summary>The sequence number of the last snapshot that was loaded or saved.</summary>
    public long SequenceNr { get; set; }

    /// <summary>
    /// Set while the state comes from an outdated snapshot, although all events exist. A release that can
    /// apply them must not trust the snapshots of such a state.
    /// </summary>
    public bool AwaitsReplay { get; set; }

    /// <summary>A snapshot without a label counts as one of the default version, which is 1.</summary>
    public bool IsVersionRaised => version() > 1;

    /// <summary>
    /// Saves and deletes no snapshot until <see cref="Release"/> or the next load. The store enforces it,
    /// too, because a program that was built with 0.5.0 calls Akka's <c>SaveSnapshot</c>.
    /// </summary>
    public void Keep() => Link.Recovery!.SnapshotRefusal =
        $"The entity keeps snapshot {SequenceNr}, which its events have not confirmed. It saves no other, "
        + "and deletes no snapshot or event, until StateVersion is above 1.";

    public void Release() => Link.Recovery!.SnapshotRefusal = null;

    /// <summary>Serializes the state before it returns. The outcome arrives as one of Akka's.</summary>
    public void Save(object state)
    {
        SequenceNr = entity.LastSequenceNr;
        if (Link.Recovery?.SnapshotRefusal is { } refusal)
        {
            // The recovery has warned, so only a handler that waits for the outcome hears of it.
            var refused = FailureOf(new InvalidOperationException(refusal));
            if (entity.HasNamed(refused)) context.Self.Tell(refused, ActorRefs.NoSender);
            return;
        }

        try
        {
            entity.SaveSnapshot(Link.Store is { } store ? Serialize(store, state) : ForOtherStore(state));
        }
        catch (Exception e)
        {
            context.Self.Tell(FailureOf(e), ActorRefs.NoSender);
        }
    }

    /// <returns>What the application hears of it. After a success, it may delete the events.</returns>
    public object OnSaved(SaveSnapshotSuccess saved)
    {
        var doubt = TakeDoubt(saved.Metadata);

        // If events are deleted, an older snapshot may be all that has their effect.
        if (doubt is null || Link.Recovery is { DeletedTo: 0, SnapshotRefusal: null })
            entity.DeleteSnapshots(new SnapshotSelectionCriteria(saved.Metadata.SequenceNr - 1));
        return doubt is null
            ? saved
            : new SaveSnapshotFailure(
                saved.Metadata, new InvalidOperationException($"The snapshot replaces no events. {doubt}"));
    }

    public void OnSaveFailed(SaveSnapshotFailure failed) => TakeDoubt(failed.Metadata);

    private SaveSnapshotFailure FailureOf(Exception cause) => new(
        new SnapshotMetadata(entity.PersistenceId, SequenceNr, context.System.Scheduler.Now.UtcDateTime),
        cause);

    private string? TakeDoubt(SnapshotMetadata snapshot)
    {
        var index = _saves.FindIndex(save => save.SequenceNr == snapshot.SequenceNr);
        if (index < 0) return "The entity has not checked since its start whether it is exact.";

        var doubt = _saves[index].Doubt;
        _saves.RemoveAt(index);
        return doubt;
    }

    private static SnapshotLabel LabelOf(int version) => StateShape.LabelOf(typeof(TState), version);

    private SerializedSnapshot Serialize(SnapshotCalls store, object state)
    {
        var snapshot = store.Serialize(entity.PersistenceId, state);
        var change = values.FindChange(state, snapshot);
        if (change is not null) values.Warnings.OfChangedSnapshot(typeof(TState), change);
        var doubt = change ?? (AwaitsReplay ? "Its state comes from an outdated snapshot." : null);
        _saves.Add((SequenceNr, doubt));
        return doubt is null ? snapshot with { Label = Label } : snapshot;
    }

    // Such a store serializes later, on its own thread.
    private object ForOtherStore(object state)
    {
        _saves.Add((SequenceNr, null));
        values.Warnings.OfOtherSnapshotStore(typeof(TState), entity.SnapshotStore.Path.Name);
        return EntityState<TState>.Detach(state);
    }
}
