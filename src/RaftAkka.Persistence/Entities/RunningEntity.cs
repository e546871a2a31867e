using System.Text;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Entities;

/// <summary>One incarnation of a persistent actor, from its recovery on.</summary>
internal sealed class RunningEntity(LocalCell cell, string id, ActorHistory history, DroppedWrites writes)
{
    private readonly Lock _restarting = new();
    private Task? _restart;
    private EntityCalls? _calls;

    public LocalCell Cell => cell;

    public string Id => id;

    public byte[] Name => Encoding.UTF8.GetBytes(id);

    public ushort Fingerprint => EraseNews.FingerprintOf(Name);

    public EntityCalls Calls => LazyInitializer.EnsureInitialized(ref _calls, () => new EntityCalls(cell));

    /// <summary>Whether the entity's id has been erased since the entity recovered.</summary>
    /// <param name="journal">The id's journal.</param>
    /// <param name="erasedAt">The offset of the id's last erase.</param>
    public async Task<bool> IsErasedAsync(JournalClient journal, long erasedAt)
    {
        if (history.Offset < erasedAt) return true;
        if (!history.HasOnlySnapshots) return false;

        // Below feature level 7, erasing an id without events leaves no marker, so check if its snapshots are
        // gone.
        var any = new FindSnapshot(Name, new SnapshotRange(From: 0, To: long.MaxValue));
        return (await journal.QueryAsync(any, default).ConfigureAwait(false)).Header is null;
    }

    /// <summary>Restarts the entity, once.</summary>
    /// <returns>The task of <see cref="EntityRestart.RunAsync"/>.</returns>
    public Task RestartAsync()
    {
        var cause = new InvalidOperationException($"The id \"{id}\" was erased, so its entity restarts.");
        lock (_restarting) return _restart ??= new EntityRestart(cell, cause, Calls, writes).RunAsync();
    }
}
