using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>An actor that lives on beside the next one with its id.</summary>
[Needs(Need.RealTime)]
public sealed class SuccessorTests : IDisposable
{
    private static readonly object Rejected = new byte[JournalLimits.WriteBytesMax];

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task The_actors_of_an_erased_id_change_nothing_of_a_successor_at_the_same_number()
    {
        await using var application = Start(At(_folder.Path));
        application.MissErases();
        var (writer, empty) = (application.Open("a"), application.Open("a"));
        await SendAsync(empty, new Diary.Show());
        await SendAsync(writer, "old");
        var (saver, deleter) = (application.Open("a"), application.Open("a"));
        foreach (var actor in new[] { saver, deleter }) await SendAsync(actor, new Diary.Show());

        await RaftPersistence.Get(application.System).EraseAsync("a");
        Assert.Equal(1L, await SendAsync(empty, "new"));

        var conflict = Assert.IsType<WriterConflictException>(await SendAsync(writer, "old again"));
        Assert.Contains("was erased", conflict.Message, StringComparison.Ordinal);
        Assert.IsType<SaveSnapshotFailure>(await SendAsync(saver, new Diary.Save("old")));
        Assert.IsType<DeleteMessagesFailure>(await SendAsync(deleter, new Diary.Forget(1)));
        Assert.Equal(["new"], await application.RecoverAsync("a"));
        Assert.Equal(2L, await application.WriteAsync("a", "newer"));
    }

    [Fact]
    public async Task A_recovery_does_not_join_the_snapshot_of_an_erased_id_with_the_events_of_its_successor()
    {
        await using var application = Start(At(_folder.Path));
        await application.WriteAsync("a", "old", new Diary.Save("old"));
        var plugins = Akka.Persistence.Persistence.Instance.Apply(application.System);
        using var actor = Inbox.Create(application.System);
        actor.Send(plugins.SnapshotStoreFor(""), new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, 9));
        await actor.ReceiveAsync(Patience.Limit);

        await RaftPersistence.Get(application.System).EraseAsync("a");
        await application.WriteAsync("a", "new", "newer");
        actor.Send(plugins.JournalFor(""), new ReplayMessages(2, 9, 9, "a", actor.Receiver));

