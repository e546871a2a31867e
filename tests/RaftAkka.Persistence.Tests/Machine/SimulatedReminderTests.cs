using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// Writers race to store an event with a reminder that has the same token, under all faults.
/// </summary>
public sealed class SimulatedReminderTests
{
    private const string Atomic = "an event and its reminder are both stored, or neither";

    [Fact]
    public void An_event_and_its_reminder_are_stored_together_and_no_reminder_is_lost_or_early()
    {
        var seeds = Sweep.Of(whole: 200, part: 3);
        var seen = new HashSet<string>();

        Simulator.Run(
            () => new JournalMachine(), cluster => Add(cluster, seen), new() { Seeds = seeds, Workers = 1 });

        Assert.Equal(
            ["Done", "TooManyReminders", "UnknownRecipient", "WriterConflict", "compared", "delivered"],
            seen.Order(StringComparer.Ordinal));
    }

    [Theory, InlineData(nameof(WriterConflict)), InlineData(nameof(TooManyReminders))]
    public void A_machine_that_stores_one_half_of_a_failed_write_is_caught(string refusal)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Simulator.Run(
            () => new HalfWriting(refusal), cluster => Add(cluster, []),
            new() { Seeds = 3, Workers = 1 }));

        Assert.Contains(Atomic, broken.Message, StringComparison.Ordinal);
    }

    private static void Add<T>(SimulatedCluster<T> cluster, HashSet<string> seen)
        where T : class, IStateMachine
    {
        // The reminder is missing only if the last event's own token was acknowledged.
        var (tokens, acknowledged) = (0L, new HashSet<long>());
        cluster.AddUsers(3, async user =>
        {
            var (highest, token) = await LastEventAsync(user);
            var journal = new JournalClient(user.Client);
            var all = await journal.QueryAsync(new ListReminders(default, CountMax: 9), default);
            var pending = all.Select(one => one.Token);
            if ((await LastEventAsync(user)).Highest == highest)
            {
                var isGone = !pending.Any() && (highest == 0 || acknowledged.Contains(token));
                var facts = $"the event has {token}, and the reminders [{string.Join(' ', pending)}]";
                cluster.Require(Atomic, isGone || pending.SequenceEqual([token]), facts);
                seen.Add("compared");
            }

            var write = Write(highest, ++tokens, user.Pick("", "", "", "actor", "nobody"));
            seen.Add((await journal.ExecuteAsync(write, default)).GetType().Name);
        });
        cluster.AddUsers(1, async user =>
        {
            var claim = ReminderStateTests.Claim("actor", DateTimeOffset.MaxValue);
            var journal = new JournalClient(user.Client);
            var claimed = (RemindersClaimed)await journal.ExecuteAsync(claim, default);
            var read = new ReadClaimed(claim.Queue, claimed.Positions);
            foreach (var due in await journal.QueryAsync(read, default))
            {
                cluster.Require("no reminder is early", due.Due <= claimed.LeaderTime);
                seen.Add("delivered");
                acknowledged.Add(due.Token);
                await journal.ExecuteAsync(
                    ReminderStateTests.Change(new ReminderEdit(ReminderAction.Acknowledge, due)), default);
            }
        });
    }

    // A second reminder makes the servers refuse the write: its recipient is full or unknown.
    private static WriteWithReminders Write(long highest, long token, string second)
    {
        using Packer content = new(), events = new();
        EventFields.Write(events, highest + 1, [], content.Number(token).Written);
        var reminder = new StoredReminder("actor", "k") { Token = token, Message = [1, 0] };
        var first = new ReminderEdit(ReminderAction.ScheduleKnown, reminder, Delay: 10_000, Limit: 1);
        var other = reminder with { Recipient = second, Key = "second" };
        var edits =
            ReminderEdit.Encode(second == "" ? [first] : [first, new(ReminderAction.Schedule, other)]);
        return new WriteWithReminders("id"u8.ToArray(), highest, events.ToArray(), edits);
    }

    private static async Task<(long Highest, long Token)> LastEventAsync(SimulatedUser user)
    {
        var highest = (await ReadAsync(0, 0)).Head;
        if (highest == 0) return default;

        var record = (await ReadAsync(highest - 1, highest)).ReadItems().Single().Bytes;
        return (highest, new Unpacker(EventFields.OfRecord(record.Span, out _).Content).Number());

        Task<Page> ReadAsync(long after, long to) =>
            new JournalClient(user.Client).ReadAsync(Source.Id, [.. "id"u8], after, to, default);
    }

    /// <summary>The planted bug: a conflict stores the reminder, or a refusal stores the event.</summary>
    private sealed class HalfWriting(string refusal) : IDiskStateMachine
    {
        private readonly JournalMachine _machine = new();

        public IStorageEngine CreateEngine(string directory) => _machine.CreateEngine(directory);

        public void Open(IStateWriter state) => _machine.Open(state);

        public void EndBatch(EntryId last) => _machine.EndBatch(last);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query, IStateReader view) =>
            _machine.Query(query, view);

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command)
        {
            var result = _machine.Apply(command);
            if (RequestDecoder.Decode(command.Body) is not WriteWithReminders write
                || ReplyCodec.Decode(write, result).GetType().Name != refusal)
                return result;

            JournalCommand half = refusal == nameof(WriterConflict)
                ? new ChangeReminders(write.Edits)
                : new WriteEvents(write.Id, write.Known, write.Events);
            _machine.Apply(command with { Body = half.Encode() });
            return result;
        }
    }
}
