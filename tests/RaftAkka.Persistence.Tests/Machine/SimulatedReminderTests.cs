using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>
/// Writers race to store an event with a reminder that has the same token, under all faults. JOURNAL_SEEDS
/// sets the number of seeds.
/// </summary>
public sealed class SimulatedReminderTests
{
    private const string Atomic = "an event and its reminder are both stored, or neither";

    [Fact]
    public void An_event_and_its_reminder_are_stored_together_and_no_reminder_is_lost_or_early()
    {
        var seeds =
            int.TryParse(Environment.GetEnvironmentVariable("JOURNAL_SEEDS"), out var count) ? count : 3;
        var seen = new HashSet<string>();

        Simulator.Run(
            () => new JournalMachine(), cluster => Add(cluster, seen), new() { Seeds = seeds, Workers = 1 });

        Assert.Equal(
            ["Conflict", "Done", "TooManyReminders", "UnknownRecipient", "compared", "delivered"],
            seen.Order(StringComparer.Ordinal));
    }

    [Theory, InlineData((int)Status.Conflict), InlineData((int)Status.TooManyReminders)]
    public void A_machine_that_stores_one_half_of_a_failed_write_is_caught(int status)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Simulator.Run(
            () => new HalfWriting((Status)status), cluster => Add(cluster, []),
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
            var list = new JournalCall(CallKind.ListReminders, []) { To = 9 }.Encode();
            var pending =
                StoredReminder.ReadAll((await user.Client.QueryAsync(list)).Span).Select(one => one.Token);
            if ((await LastEventAsync(user)).Highest == highest)
            {
                var isGone = !pending.Any() && (highest == 0 || acknowledged.Contains(token));
                var facts = $"the event has {token}, and the reminders [{string.Join(' ', pending)}]";
                cluster.Require(Atomic, isGone || pending.SequenceEqual([token]), facts);
                seen.Add("compared");
            }

            var write = Write(highest, ++tokens, user.Pick("", "", "", "actor", "nobody"));
            seen.Add($"{Result.Decode((await user.Client.ExecuteAsync(write)).Span).Status}");
        });
        cluster.AddUsers(1, async user =>
        {
            var claim = ReminderStateTests.Claim("actor", DateTimeOffset.MaxValue);
            var claimed = Result.Decode((await user.Client.ExecuteAsync(claim)).Span);
            var read = new JournalCall(CallKind.ReadClaimed, "actor"u8) { Data = claimed.Data }.Encode();
            foreach (var due in StoredReminder.ReadAll((await user.Client.QueryAsync(read)).Span))
            {
                cluster.Require("no reminder is early", due.Due <= claimed.Count);
                seen.Add("delivered");
                acknowledged.Add(due.Token);
                await user.Client.ExecuteAsync(
                    ReminderStateTests.Change(new ReminderEdit(ReminderAction.Acknowledge, due)));
            }
        });
    }

    // A second reminder makes the servers refuse the write: its recipient is full or unknown.
    private static byte[] Write(long highest, long token, string second)
    {
        using Packer content = new(), events = new();
        EventFields.Write(events, highest + 1, [], content.Number(token).Written);
        var reminder = new StoredReminder("actor", "k") { Token = token, Message = [1, 0] };
        var first = new ReminderEdit(ReminderAction.ScheduleKnown, reminder, Delay: 10_000, Limit: 1);
        var other = reminder with { Recipient = second, Key = "second" };
        var edits =
            ReminderEdit.Encode(second == "" ? [first] : [first, new(ReminderAction.Schedule, other)]);
        var write = new JournalCall(CallKind.Write, "id"u8) { From = highest, Data = events.Written };
        return (write with { Reminders = edits }).Encode();
    }

    private static async Task<(long Highest, long Token)> LastEventAsync(SimulatedUser user)
    {
        var highest = (await ReadAsync(0, 0)).Head;
        if (highest == 0) return default;

        var record = (await ReadAsync(highest - 1, highest)).ReadItems().Single().Bytes;
        return (highest, new Unpacker(EventFields.OfRecord(record.Span, out _).Content).Number());

        async Task<Page> ReadAsync(long after, long to) => Page.Decode(
            await user.Client.QueryAsync(
                new JournalCall(CallKind.Read, "id"u8) { From = after, To = to }.Encode()));
    }

    /// <summary>The planted bug: a conflict stores the reminder, or a refusal stores the event.</summary>
    private sealed class HalfWriting(Status failure) : IDiskStateMachine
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
            if (Result.Decode(result.Span).Status != failure) return result;

            var write = JournalCall.Decode(command.Body.Span);
            var half = failure == Status.Conflict
                ? new JournalCall(CallKind.ChangeReminders, []) { Reminders = write.Reminders }
                : write with { Reminders = [] };
            _machine.Apply(command with { Body = half.Encode() });
            return result;
        }
    }
}
