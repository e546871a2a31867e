using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>The client's side, with other calls between its steps.</summary>
public sealed class JournalCallsTests : IDisposable
{
    private static readonly Payloads Payloads =
        new(TimerlessSystem.Create("serializers"), null);

    private readonly DirectJournal _journal = new();
    private readonly EventWriter _writer;
    private readonly EventReplays _replays;
    private readonly SnapshotCalls _snapshots;

    public JournalCallsTests()
    {
        _writer = new EventWriter(() => _journal.Client, new EventEncoder(Payloads, () => _journal.Now));
        _replays = new EventReplays(() => _journal.Client, Payloads, _writer);
        _snapshots = new SnapshotCalls(() => _journal.Client, Payloads);
    }

    [Fact]
    public async Task A_short_recovery_has_one_query()
    {
        await _writer.WriteAsync([Write(1, 10), Write(2, 10)], default);

        Assert.Equal([1, 2], await RecoverAsync());
        Assert.Equal(1, _journal.Queries);
    }

    [Fact]
    public async Task Writes_around_a_rejected_one_are_stored_whatever_their_sizes()
    {
        int[] sizes = [10, 400_000, 3_000_000, 400_000, 2_000_000, 10, 3_000_000];

        var rejections = await _writer.WriteAsync(sizes.Select((bytes, at) => Write(at + 1, bytes)), default);
        await _writer.WriteAsync([Write(8, 10)], default);

        Assert.Equal(
            sizes.Select(bytes => bytes == 3_000_000), rejections!.Select(reason => reason is not null));
        Assert.Equal([1, 2, 4, 5, 6, 8], await RecoverAsync());
    }

    [Fact]
    public async Task The_reminders_of_a_write_reach_a_plugin_that_is_called_later_on_another_thread()
    {
        var edits = ReminderEdit.Encode([ReminderStateTests.Due("r", "k", DateTimeOffset.UnixEpoch)]);
        var payload = new EventWithReminders("event", () => edits, _ => new IOException());
        var write = new AtomicWrite(new Persistent(payload, 1, "id", writerGuid: $"{Guid.NewGuid()}"));
        var plain = (WriteMessages)WriteAttachments.Detach(new WriteMessages([write], ActorRefs.Nobody, 1));

        Task written;
        using (ExecutionContext.SuppressFlow())
            written = Task.Run(() => _writer.WriteAsync(plain.Messages.Cast<AtomicWrite>(), default));
        await written;

        Assert.True(payload.IsTaken);
        Assert.Single(await DirectJournal.ListAsync(_journal.Client.ListRemindersAsync([], 9, default)));
    }

    [Fact]
    public async Task A_writer_that_outlives_a_restore_fails_and_its_successor_continues()
    {
        using var restored = new DirectJournal();
        var journal = _journal;
        var writer = new EventWriter(() => journal.Client, new EventEncoder(Payloads, () => journal.Now));
        await writer.WriteAsync([Write(1, 10)], default);
        journal = restored;

        var failure = await Assert.ThrowsAsync<WriterConflictException>(
            () => writer.WriteAsync([Write(2, 1)], default));

        Assert.Contains("restored", failure.Message, StringComparison.Ordinal);
        Assert.Null(await writer.WriteAsync([Write(1, 10, "next")], default));
    }

    [Fact]
    public async Task A_call_that_is_refused_half_way_does_not_claim_that_nothing_is_stored()
    {
        var calls = 0;
        var writer = new EventWriter(
            () => calls++ == 0 ? _journal.Client : throw new Client.CommandNotAppliedException("No room."),
            new EventEncoder(Payloads, () => _journal.Now));

        var failure = await Assert.ThrowsAsync<Client.OutcomeUnknownException>(
            () => writer.WriteAsync([Write(1, 400_000), Write(2, 400_000)], default));

        Assert.Equal("Only events up to 1 are stored. No room.", failure.Message);
        Assert.Equal([1], await RecoverAsync());
    }

    [Fact]
    public async Task A_long_delete_is_finished()
    {
        await _writer.WriteAsync(Enumerable.Range(1, 7000).Select(at => Write(at, 0)), default);

        await _writer.DeleteAsync("id", 6999, default);

        Assert.Equal([7000], await RecoverAsync());
    }

    [Fact]
    public async Task A_recovery_fails_rather_than_skip_events_that_are_deleted_between_its_pages()
    {
        await _writer.WriteAsync(Enumerable.Range(1, 5).Select(at => Write(at, 60_000)), default);
        var delete = new DeleteEvents(DirectJournal.Name("id"), 4);
        _journal.BeforeQuery = () => _ = _journal.Queries == 2 ? _journal.Apply(delete) : default;

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(RecoverAsync);

        Assert.Contains(
            "deleted up to 4 while its recovery was at 2", failure.Message, StringComparison.Ordinal);
        Assert.Equal([5], await RecoverAsync());
    }

