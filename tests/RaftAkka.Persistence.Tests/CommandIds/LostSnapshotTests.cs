using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Tests.Machine;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>
/// After a rejected write, a snapshot has a number that no event has. A restore loses that snapshot but no
/// event, and another writer then stores an event with its number.
/// </summary>
public sealed class LostSnapshotTests : IDisposable
{
    private readonly RecoverableJournal _journal = new();

    [Fact]
    public async Task A_recovery_that_has_loaded_the_snapshot_fails_rather_than_skip_that_event()
    {
        var restoreAndWrite = await SaveSnapshotAheadAsync();

        await Assert.ThrowsAsync<EventsLostException>(
            () => Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: restoreAndWrite));
    }

    [Fact]
    public async Task An_actor_that_has_recovered_from_the_snapshot_cannot_write()
    {
        var restoreAndWrite = await SaveSnapshotAheadAsync();
        var actor = await Writer.RecoverFromSnapshotAsync(_journal.Client, () => Task.CompletedTask);

        await restoreAndWrite();

        await Assert.ThrowsAsync<WriterConflictException>(() => actor.PersistAsync("third"));
    }

    public void Dispose() => _journal.Dispose();

    private async Task<Func<Task>> SaveSnapshotAheadAsync()
    {
        var first = await Writer.RecoverAsync(_journal.Client);
        await first.PersistAsync("first");
        var backup = _journal.Backup();
        await first.WasteNumberAsync();
        await first.SaveSnapshotAsync();
        return async () =>
        {
            _journal.Restore(backup, clock: 1L << 51);
            Assert.Null(await (await Writer.RecoverAsync(_journal.Client)).PersistAsync("second"));
        };
    }
}