        var failure = Assert.IsType<ReplayMessagesFailure>(await actor.ReceiveAsync(Patience.Limit));
        Assert.Contains("was erased", failure.Cause.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_delete_of_snapshots_fails_if_a_successor_has_saved_one_at_the_same_number()
    {
        await using var application = Start(At(_folder.Path));
        var old = application.Open("a");
        await SendAsync(old, "one", new Diary.Save("old"));
        await application.WriteAsync("a", new Diary.Save("new"), new Diary.Forget(1));

        var answer = await SendAsync(old, SnapshotSelectionCriteria.Latest);

        Assert.IsType<WriterConflictException>(Assert.IsType<DeleteSnapshotsFailure>(answer).Cause);
        Assert.Equal(["new"], await application.RecoverAsync("a"));
        Assert.IsType<DeleteSnapshotsSuccess>(
            await application.WriteAsync("a", SnapshotSelectionCriteria.Latest));
        Assert.Empty(await application.RecoverAsync("a"));
    }

    [Fact]
    public async Task A_delete_of_snapshots_that_arrives_late_spares_a_new_one_at_the_same_number()
    {
        using var journal = new DirectJournal();
        await using var application = Start(At(_folder.Path));
        var payloads = new Payloads((ExtendedActorSystem)application.System, null);
        var successor = new SnapshotCalls(() => journal.Client, payloads);
        journal.Apply(DirectJournal.WriteOf("a", 0, (1, 1, [])));
        await successor.SaveAsync(new("a", 1, DateTime.UnixEpoch), "old", default);
        var (actor, delete) = (application.System.DeadLetters, Task.CompletedTask);

        ActorHistory.Receive(
            new ReplayMessages(1, 1, 1, "a", actor), actor, () => (delete = DeleteAsync()) is not null);
        await delete;

        Assert.Equal("new", (await successor.LoadAsync("a", new(1), default))?.Snapshot);

        async Task DeleteAsync()
        {
            await journal.Client.ReadAsync(Source.Id, [.. "a"u8], 0, 1, default);
            await new SnapshotCalls(Late, payloads).DeleteAsync("a", new(long.MaxValue), default);
        }

        // The successor saves after the delete's query.
        JournalClient Late()
        {
            if (journal.Queries > 1) successor.SaveAsync(new("a", 1, DateTime.MaxValue), "new", default);
            return journal.Client;
        }
    }

    [Fact]
    public async Task A_delete_spares_a_successors_event_at_a_rejected_number()
    {
        await using var application = Start(At(_folder.Path));
        var old = application.Open("a");
        await SendAsync(old, "one", Rejected);
        await application.WriteAsync("a", "two");

        Assert.IsType<DeleteMessagesSuccess>(await SendAsync(old, new Diary.Forget(long.MaxValue)));

        Assert.Equal(["two"], await application.RecoverAsync("a"));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_snapshot_at_a_rejected_number_fails_if_a_successor_has_used_it(bool isDeleted)
    {
        await using var application = Start(At(_folder.Path));
        var old = application.Open("a");
        await SendAsync(old, "one", Rejected);
        var successor = application.Open("a");
        await SendAsync(successor, "two");
        if (isDeleted) await SendAsync(successor, new Diary.Save("both"), new Diary.Forget(2));

        var answer = await SendAsync(old, new Diary.Save("old"));

        Assert.IsType<WriterConflictException>(Assert.IsType<SaveSnapshotFailure>(answer).Cause);
        Assert.Equal(isDeleted ? ["both"] : ["one", "two"], await application.RecoverAsync("a"));
    }

    [Theory, InlineData(1), InlineData(2 * JournalLimits.ChunkBytesMax)]
    public async Task The_successor_of_an_erased_id_continues_from_a_snapshot_at_a_rejected_number(int bytes)
    {
        await using var application = Start(At(_folder.Path));
        await application.WriteAsync("a", "old");
        await RaftPersistence.Get(application.System).EraseAsync("a");

        var answer = await application.WriteAsync("a", "new", Rejected, new Diary.Save(new byte[bytes]));

        Assert.IsType<SaveSnapshotSuccess>(answer);
        Assert.Equal(3L, await application.WriteAsync("a", "newer"));
    }

    [Fact]
    public async Task A_query_that_resumes_after_an_erase_needs_the_offset_of_its_last_event()
    {
        await using var application = Start(At(_folder.Path));
        await application.WriteAsync("a", "old", "old");
        await RaftPersistence.Get(application.System).EraseAsync("a");
        await application.WriteAsync("a", "one");

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(application, 3));
        Assert.Contains("was erased", failure.Message, StringComparison.Ordinal);

        await application.WriteAsync("a", "two", "three");
        failure = await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(application, 3));
        Assert.Contains("Also pass the offset", failure.Message, StringComparison.Ordinal);

        // The old events had the offsets 1 and 2, and the erase has taken 3.
        await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(application, 3, new Sequence(2)));
        Assert.Equal(["three"], await ReadAsync(application, 3, new Sequence(5)));
        Assert.Equal(["three"], await ReadAsync(application, 3, Offset.NoOffset()));
        Assert.Equal(["one", "two", "three"], await ReadAsync(application, 1));
    }

    [Theory, InlineData(2), InlineData(long.MaxValue)]
    public async Task A_query_fails_if_it_starts_beyond_the_end(long offset)
    {
        await using var application = Start(At(_folder.Path));
        await application.WriteAsync("a", "one");
        var queries = application.Queries;

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => application.AllAsync(queries.AllEvents(new Sequence(offset))));

        Assert.Contains("but the journal ends at 1", failure.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => application.AllAsync(queries.CurrentEventsByTag("tag", new Sequence(offset))));
        Assert.Empty(await application.AllAsync(queries.CurrentEventsByTag("tag", new Sequence(1))));
    }

    public void Dispose() => _folder.Dispose();

    private static async Task<IEnumerable<object>> ReadAsync(
        DiaryApplication reader, long from, Offset? last = null) =>
        (await reader.AllAsync(last is null
            ? reader.Queries.CurrentEventsByPersistenceId("a", from, long.MaxValue)
            : reader.Queries.CurrentEventsByPersistenceId("a", from, long.MaxValue, last)))
        .Select(found => found.Event);
}
