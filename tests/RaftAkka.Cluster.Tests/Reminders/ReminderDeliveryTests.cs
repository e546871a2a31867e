using System.Runtime.Serialization;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.TestKit;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using static RaftAkka.Cluster.Reminders.ReminderChange;
using static RaftAkka.Cluster.Tests.Reminders.Planner;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>One embedded journal without Akka.Cluster, in the time of the test kit.</summary>
public sealed class RemindingSystem() : PatientTestKit(ConfigurationFactory.ParseString(
    $$"""
    akka.loglevel = OFF
    akka.raft-reminders.max-pending = 3
    akka.persistence.journal.raft {
      event-adapters.tagger = "{{typeof(Tagger).AssemblyQualifiedName}}"
      event-adapter-bindings { "{{typeof(Noted).FullName}}, RaftAkka.Cluster.Tests" = tagger }
    }
    """).WithFallback(PatientApplication.Journal).WithFallback(JournalTestKit.Config()));

[Needs(Need.RealTime)]
public sealed class ReminderDeliveryTests : IClassFixture<RemindingSystem>
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1), Tick = TimeSpan.FromTicks(1);

    private readonly string _name = $"{Guid.NewGuid():N}";
    private readonly ActorSystem _system;
    private readonly JournalTestKit _kit;
    private readonly RaftReminders _reminders;
    private readonly TestProbe _probe, _handlers;
    private readonly Recipient _to;

    public ReminderDeliveryTests(RemindingSystem shared)
    {
        (_system, _probe, _handlers) = (shared.Sys, shared.CreateTestProbe(), shared.CreateTestProbe());
        (_kit, _reminders, _to) =
            (JournalTestKit.Get(_system), RaftReminders.Get(_system), Recipient.Actor(_name));
        _reminders.Register(_name, _probe);
    }

    [Fact]
    public async Task A_reminder_comes_on_time_and_again_with_a_doubling_wait_until_it_is_acknowledged()
    {
        await _reminders.ScheduleAsync(_to, "tea", "ready", Minute);

        var first = await NextAsync(Minute);
        Assert.Equal(("ready", "tea", _to, _kit.Now), (first.Message, first.Key, first.Recipient, first.Due));
        await NextAsync(TimeSpan.FromSeconds(5));
        var third = await NextAsync(TimeSpan.FromSeconds(10));
        Assert.Equal((first.Id, 1, 3), (third.Id, first.Attempts, third.Attempts));

        first.Acknowledge();
        await NothingAsync(60 * Minute);
        Assert.Empty(await KeysAsync());
    }

    [Fact]
    public async Task A_start_that_schedules_unless_it_exists_does_not_push_a_job_back()
    {
        Assert.True(await _reminders.ScheduleUnlessExistsAsync(_to, "job", "first", Minute));
        Assert.False(await _reminders.ScheduleUnlessExistsAsync(_to, "job", "second", 9 * Minute));

        var reminder = await NextAsync(Minute);

        Assert.Equal("first", reminder.Message);
        reminder.Acknowledge();
    }

    [Fact]
    public async Task A_probe_stands_in_for_the_entities_of_a_type()
    {
        var entity = Recipient.Entity(_name, "42");
        _reminders.RegisterEntities(_name, _probe);
        await _reminders.ScheduleAsync(entity, "tea", "ready", Minute);

        var reminder = await NextAsync(Minute);

        Assert.Equal(entity, reminder.Recipient);
        reminder.Acknowledge();
    }

    [Fact]
    public async Task An_acknowledgement_spares_a_replacement_with_the_same_time()
    {
        await _reminders.ScheduleAsync(_to, "k", "old", _kit.Now + Minute);
        var old = await NextAsync(Minute);

        await _reminders.ScheduleAsync(_to, "k", "new", old.Due);
        old.Acknowledge();
        await _kit.AdvanceAsync(TimeSpan.Zero);

        var next = _probe.ExpectMsg<Reminder>();
        Assert.Equal("new", next.Message);
        Assert.NotEqual(old.Id, next.Id);
        Assert.Equal(next.Id, (await NextAsync(TimeSpan.FromSeconds(5))).Id);
    }

    [Fact]
    public async Task A_repeating_reminder_comes_once_after_an_outage_and_keeps_its_phase()
    {
        await _reminders.ScheduleAsync(_to, "k", 1, Minute, interval: Minute);
        var first = await NextAsync(Minute);
        first.Acknowledge();

        await _kit.AdvanceAsync(100.5 * Minute);
        var late = _probe.ExpectMsg<Reminder>();
        first.Acknowledge();
        late.Acknowledge();
        late.Acknowledge();

        var next = await NextAsync(Minute / 2);
        Assert.Equal((first.Due + Minute, first.Due + (101 * Minute)), (late.Due, next.Due));
        Assert.Equal(3, new[] { first.Id, late.Id, next.Id }.Distinct().Count());
    }

    [Fact]
    public async Task Reminders_are_listed_found_and_canceled_by_recipient_and_key()
    {
        _reminders.Register($"{_name}2", _handlers);
        await _reminders.ApplyAsync([
            Schedule(_to, "ab", 1, Minute), Schedule(_to, "", 2, Minute),
            Schedule(Recipient.Actor($"{_name}2"), "a", 3, Minute),
        ]);

        Assert.Equal(["", "ab"], await KeysAsync());
        Assert.Null(await _reminders.FindAsync(_to, "a"));
        Assert.Equal(1, (await _reminders.FindAsync(_to, "ab"))!.Message);
        Assert.Equal(
            (true, false), (await _reminders.CancelAsync(_to, ""), await _reminders.CancelAsync(_to, "")));
        Assert.Equal("ab", (await NextAsync(Minute)).Key);
    }

    [Fact]
    public async Task Bad_input_is_named_and_stores_nothing_of_its_call()
    {
        var many = Enumerable.Range(0, 1000).Select(key => Schedule(_to, $"{key}", 1, Minute)).ToArray();
        await RefusesAsync<ReminderRefusedException>("actor \"nobody\"", Schedule(Nobody, "k", 1, Minute));
        await RefusesAsync<ReminderRefusedException>(
            $"shard type \"{_name}\"", Schedule(Recipient.Entity(_name, "1"), "k", 1, Minute));
        await RefusesAsync<ReminderRefusedException>("max-pending", many[..3]);
        await RefusesAsync<ArgumentException>("Too many", many);
        await RefusesAsync<SerializationException>(
            "read back", Schedule(_to, "k", new Unreadable(1, 2), Minute));
        await RefusesAsync<ArgumentException>("65536", Schedule(_to, "k", new byte[65_536], Minute));
        await RefusesAsync<ArgumentException>("key", Schedule(_to, new string('k', 1025), 1, Minute));
        await RefusesAsync<ArgumentOutOfRangeException>(
            "1970", Schedule(_to, "k", 1, default(DateTimeOffset)));
        await RefusesAsync<ArgumentOutOfRangeException>(
            "1970", Schedule(_to, "k", 1, DateTimeOffset.MaxValue));
        await RefusesAsync<ArgumentOutOfRangeException>("delay", Schedule(_to, "k", 1, TimeSpan.MaxValue));
        await RefusesAsync<ArgumentOutOfRangeException>("delay", Schedule(_to, "k", 1, -Minute));
        await RefusesAsync<ArgumentOutOfRangeException>(
            "interval", Schedule(_to, "k", 1, Minute, TimeSpan.Zero));

        await _reminders.ApplyAsync(many[..3]);
        await _reminders.ApplyAsync(many[..3]);   // A full queue still takes replacements.

        async Task RefusesAsync<T>(string words, params ReminderChange[] changes)
            where T : Exception
        {
            var call = _reminders.ApplyAsync([Schedule(_to, "good", 1, Minute), .. changes]);
            Assert.Contains(
                words, (await Assert.ThrowsAsync<T>(() => call)).Message, StringComparison.Ordinal);
            Assert.Empty(await KeysAsync());
        }
    }

    [Fact]
    public async Task A_message_whose_type_has_changed_stays_pending_and_holds_up_no_other()
    {
        await _reminders.ApplyAsync(
            [Schedule(_to, "a", new Changing(), Minute), Schedule(_to, "b", 1, Minute)]);

        Changing.IsChanged = true;
        (await NextAsync(Minute)).Acknowledge();
        var pending = await _reminders.FindAsync(_to, "a");
        Assert.Contains(
            "stays pending", Assert.Throws<SerializationException>(() => pending!.Message).Message);

        Changing.IsChanged = false;
        Assert.IsType<Changing>((await NextAsync(TimeSpan.FromSeconds(5))).Message);
    }

    [Fact]
    public async Task Handlers_adapters_and_recoveries_see_the_plain_events_of_a_write_with_reminders()
    {
        var planner = Open();
        Step[] steps = [new($"{_name} b", Schedule(_to, "k", 1, Minute), Schedule(_to, "gone", 1, Minute))];
        planner.Tell(steps);
        planner.Tell(new Step("c", Cancel(_to, "gone")));
        Expect($"stored {_name}", "stored b", "stored c");

        planner.Tell(new Step("d", Acknowledge(await NextAsync(Minute))));
        Expect("stored d");
        Assert.Empty(await KeysAsync());
        Open();
        Expect($"recovered {_name}", "recovered b", "recovered c", "recovered d");
        var tagged = await _system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .CurrentEventsByTag($"tag-{_name}", Offset.NoOffset())
            .RunWith(Sink.Seq<EventEnvelope>(), _system.Materializer());
        Assert.Equal(new Noted(_name), Assert.Single(tagged).Event);
    }

    [Fact]
    public async Task A_rejected_write_stores_neither_and_its_neighbors_store_both()
    {
        Step[] steps =
        [
            new("a"), new("b c", Schedule(_to, "b", 1, Minute), Schedule(Nobody, "k", 1, Minute)),
            new("d", Schedule(_to, "d", 1, -Minute)), new("e", Schedule(_to, "e", 1, Minute)),
            new(new string('x', 3 << 20), Schedule(_to, "large", 1, Minute)), new("f"),
        ];
        Open().Tell(steps);

        Expect("stored a", "rejected b: ReminderRefusedException", "rejected c: ReminderRefusedException");
        Expect("rejected d: ArgumentOutOfRangeException", "stored e");
        Assert.EndsWith("x: ArgumentException", _handlers.ExpectMsg<string>(), StringComparison.Ordinal);
        Expect("stored f");
        Assert.Equal(["e"], await KeysAsync());
        Open();
        Expect("recovered a", "recovered e", "recovered f");
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_writer_that_skips_a_refused_number_conflicts_with_its_user(bool isOneCall)
    {
        var old = Open();
        old.Tell(new Step("a"));
        Expect("stored a");
        Open().Tell(new Step("b"));
        Expect("recovered a", "stored b");

        Step[] steps = [new("c", Schedule(Nobody, "k", 1, Minute)), new("d", Schedule(_to, "d", 1, Minute))];
        foreach (var call in steps.Chunk(isOneCall ? 2 : 1)) old.Tell(call);

        _handlers.FishForMessage<string>(
            text => text.EndsWith("ConflictException", StringComparison.Ordinal));
        Assert.Empty(await KeysAsync());
    }

    [Theory, InlineData("acknowledged"), InlineData("canceled"), InlineData("replaced")]
    public async Task A_write_that_acknowledges_is_rejected_unless_its_reminder_is_pending(string fate)
    {
        await _reminders.ScheduleAsync(_to, "k", "expire", Minute);
        var (reminder, planner) = (await NextAsync(Minute), Open());
        var change = fate switch
        {
            "acknowledged" => Acknowledge(reminder),
            "canceled" => Cancel(_to, "k"),
            _ => Schedule(_to, "k", "later", TimeSpan.FromDays(999)),
        };

        planner.Tell(new Step[] { new("a", change), new("b", Acknowledge(reminder)), new("c") });

        Expect("stored a", "rejected b: ReminderRefusedException", "stored c");
        Open();
        Expect("recovered a", "recovered c");
    }

    [Fact]
    public void An_actor_of_another_journal_is_told_that_it_cannot_have_reminders()
    {
        Open("akka.persistence.journal.inmem").Tell(new Step("a", Cancel(_to, "k")));

        Assert.Contains("journal-plugin-id", _handlers.ExpectMsg<InvalidOperationException>().Message);
    }

    private static Recipient Nobody => Recipient.Actor("nobody");

    private IActorRef Open(string journal = "") =>
        _system.ActorOf(Props.Create<Planner>(_name, _handlers.Ref, journal));

    private void Expect(params string[] texts) =>
        Assert.Equal(texts, texts.Select(_ => _handlers.ExpectMsg<string>()).ToArray());

    private async Task<List<string>> KeysAsync() =>
        await _reminders.ListAsync(_to).Select(reminder => reminder.Key).ToListAsync();

    private async Task NothingAsync(TimeSpan time)
    {
        await _kit.AdvanceAsync(time).WaitAsync(Patience.Limit);
        Assert.False(_probe.HasMessages);
    }

    // Exactly after that time, and alone.
    private async Task<Reminder> NextAsync(TimeSpan time)
    {
        await NothingAsync(time - Tick);
        await _kit.AdvanceAsync(Tick);
        var reminder = _probe.ExpectMsg<Reminder>(TimeSpan.Zero);
        await NothingAsync(TimeSpan.Zero);
        return reminder;
    }

    private sealed class Changing
    {
        public Changing()
        {
            if (IsChanged) throw new NotSupportedException("This version cannot read it.");
        }

        public static bool IsChanged { get; set; }
    }

    private sealed class Unreadable
    {
        public Unreadable(int first) => Sum = first;

        public Unreadable(int first, int second) => Sum = first + second;

        public int Sum { get; }
    }
}