    [Fact]
    public async Task A_snapshot_that_is_replaced_between_its_chunks_is_loaded_again_and_leaves_nothing()
    {
        var metadata = new SnapshotMetadata("id", 1, DateTime.UnixEpoch);
        byte[] first = new byte[1_200_000], second = new byte[1_100_000];
        new Random(1).NextBytes(second);
        await _snapshots.SaveAsync(metadata, first, default);
        _journal.BeforeQuery = () =>
            _ = _journal.Queries == 2 ? _snapshots.SaveAsync(metadata, second, default) : null;

        var loaded = await _snapshots.LoadAsync("id", SnapshotSelectionCriteria.Latest, default);

        Assert.True(second.AsSpan().SequenceEqual((byte[])loaded!.Snapshot));
        Assert.Equal("#CCINS", _journal.KindsOfKeys());
        await _snapshots.DeleteAsync("id", SnapshotSelectionCriteria.Latest, default);
        Assert.Equal("#IN", _journal.KindsOfKeys());
    }

    [Theory]
    [InlineData(-5), InlineData(-4), InlineData(-3)]
    public async Task A_snapshot_may_end_at_the_end_of_a_chunk(int more)
    {
        var bytes = new byte[(2 * JournalLimits.ChunkBytesMax) + more];
        new Random(1).NextBytes(bytes);

        await _snapshots.SaveAsync(new SnapshotMetadata("id", 0, DateTime.UnixEpoch), bytes, default);

        var loaded = await _snapshots.LoadAsync("id", SnapshotSelectionCriteria.Latest, default);
        Assert.True(bytes.AsSpan().SequenceEqual((byte[])loaded!.Snapshot));
    }

    [Fact]
    public async Task Ids_and_tags_beyond_the_limits_are_rejected_with_the_reason()
    {
        var rejections = await _writer.WriteAsync(
            [
                new AtomicWrite(new Persistent("e", 1, new string('i', 4097))),
                new AtomicWrite(new Persistent("e", 1, "half \ud800")),
                Tagged([new string('t', 1025)]),
                Tagged(Enumerable.Range(0, 257).Select(at => $"{at}")),
                new AtomicWrite(new Persistent("e", 0, "id")),
            ],
            default);

        Assert.All(
            rejections!.Zip(
                ["limit is 4096", "surrogate", "limit is 1024", "limit is 256", "sequence number 0"]),
            pair => Assert.Contains(pair.Item2, pair.Item1!.Message, StringComparison.Ordinal));
        Assert.Empty(_journal.Dump());

        static AtomicWrite Tagged(IEnumerable<string> tags) =>
            new(new Persistent(new Akka.Persistence.Journal.Tagged("e", tags), 1, "id"));
    }

    [Fact]
    public async Task A_recovery_fails_if_its_id_is_erased_between_two_pages()
    {
        await _writer.WriteAsync([Write(1, 50_000), Write(2, 50_000)], default);
        var highest = await _replays.ReadHighestAsync("id", 0, default);
        await _journal.Client.EraseAsync(DirectJournal.Name("id"), default);

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => _replays.ReplayAsync("id", 1, highest, long.MaxValue, _ => { }));

        Assert.Contains("was erased", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_smallest_events_of_an_actor_reach_the_limit_of_bytes_before_that_of_events()
    {
        var writer = Guid.Empty.ToString();
        IEnumerable<IPersistentRepresentation> events = Enumerable.Range(1, JournalLimits.WriteEventsMax)
            .Select(at => new Persistent(Array.Empty<byte>(), at, "id", writerGuid: writer));

        var rejections = await _writer.WriteAsync([new AtomicWrite(events.ToImmutableList())], default);

        Assert.Contains("2 MiB", rejections![0]!.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _journal.Dispose();

    private static AtomicWrite Write(long sequenceNr, int bytes, string writer = "writer") =>
        new(new Persistent(new byte[bytes], sequenceNr, "id", writerGuid: writer));

    private async Task<List<long>> RecoverAsync()
    {
        var numbers = new List<long>();
        var highest = await _replays.ReadHighestAsync("id", 0, default);
        await _replays.ReplayAsync("id", 1, highest, long.MaxValue, stored => numbers.Add(stored.SequenceNr));
        return numbers;
    }
}
