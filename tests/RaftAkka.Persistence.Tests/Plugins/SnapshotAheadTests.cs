using Akka.Actor;
using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Wire;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>
/// A rejected event uses up its number, so the next snapshot is ahead of the stored events.
/// </summary>
[Needs(Need.RealTime)]
public sealed class SnapshotAheadTests : IAsyncLifetime, IDisposable
{
    private static readonly object Rejected = new byte[JournalLimits.WriteBytesMax];
    private static readonly byte[] Id = [.. "a"u8];

    private readonly TempFolder _folder = new();
    private DiaryApplication _application = null!;

    private JournalClient Journal =>
        JournalConnection.Of(_application.System, RaftPersistence.JournalPluginId).Client;

    [Theory, InlineData(1), InlineData(2 * JournalLimits.ChunkBytesMax)]
    public async Task A_successor_cannot_write_at_the_number_of_a_snapshot_that_it_has_not_seen(int bytes)
    {
        var old = _application.Open("a");
        await SendAsync(old, "one", Rejected);
        var successor = _application.Open("a");
        await SendAsync(successor, new Diary.Show());
        Assert.IsType<SaveSnapshotSuccess>(await SendAsync(old, new Diary.Save(new byte[bytes])));

        Assert.IsType<WriterConflictException>(await SendAsync(successor, "hidden"));

        Assert.Equal(3L, await _application.WriteAsync("a", "two"));
        Assert.Equal([new byte[bytes], "two"], await _application.RecoverAsync("a"));
    }

    [Fact]
    public async Task The_actor_itself_continues_after_its_snapshot()
    {
        var last = await _application.WriteAsync("a", "one", Rejected, new Diary.Save("state"), "three");

        Assert.Equal(3L, last);
        Assert.Equal(["state", "three"], await _application.RecoverAsync("a"));
    }

    [Fact]
    public async Task A_writer_whose_number_was_rejected_and_then_used_by_another_one_fails()
    {
        var old = _application.Open("a");
        await SendAsync(old, Rejected);
        await _application.WriteAsync("a", "other", Rejected);

        Assert.IsType<WriterConflictException>(await SendAsync(old, "own"));
        Assert.Equal(["other"], await _application.RecoverAsync("a"));
    }

    [Fact]
    public async Task An_emitted_event_follows_a_snapshot_that_the_old_rules_have_stored()
    {
        await SaveByTheOldRulesAsync();
        var emitted = (await Journal.ReadAsync(Source.Id, Id, 0, 1, default)).ReadItems().Single().Bytes;
        var emit = new EmitEvent(Id, EventFields.OfRecord(emitted.Span, out _).Whole.ToArray());
        await Journal.ExecuteAsync(new RegisterProjection(Id, default, Workers: 1), default);
        await Journal.ExecuteAsync(new ClaimSlices(Id, Worker: 0, Token: 1, default), default);

        await Journal.ExecuteAsync(new StoreOffset(Id, Worker: 0, Token: 1, Offset: 1, [emit]), default);

        Assert.Equal(["state", "one"], await _application.RecoverAsync("a"));
    }

    [Fact]
    public async Task An_actor_that_recovers_without_the_snapshot_fails_once_and_continues_after_it()
    {
        await SaveByTheOldRulesAsync();

        Assert.IsType<WriterConflictException>(await SendAsync(OpenWithoutSnapshots(), "hidden"));
        Assert.Equal(3L, await SendAsync(OpenWithoutSnapshots(), "two"));

        Assert.Equal(["state", "two"], await _application.RecoverAsync("a"));

        IActorRef OpenWithoutSnapshots() => _application.System.ActorOf(
            Props.Create(() => new Diary("a", new Recovery(SnapshotSelectionCriteria.None))));
    }

    [Fact]
    public async Task An_ordinary_actor_keeps_the_rules_and_so_the_way_back_of_the_last_release()
    {
        await _application.WriteAsync("a", "one", new Diary.Save("first"), new Diary.Forget(1));
        await _application.WriteAsync("a", Rejected, "three");

        // Only the old rules store an event at the number of a snapshot.
        await _application.Client.ExecuteAsync(new StoreSnapshot(Id, 4, 0, default).Encode());
        var write = DirectJournal.WriteOf("a", 3, (4, 1, []));

        Assert.IsType<Done>(await Journal.ExecuteAsync(write, default));
    }

    public Task InitializeAsync()
    {
        // The newest feature level brings the strict rules at once.
        _application = Start($"{At(_folder.Path)}hold-feature-level = on");
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _application.DisposeAsync();

    public void Dispose() => _folder.Dispose();

    // Event 1, and snapshot 2 as a client of 0.3.0 saves it.
    private async Task SaveByTheOldRulesAsync()
    {
        await _application.WriteAsync("a", "one", new Diary.Save("state"));
        var saved = await Journal.QueryAsync(new FindSnapshot(Id, new SnapshotRange(1, 1)), default);
        await Journal.ExecuteAsync(
            new StoreSnapshot(Id, 2, saved.Header!.Value.Ticks, saved.LastBytes), default);
    }
}
