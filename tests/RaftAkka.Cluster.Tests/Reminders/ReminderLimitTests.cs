using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Reminders;
using static RaftAkka.Cluster.Reminders.ReminderChange;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>A refusal takes little memory, and repeats the user's text only in escaped form.</summary>
[Needs(Need.RealTime | Need.Machine)]
public sealed class ReminderLimitTests : IClassFixture<RemindingSystem>
{
    private const int MiB = 1 << 20;
    private const string Odd = "a\n\u202Eb", Escaped = @"a\n\u202eb";

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly Recipient _to = Recipient.Actor($"{Guid.NewGuid():N}");
    private readonly RemindingSystem _shared;
    private readonly RaftReminders _reminders;

    public ReminderLimitTests(RemindingSystem shared)
    {
        _shared = shared;
        _reminders = RaftReminders.Get(shared.Sys);
        _reminders.Register(_to.Name, shared.CreateTestProbe());
    }

    [Fact]
    public async Task A_huge_text_is_refused_without_a_copy()
    {
        var huge = new string('x', 20_000_000);

        await RequireRefusalAsync("65536", MiB, [Schedule(_to, "k", huge, Day)]);
        await RequireRefusalAsync("1024", MiB, [Schedule(_to, huge, 1, Day)]);
    }

    [Fact]
    public async Task A_large_message_is_not_read_back()
    {
        var large = new Unreadable(new string('x', 1_000_000), 0);

        // The JSON serializer needs two texts and the bytes.
        await RequireRefusalAsync("65536", 8 * MiB, [Schedule(_to, "k", large, Day)]);
    }

    [Theory, InlineData(60_000, 35), InlineData(1, 1001)]
    public async Task Changes_are_taken_only_up_to_the_first_excess(int length, int expected)
    {
        var taken = new List<int>();

        await RequireRefusalAsync("Too many", 40 * MiB, Many(length, taken));

        Assert.Equal(expected, taken.Count);
    }

    [Theory, InlineData(60_000, 35), InlineData(1, 1001)]
    public void A_write_takes_changes_only_up_to_the_first_excess(int length, int expected)
    {
        var (taken, probe) = (new List<int>(), _shared.CreateTestProbe());

        _shared.Sys.ActorOf(Props.Create<Writer>(_to.Name, probe.Ref)).Tell(Many(length, taken));

        Assert.StartsWith("Too many", probe.ExpectMsg<ArgumentException>().Message, StringComparison.Ordinal);
        Assert.Equal(expected, taken.Count);
    }

    [Fact]
    public async Task Keys_recipients_and_causes_stay_text()
    {
        var to = Recipient.Actor(Odd);
        ReminderChange[] mistakes =
        [
            Schedule(to, Odd, 1, Day), Schedule(to, Odd, 1, -Day), Schedule(to, Odd, new byte[70_000], Day),
            Schedule(to, Odd, new Unreadable(Odd, 0), Day), Schedule(to, Odd + new string('k', 1024), 1, Day),
        ];
        var texts = new List<string> { Record.Exception(() => Recipient.Actor($"{Odd}/")).Message };
        foreach (var mistake in mistakes)
            texts.Add((await Record.ExceptionAsync(() => _reminders.ApplyAsync([mistake]))).Message);

        await _reminders.ScheduleAsync(_to, Odd, 1, Day);
        var pending = (await _reminders.FindAsync(_to, Odd))!;
        var unreadable = new Reminder(pending.Stored with { Message = [1, 0, 0xFF] }, _reminders.Store);
        texts.Add(pending.ToString());
        texts.Add(Assert.Throws<SerializationException>(() => unreadable.Message).Message);

        Assert.All(texts, text => Assert.Contains(Escaped, text, StringComparison.Ordinal));
        Assert.All(texts, text => Assert.DoesNotContain('\u202E', text));
    }

    // It ends, so that a mistake fails the test and not its process.
    private IEnumerable<ReminderChange> Many(int length, List<int> taken)
    {
        var message = new string('x', length);
        for (var key = 0; key < 2000; key++)
        {
            taken.Add(key);
            yield return Schedule(_to, $"{key}", message, Day);
        }
    }

    // The call refuses before its first wait, so all its allocations are on this thread.
    private async Task RequireRefusalAsync(string words, int bytesMax, IEnumerable<ReminderChange> changes)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        var call = _reminders.ApplyAsync(changes);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, bytesMax);

        Assert.True(call.IsCompleted);
        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => call.WaitAsync(Patience.Limit));
        Assert.Contains(words, refusal.Message, StringComparison.Ordinal);
    }

    private sealed class Unreadable(string text, int number)
    {
        public Unreadable(string text)
            : this(text, 0)
        {
        }

        public string Text => text;

        public int Number => number;
    }

    private sealed class Writer(string id, IActorRef probe) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnCommand(object message) =>
            this.Persist("event", (IEnumerable<ReminderChange>)message, stored => probe.Tell(stored));

        protected override void OnRecover(object message) => Unhandled(message);

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            probe.Tell(cause);
    }
}
