using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Tests.Machine;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>
/// An id's first write is rejected, so it has a snapshot but no event. Its erase leaves no mark, and another
/// writer then stores an event with the snapshot's number.
/// </summary>
public sealed class ErasedSnapshotTests : IDisposable
{
    private readonly RecoverableJournal _journal = new();

    [Fact]
    public async Task A_recovery_that_has_loaded_the_snapshot_fails_rather_than_skip_that_event()
    {
        await SaveSnapshotAheadAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: EraseAndWriteAsync));

        Assert.IsType<IdErasedException>(failure.InnerException);
    }

    [Fact]
    public async Task That_recovery_also_fails_if_the_event_is_already_deleted()
    {
        await SaveSnapshotAheadAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: async () =>
            {
                await EraseAndWriteAsync();
                var other = await Writer.RecoverAsync(_journal.Client);
                await other.SaveSnapshotAsync();
                await other.DeleteAsync(to: 1);
            }));

        Assert.IsType<IdErasedException>(failure.InnerException);
    }

    [Fact]
    public async Task An_actor_that_has_recovered_from_the_snapshot_is_behind_and_cannot_write()
    {
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

        await EraseAndWriteAsync();

        Assert.False(await actor.IsCurrentAsync());
        await Assert.ThrowsAsync<WriterConflictException>(actor.SaveSnapshotAsync);
        await Assert.ThrowsAsync<WriterConflictException>(() => actor.PersistAsync("second"));
    }

    [Fact]
    public async Task A_second_erase_does_not_let_that_actor_write_again()
    {
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

        await EraseAndWriteAsync();
        await EraseAsync();

        await Assert.ThrowsAsync<WriterConflictException>(() => actor.PersistAsync("second"));
    }

    [Fact]
    public async Task Without_an_erase_the_actor_continues_after_its_snapshot()
    {
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

        Assert.True(await actor.IsCurrentAsync());
        await actor.SaveSnapshotAsync();
        Assert.Null(await actor.PersistAsync("second"));
        Assert.Null(await actor.PersistAsync("third"));
    }

    [Fact]
    public async Task A_write_after_the_snapshot_does_not_fail_a_recovery_that_has_loaded_it()
    {
        var first = await SaveSnapshotAheadAsync();

        var actor = await Writer.RecoverFromSnapshotAsync(
            _journal.Client, afterLoad: () => first.PersistAsync("second"));

        Assert.Null(await actor.PersistAsync("third"));
    }

    public void Dispose() => _journal.Dispose();

    private Task<Writer> RecoverAsync() =>
        Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: () => Task.CompletedTask);

    private async Task EraseAsync() => await _journal.Client.EraseAsync("a"u8.ToArray(), default);

    private async Task<Writer> SaveSnapshotAheadAsync()
    {
        var first = await Writer.RecoverAsync(_journal.Client);
        Assert.NotNull(await first.RunAsync(commandId: ""));
        await first.SaveSnapshotAsync();
        return first;
    }

    private async Task EraseAndWriteAsync()
    {
        await EraseAsync();
        Assert.Null(await (await Writer.RecoverAsync(_journal.Client)).PersistAsync("first"));
    }
}
