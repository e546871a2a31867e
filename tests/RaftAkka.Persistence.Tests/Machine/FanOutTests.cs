using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>What a decision with many paced messages stores, and how many scans that takes.</summary>
public sealed class FanOutTests
{
    private static readonly Pace Refunds = new("refund", Concurrent: 100, Interval: 0);
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;

    private readonly CountingState _state = new();
    private readonly JournalMachine _machine = new();
    private long _revision;

    public FanOutTests()
    {
        _machine.Open(_state);
        Apply(new AdoptCatalog());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(long.MaxValue)]
    public void Only_the_oldest_message_of_a_sender_enters_the_lane(long bytesBetween)
    {
        _state.Estimate = bytesBetween;
        Decide(Refund("bob", "show/1"), Refund("cat", "other/1"), Refund("dan", "show/1"));
        Decide(Refund("fay", "show/1"));

        Decide(
            Refund("eve", "show/2"), Refund("bob", "show/2"), Refund("cat", "show/2"),
            Refund("bo", "show/2"), Refund("eve", "show/3"), Refund("fay", "show/2"),
            new ReminderEdit(ReminderAction.Cancel, Refund("dan", "show/1").Reminder),
            Refund("dan", "show/2"));

        var all = ReminderReads.List(new ListReminders(default, CountMax: 100), _state);
        Assert.Equal(
            ["bob show/2", "eve show/3", "fay show/2"],
            all.Where(one => one.Status?.Step != LaneStep.Waiting)
                .Select(one => $"{one.Recipient["card/".Length..]} {one.Key[MessageKeys.Prefix.Length..]}"));
        Assert.Equal(10, all.Count);
    }

    [Theory]
    [InlineData(0, 1)]
    [InlineData(long.MaxValue, 50)]
    public void Messages_share_one_scan_unless_much_lies_between_them(long bytesBetween, int scans)
    {
        _state.Estimate = bytesBetween;

        RefundMany(50);

        Assert.Equal(scans, _state.Scans["R"]);
    }

    [Fact]
    public void A_claim_scans_a_lane_once()
    {
        RefundMany(50);

        var claim = Apply(new ClaimReminders("card/"u8.ToArray(), Now.UtcTicks, CountMax: 20, 1, 1));

        Assert.Equal(10, Assert.IsType<RemindersClaimed>(claim).Positions.Count);
        Assert.Equal(1, _state.Scans["M"]);
    }

    private static ReminderEdit Refund(string id, string key) => new ReminderEdit(
        ReminderAction.ScheduleKnown,
        new StoredReminder($"card/{id}", MessageKeys.Prefix + key) { Due = Now.UtcTicks, Message = [0, 0] })
        .InLane(Refunds);

    private void RefundMany(int count) =>
        Decide([.. Enumerable.Range(0, count).Select(id => Refund($"{id}", "show/1"))]);

    private void Decide(params ReminderEdit[] edits)
    {
        using var bytes = new Packer();
        var cause = new DecidedCommand(new CommandKey($"key{_revision}"), new byte[16], new byte[8]);
        new StoredDecision(cause, default, ReminderEdit.Encode(edits), default).WriteTo(bytes);
        Assert.IsType<Done>(Apply(new StoreDecisions("show"u8.ToArray(), _revision++, 0, bytes.ToArray())
        {
            Retention = TimeSpan.TicksPerDay,
            HasLanes = true,
        }));
    }

    private JournalReply Apply(JournalCommand command) => ReplyCodec.Decode(
        command, _machine.Apply(new CommittedCommand { Body = command.Encode(), Time = Now }));

    private sealed class CountingState : SimulatedState, IStateReader, ISizedRanges
    {
        /// <summary>By the first letter of their keys.</summary>
        public Dictionary<string, int> Scans { get; } = [];

        public long Estimate { get; set; }

        public long EstimateBytes(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before) => Estimate;

        IStateCursor IStateReader.Scan(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before, bool descending)
        {
            var kind = $"{(char)from[0]}";
            Scans[kind] = Scans.GetValueOrDefault(kind) + 1;
            return Scan(from, before, descending);
        }
    }
}
