using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Tests.Machine;

namespace RaftAkka.Persistence.Tests.CommandIds;

/// <summary>
/// An id has a snapshot but no event, usually because its first write is rejected. Before feature level 7,
/// its erase leaves no mark, and another writer then stores an event with the snapshot's number.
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

    [Theory]
    [InlineData(1)]
    [InlineData(JournalLimits.ChunkBytesMax + 1)]
    public async Task That_recovery_also_fails_if_the_event_is_already_deleted(int snapshotBytes)
    {
        await SaveSnapshotAheadAsync(snapshotBytes);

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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_actor_that_has_recovered_from_the_snapshot_cannot_write(bool wasErasedBefore)
    {
        if (wasErasedBefore) await WriteAndEraseAsync();
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

        await EraseAndWriteAsync();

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
    public async Task An_actor_whose_id_was_erased_before_cannot_write_after_the_erase_of_its_snapshot()
    {
        await WriteAndEraseAsync();
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

        await EraseAsync();

        await Assert.ThrowsAsync<WriterConflictException>(() => actor.PersistAsync("second"));
    }

    [Fact]
    public async Task The_refusal_of_a_writer_that_ignores_the_snapshot_does_not_stop_the_actor()
    {
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();
        var other = await Writer.RecoverAsync(_journal.Client);

        await Assert.ThrowsAsync<WriterConflictException>(() => other.PersistAsync("first"));

        await actor.SaveSnapshotAsync();
        Assert.Null(await actor.PersistAsync("second"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Events_that_the_process_has_stored_before_an_erase_do_not_stop_it(bool hasNewEvent)
    {
        var earlier = await Writer.RecoverAsync(_journal.Client);
        Assert.Null(await earlier.PersistAsync("a", "b", "c", "d", "e"));
        await EraseAsync();
        if (hasNewEvent) Assert.Null(await (await Writer.RecoverAsync(_journal.Client)).PersistAsync("new"));
        await SaveSnapshotAheadAsync();

        var actor = await Writer.RecoverFromSnapshotAsync(_journal.Client, () => Task.CompletedTask, earlier);

        Assert.Null(await actor.PersistAsync("second"));
    }

    [Fact]
    public async Task A_write_whose_check_gets_no_answer_is_reported_as_not_applied()
    {
        using var silent = new DirectJournal();
        var actor = await RecoverFromSnapshotAheadAsync(silent.Client);
        silent.BeforeQuery = () => throw new QueryFailedException("No server has answered.");

        await Assert.ThrowsAsync<CommandNotAppliedException>(() => actor.PersistAsync("second"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Without_a_new_erase_the_actor_continues_after_its_snapshot(bool wasErasedBefore)
    {
        if (wasErasedBefore) await WriteAndEraseAsync();
        await SaveSnapshotAheadAsync();
        var actor = await RecoverAsync();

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

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_actor_with_only_snapshots_cannot_undo_its_erase(bool hasRecovered)
    {
        _journal.Apply(new AdoptCatalog());
        var actor = await Writer.RecoverAsync(_journal.Client);
        await actor.SaveSnapshotAsync();
        if (hasRecovered) actor = await RecoverAsync();

        await EraseAsync();

        await Assert.ThrowsAsync<WriterConflictException>(actor.SaveSnapshotAsync);
        await Assert.ThrowsAsync<WriterConflictException>(() => actor.PersistAsync("first"));
        Assert.DoesNotContain('S', _journal.Server.KindsOfKeys());
        await (await Writer.RecoverAsync(_journal.Client)).SaveSnapshotAsync();
    }

    [Fact]
    public async Task A_recovery_fails_if_the_erase_follows_the_load_of_a_snapshot_without_a_number()
    {
        _journal.Apply(new AdoptCatalog());
        await (await Writer.RecoverAsync(_journal.Client)).SaveSnapshotAsync();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: EraseAsync));

        Assert.IsType<IdErasedException>(failure.InnerException);
    }

    public void Dispose() => _journal.Dispose();

    private static async Task<Writer> RecoverFromSnapshotAheadAsync(JournalClient journal)
    {
        await SaveSnapshotAheadAsync(journal, bytes: 1);
        return await Writer.RecoverFromSnapshotAsync(journal, afterLoad: () => Task.CompletedTask);
    }

    private static async Task<Writer> SaveSnapshotAheadAsync(JournalClient journal, int bytes)
    {
        var first = await Writer.RecoverAsync(journal);
        await first.WasteNumberAsync();
        await first.SaveSnapshotAsync(new byte[bytes]);
        return first;
    }

    private Task<Writer> RecoverAsync() =>
        Writer.RecoverFromSnapshotAsync(_journal.Client, afterLoad: () => Task.CompletedTask);

    private async Task EraseAsync() => await _journal.Client.EraseAsync("a"u8.ToArray(), default);

    private Task<Writer> SaveSnapshotAheadAsync(int bytes = 1) =>
        SaveSnapshotAheadAsync(_journal.Client, bytes);

    private async Task WriteAndEraseAsync()
    {
        Assert.Null(await (await Writer.RecoverAsync(_journal.Client)).PersistAsync("earlier"));
        await EraseAsync();
    }

    private async Task EraseAndWriteAsync()
    {
        await EraseAsync();
        Assert.Null(await (await Writer.RecoverAsync(_journal.Client)).PersistAsync("first"));
    }
}
