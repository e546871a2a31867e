using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Persistence.Journal;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Mending;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.Cluster.Tests.Projections.ProjectingApplication;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>
/// Projections on one embedded server. Each test has a tag of its own, and names its projection so.
/// </summary>
[Needs(Need.RealTime)]
public sealed class RunningProjectionTests(RunningProjectionTests.Embedded embedded)
    : IClassFixture<RunningProjectionTests.Embedded>
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(1);

    private readonly ProjectingApplication _app = embedded.Application;

    private RaftProjections Projections => _app.Projections;

    [Fact]
    public async Task Old_and_new_events_of_the_tag_are_handled_once_and_in_order()
    {
        await _app.WriteNumbersAsync("order", ids: 20, first: 1, count: 3);
        await _app.WriteAsync("order0-other", "other", 7);

        Projections.Start("order", Copy, new() { Tag = "order" });
        await _app.WriteNumbersAsync("order", ids: 20, first: 4, count: 3);

        await _app.AssertCopiedAsync("order", ids: 20, count: 6);
        Assert.Equal(HealthStatus.Healthy, (await Projections.CheckHealthAsync("order")).Status);
        Assert.Equal(0, await Projections.GetTotalAsync("order", "coun"));
    }

    [Fact]
    public async Task The_handler_gets_only_the_named_types()
    {
        await _app.WriteAsync("typed", "typed", 1, "text", new Version(1, 2), 2);

        Projections.Start("typed", Copy, new() { Tag = "typed", EventTypes = [typeof(int)] });
        await Projections.WaitForEndAsync("typed", Patience.Limit);

        Assert.Equal([1, 2], await _app.EventsAsync("copy-typed"));
    }

    [Fact]
    public async Task Totals_are_read_by_prefix_and_in_pages()
    {
        await _app.WriteAsync("pages", "pages", "a", "b/", "b/2", "b/1", "b/1", "c");
        Projections.Start("pages", (envelope, context) =>
        {
            context.Add((string)envelope.Event, 1);
            return Task.CompletedTask;
        }, new() { Tag = "pages" });
        await Projections.WaitForEndAsync("pages", Patience.Limit);

        Assert.Equal([new("b/", 1), new("b/1", 2)], await Projections.ListTotalsAsync("pages", "b/", 2));
        Assert.Equal([new("b/2", 1)], await Projections.ListTotalsAsync("pages", "b/", 2, after: "b/1"));
        Assert.Equal([new("c", 1)], await Projections.ListTotalsAsync("pages", "c", 9, after: "a"));
    }

    [Fact]
    public async Task A_projection_does_not_see_its_own_output_but_another_does()
    {
        await _app.WriteAsync("echo", "echo", 1, 2);

        Projections.Start("echo", (envelope, context) =>
        {
            context.Emit("echo-out", new Tagged(envelope.Event, ["echo"]));
            return Task.CompletedTask;
        }, new() { Tag = "echo" });
        await Projections.WaitForEndAsync("echo", Patience.Limit);
        Projections.Start("listener", Copy, new() { Tag = "echo" });
        await Projections.WaitForEndAsync("listener", Patience.Limit);
        await Projections.WaitForEndAsync("echo", Patience.Limit);

        Assert.Equal([1, 2], await _app.EventsAsync("echo-out"));
        Assert.Equal([1, 2], await _app.EventsAsync("copy-echo-out"));
    }

    [Fact]
    public async Task An_emitted_event_stops_a_live_actor_of_its_id_and_the_successor_continues()
    {
        var live = _app.Open("copy-shared");
        await live.Ask("before", Patience.Limit);
        await _app.WriteAsync("shared", "shared", "emitted");
        Projections.Start("shared", Copy, new() { Tag = "shared" });
        await Projections.WaitForEndAsync("shared", Patience.Limit);

        Assert.IsType<WriterConflictException>(await live.Ask<object>("unaware", Patience.Limit));
        await _app.Open("copy-shared").Ask("after", Patience.Limit);

        Assert.Equal(["before", "emitted", "after"], await _app.EventsAsync("copy-shared"));
    }

    [Fact]
    public async Task A_failing_event_is_retried_and_named_while_other_workers_continue()
    {
        var isRepaired = new TaskCompletionSource();
        await _app.WriteAsync("a", "retry", 1, 2, 3);   // In slice 300.
        await _app.WriteAsync("c", "retry", 1);         // In slice 82.

        Projections.Start("retry", async (envelope, context) =>
        {
            await Copy(envelope, context);
            if (envelope.Event is 2 && !isRepaired.Task.IsCompleted) throw new IOException("no database");
        }, new() { Tag = "retry", Workers = 4, MinBackoff = Soon, MaxBackoff = 50 * Soon });
        await Within.Eventually(
            "all else is done", () => Projections.GetTotalAsync("retry", "count"), n => n == 2);

        // After a slow handler, the worker stores the first event before it tries the second.
        await Within.Eventually(
            "it fails", () => Projections.GetStatusAsync("retry"), status => status.Failures.Count > 0);
        var health = await Projections.CheckHealthAsync("retry");
        Assert.Equal(HealthStatus.Degraded, health.Status);
        Assert.Matches("retries event 2 of \"a\" at offset .*IOException: no database", health.Description);
        await Assert.ThrowsAsync<TimeoutException>(() => Projections.WaitForEndAsync("retry", 20 * Soon));

        isRepaired.SetResult();
        Assert.Empty((await Projections.WaitForEndAsync("retry", Patience.Limit)).Failures);
        Assert.Equal([1, 2, 3], await _app.EventsAsync("copy-a"));
    }

    [Fact]
    public async Task A_mended_event_reaches_the_handler_and_one_that_is_none_is_passed()
    {
        await _app.WriteAsync("mended", "mended", "first", new Unreadable(), new Unreadable());

        Projections.Start("mended", Copy, new() { Tag = "mended", EventTypes = [typeof(string)] });

        Assert.Equal(0, (await Projections.WaitForEndAsync("mended", Patience.Limit)).Skipped);
        Assert.Equal(["first", "second"], await _app.EventsAsync("copy-mended"));
    }

    [Fact]
    public async Task Events_that_fail_or_cannot_be_read_or_stored_are_skipped_and_recorded()
    {
        var calls = new ConcurrentBag<object>();
        await _app.WriteAsync("skip", "skip", "throws", new Unreadable(), "large", "long id", "good");

        Projections.Start("skip", async (envelope, context) =>
        {
            calls.Add(envelope.Event);
            await Copy(envelope, context);
            if (envelope.Event is "throws") throw new IOException(new string('é', 5000));
            if (envelope.Event is "large") context.Emit("large", new byte[3_000_000]);
            if (envelope.Event is "long id") context.Emit(new string('x', 5000), 1);
        }, new() { Tag = "skip", OnFailure = ProjectionFailure.Skip, Attempts = 2, MinBackoff = Soon });

        Assert.Equal(4, (await Projections.WaitForEndAsync("skip", Patience.Limit)).Skipped);
        Assert.Equal(2, calls.Count(call => call is "throws"));
        Assert.Equal(["good"], await _app.EventsAsync("copy-skip"));
        Assert.Equal(1, await Projections.GetTotalAsync("skip", "count"));
        Assert.Collection(
            await Projections.GetSkippedAsync("skip")
                .Select(e => $"{e.PersistenceId} {e.SequenceNr} {e.Error}").ToListAsync(),
            line => Assert.StartsWith("skip 1 IOException: éé", line, StringComparison.Ordinal),
            line => Assert.Matches("^skip 2 .*cannot be deserialized", line),
            line => Assert.Matches("^skip 3 .*2097152", line),
            line => Assert.Matches("^skip 4 .*the limit is 4096", line));

        await RaftPersistence.Get(_app.System).EraseAsync("skip");
        Assert.Empty(await Projections.GetSkippedAsync("skip").ToListAsync());
    }

    [Fact]
    public async Task A_paused_projection_gets_nothing_and_lags_and_a_reset_one_begins_again()
    {
        var seen = new ConcurrentQueue<object>();
        Projections.Start("pause", (envelope, context) =>
        {
            seen.Enqueue(envelope.Event);
            context.Add("sum", (int)envelope.Event * 0.1m);
            return Task.CompletedTask;
        }, new() { Tag = "pause", AllowsUnusedTag = true });
        await _app.WriteAsync("pause", "pause", 1);
        var first = (await Projections.WaitForEndAsync("pause", Patience.Limit)).Offset;

        await Projections.PauseAsync("pause", Patience.Limit);
        await _app.WriteAsync("pause", "pause", 2);
        await Within.Eventually("the gauge shows a lag", () => Lag("pause") > 0);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => Projections.WaitForEndAsync("pause", Patience.Limit));
        Assert.Equal([1], seen);

        await Projections.ResumeAsync("pause");
        await Projections.WaitForEndAsync("pause", Patience.Limit);
        await Projections.ResetAsync("pause");
        await Projections.WaitForEndAsync("pause", Patience.Limit);
        Assert.Equal([KeyValuePair.Create("sum", 0.3m)], await Projections.GetTotalsAsync("pause"));

        await Projections.ResetAsync("pause", first);
        await Projections.WaitForEndAsync("pause", Patience.Limit);
        Assert.Equal([1, 2, 1, 2, 2], seen);
    }

    [Fact]
    public async Task A_pause_ends_only_after_the_running_handler()
    {
        TaskCompletionSource entered = new(), released = new();
        Projections.Start("busy", async (envelope, context) =>
        {
            entered.TrySetResult();
            await released.Task;
            await Copy(envelope, context);
        }, new() { Tag = "busy", AllowsUnusedTag = true });
        await _app.WriteNumbersAsync("busy", ids: 1, first: 1, count: 1);
        await entered.Task.WaitAsync(Patience.Limit);

        var early = await Assert.ThrowsAsync<TimeoutException>(() => Projections.PauseAsync("busy", Soon));
        Assert.Contains("is paused, but worker", early.Message);

        released.SetResult();
        await Projections.PauseAsync("busy", Patience.Limit);
        await Projections.ResumeAsync("busy");
        await _app.AssertCopiedAsync("busy", ids: 1, count: 1);
    }

    [Fact]
    public async Task A_handler_that_blocks_its_thread_is_named_skipped_and_awaited_by_a_pause()
    {
        using var released = new ManualResetEventSlim();
        await _app.WriteAsync("blocked\n", "blocked", "blocks", "second");
        Projections.Start("blocked", (envelope, context) =>
        {
            if (envelope.Event is "blocks") released.Wait(Patience.Limit);
            return Copy(envelope, context);
        }, new() { Tag = "blocked", MaxLag = Soon });

        var status = await Within.Eventually(
            "it is named", () => Projections.GetStatusAsync("blocked"), seen => seen.Failures.Count > 0);
        var health = await Projections.CheckHealthAsync("blocked");
        Assert.Contains(@"It has been handling event 1 of ""blocked\n"" at offset", health.Description);

        // The skip ends the claim, so only this process knows of the handler.
        await Projections.SkipAsync("blocked", status.Offset + 1);
        await Assert.ThrowsAsync<TimeoutException>(() => Projections.PauseAsync("blocked", 100 * Soon));
        await Projections.ResumeAsync("blocked");
        await Projections.WaitForEndAsync("blocked", Patience.Limit);

        released.Set();
        await Projections.PauseAsync("blocked", Patience.Limit);
        Assert.Equal(["second"], await _app.EventsAsync("copy-blocked\n"));
    }

    [Fact]
    public async Task A_handler_schedules_and_cancels_reminders_which_an_erase_removes()
    {
        var (reminders, to) = (RaftReminders.Get(_app.System), Recipient.Actor("dunning"));
        var day = TimeSpan.FromDays(1);
        reminders.Register(to.Name, _app.Open("dunning"));
        await _app.WriteAsync("remind", "remind", "a", "b", "unless", "cancel", "unknown", "too late", "c");

        Projections.Start("remind", (envelope, context) =>
        {
            context.ChangeReminder(envelope.Event switch
            {
                "unless" => ReminderChange.ScheduleUnlessExists(to, "a", "second", day),
                "cancel" => ReminderChange.Cancel(to, "b"),
                "unknown" => ReminderChange.Schedule(Recipient.Actor("nobody"), "k", "first", day),
                "too late" => ReminderChange.Schedule(to, "k", "first", 50_000 * day),
                var key => ReminderChange.Schedule(to, (string)key, "first", day),
            });
            return Task.CompletedTask;
        }, new() { Tag = "remind", OnFailure = ProjectionFailure.Skip, Attempts = 1 });
        await Projections.WaitForEndAsync("remind", Patience.Limit);

        Assert.Equal(
            ["a first", "c first"],
            await reminders.ListAsync(to).Select(one => $"{one.Key} {one.Message}").ToListAsync());
        Assert.Collection(
            await Projections.GetSkippedAsync("remind").Select(e => $"{e.SequenceNr} {e.Error}")
                .ToListAsync(),
            line => Assert.Matches("^5 ReminderRefusedException: Unknown recipient", line),
            line => Assert.Matches("^6 .*out of range", line));
        await RaftPersistence.Get(_app.System).EraseAsync("remind");
        Assert.Empty(await reminders.ListAsync(to).ToListAsync());
    }

    [Fact]
    public async Task Totals_beyond_one_command_and_one_page_are_complete()
    {
        await _app.WriteNumbersAsync("many", ids: 1, first: 1, count: 4);

        Projections.Start("many", (envelope, context) =>
        {
            for (var key = 0; key < 200; key++) context.Add($"{envelope.Event} {key}".PadRight(4000), -key);
            return Task.CompletedTask;
        }, new() { Tag = "many" });
        await Projections.WaitForEndAsync("many", Patience.Limit);

        var totals = await Projections.GetTotalsAsync("many");
        Assert.Equal((800, -4 * 19_900m), (totals.Count, totals.Values.Sum()));
    }

    [Fact]
    public async Task Bad_input_gets_an_error_that_names_it()
    {
        Projections.Start("twice", Copy, new() { Tag = "twice", AllowsUnusedTag = true });

        Assert.Contains(
            "already", Assert.Throws<ArgumentException>(() => Projections.Start("twice", Copy)).Message);
        Assert.Contains(
            "letters", Assert.Throws<ArgumentException>(() => Projections.Start("a b", Copy)).Message);
        var wrong = new ProjectionOptions { Tag = "", Workers = 1025, Attempts = 0, JournalPluginId = "no" };
        var refusal = Assert.Throws<RaftConfigurationException>(() => Projections.Start("x", Copy, wrong));
        Assert.Equal(4, refusal.Mistakes.Count);
        await Assert.ThrowsAsync<KeyNotFoundException>(
            () => Projections.PauseAsync("unknown", Patience.Limit));
        await Assert.ThrowsAsync<KeyNotFoundException>(() => Projections.GetTotalAsync("unknown", "count"));
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(
            () => Projections.ResetAsync("twice", 1_000_000));
    }

    private static double Lag(string name)
    {
        var lag = 0.0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "raft.projection.lag") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>(
            (_, value, tags, _) => lag += Equals(tags[0].Value, name) ? value : 0);
        listener.Start();
        listener.RecordObservableInstruments();
        return lag;
    }

    public sealed class Embedded : IAsyncLifetime, IDisposable
    {
        private readonly TempFolder _folder = new();

        // The tests store unreadable events, as an earlier release did.
        public Embedded() => Application = new(ActorSystem.Create(
            "shop",
            BootstrapSetup.Create().WithConfig(ConfigOf($"{At(_folder["journal"])}read-back = off", ""))
                .And(new EventMenderSetup(Mend))));

        internal ProjectingApplication Application { get; }

        public Task InitializeAsync() => Task.CompletedTask;

        public Task DisposeAsync() => Application.DisposeAsync().AsTask();

        public void Dispose() => _folder.Dispose();

        private static string? Mend(UnreadableEvent unreadable) =>
            unreadable.PersistenceId != "mended" ? throw unreadable.Error
            : unreadable.SequenceNr == 2 ? "second"
            : null;
    }

    private sealed class Unreadable
    {
        private readonly int _value = 1;

        public int Value { get => _value; init => throw new NotSupportedException($"{value} is outdated"); }
    }
}
