using System.Text;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Persistence.Entities;

/// <summary>One incarnation of a sharded persistent actor, from its recovery on.</summary>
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

    /// <summary>Restarts the entity, once, if it has read its id before an erase.</summary>
    /// <param name="erasedAt">The offset of the id's last erase.</param>
    /// <returns>The task of <see cref="EntityRestart.RunAsync"/>.</returns>
    public Task RestartIfOlderAsync(long erasedAt)
    {
        if (history.Offset >= erasedAt) return Task.CompletedTask;

        var cause = new InvalidOperationException($"The id \"{id}\" was erased, so its entity restarts.");
        lock (_restarting) return _restart ??= new EntityRestart(cell, cause, Calls, writes).RunAsync();
    }
}
