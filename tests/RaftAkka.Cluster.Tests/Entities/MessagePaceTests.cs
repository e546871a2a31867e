using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;
using static RaftAkka.Cluster.Entities.ReminderTurns;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Messages do not lock callers out.</summary>
public sealed class MessagePaceTests
{
    private static readonly Recipient Ann = Recipient.Entity("customers", "ann");
    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(5);

    private Func<Task> _mailer = () => Task.CompletedTask;
    private TimeSpan _now;

    [Fact]
    public async Task A_failing_message_runs_once_for_each_attempt_however_many_wait_behind_it()
    {
        await using var node = new EntityNode();
        var region = Start(node);
        var kit = JournalTestKit.Get(node.System);
        var runs = 0;
        _mailer = () => ++runs <= 2 ? throw new IOException("Down.") : Task.CompletedTask;
        await ScheduleAsync(node, "abcdef", Backoff);

        await kit.AdvanceAsync(Backoff);
        Assert.Equal(("", 1), (await ReadAsync(region), runs));
        await kit.AdvanceAsync(Backoff);
        Assert.Equal(("", 2), (await ReadAsync(region), runs));

        await kit.AdvanceAsync(2 * Backoff);
        Assert.Equal("abcdef", await ReadAsync(region));
    }

    [Fact]
    public async Task Once_a_failed_message_succeeds_those_behind_it_follow_at_once()
    {
        await using var node = new EntityNode();
        var region = Start(node);
        var runs = 0;
        _mailer = () => ++runs == 1 ? throw new IOException("Down.") : Task.CompletedTask;
        var messages = await ScheduleAsync(node, "abc", Backoff);

        foreach (var message in messages.Append(messages[0])) region.Tell(message);

        await node.WaitForEventsAsync("ann", 3);
        Assert.Equal("abc", await ReadAsync(region));
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_read_or_a_passivation_passes_slow_messages_and_none_is_left_behind(bool passivates)
    {
        await using var node = new EntityNode();
        var region = Start(node);
        var queued = new TaskCompletionSource();
        _mailer = () =>
        {
            _now += BusyMax;
            return queued.Task;
        };
        foreach (var message in await ScheduleAsync(node, "abcd", TimeSpan.FromDays(1))) region.Tell(message);

        var read = ReadAsync(region);
        if (passivates) TestRegion.Passivate(region, "ann");
        await region.Ask(new Identify(null), Patience.Limit);
        queued.SetResult();

        Assert.Equal("a", await read);
        await node.WaitForEventsAsync("ann", 4);
        Assert.Equal("abcd", await ReadAsync(region));
    }

    [Fact]
    public void Reminders_wait_once_each_behind_the_one_that_lets_commands_pass()
    {
        var turns = new ReminderTurns(() => _now);
        var second = Message(2);
        Reminder[] arrivals = [Message(1), second, Message(1, attempts: 2), Message(2), Message(1)];
        turns.OnHandled(BusyMax);

        Assert.Equal(
            [Turn.AfterCommands, Turn.Later, Turn.Later, Turn.Later, Turn.Now],
            arrivals.Select(turns.OnArrived).ToList());
        Assert.Same(second, turns.TakeNext());
        Assert.Null(turns.TakeNext());
    }

    [Fact]
    public void A_reminder_that_never_returns_does_not_block_the_others_for_ever()
    {
        var turns = new ReminderTurns(() => _now);
        turns.OnHandled(BusyMax);
        turns.OnArrived(Message(1));

        _now += ReturnTimeout;

        Assert.Equal(Turn.Now, turns.OnArrived(Message(2)));
    }

    [Fact]
    public void A_reminder_after_a_quiet_time_keeps_its_position()
    {
        var turns = new ReminderTurns(() => _now);
        turns.OnHandled(BusyMax);

        _now += IdleMin;

        Assert.Equal(Turn.Now, turns.OnArrived(Message(1)));
    }

    [Fact]
    public void An_attempt_that_has_waited_for_a_slow_failure_does_not_run_right_after_it()
    {
        var backoff = new ReminderBackoff(() => _now, Backoff);
        var third = Message(1, attempts: 3);
        backoff.OnRun(Message(1), Message(1), 3 * Backoff);

        Assert.False(backoff.MayRun(third, third));
        _now += Backoff;
        Assert.True(backoff.MayRun(third, arrived: Message(2)));
    }

    private static Reminder Message(int number, int attempts = 1) =>
        new(new($"{Ann}", KeyOf(number)) { Token = number, Attempts = attempts }, store: null!);

    private static string KeyOf(int number) =>
        RaftAkka.Cluster.Entities.Inbox.KeyOfMessage("shop", 1, number);

    private static async Task<List<Reminder>> ScheduleAsync(EntityNode node, string letters, TimeSpan delay)
    {
        await RaftReminders.Get(node.System).ApplyAsync(
            letters.Select((letter, at) => ReminderChange.Schedule(Ann, KeyOf(at), $"{letter}", delay)));
        return await node.PendingAsync(Ann);
    }

    private static Task<string> ReadAsync(IActorRef region) =>
        region.AskEntityAsync<string>(new ShardingEnvelope("ann", "read"), Patience.Limit);

    private IActorRef Start(EntityNode node) =>
        node.StartRegion("customers", id => Props.Create(() => new Customer(id, this)));

    private sealed class Customer : PersistentEntity<string>
    {
        public Customer(string id, MessagePaceTests test) : base(id, "")
        {
            ReminderPace.Of(Context).Clock = () => test._now;
            Command<string>(_ => Answer(State));
            Reminded<string>(async text =>
            {
                await test._mailer();
                Store(text);
            });
        }

        protected override string Apply(string state, object stored) => state + stored;
    }
}
