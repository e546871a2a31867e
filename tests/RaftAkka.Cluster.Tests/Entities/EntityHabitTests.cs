using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using static RaftAkka.Cluster.Tests.Entities.TwoNodes;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>Callbacks can await, and Akka's habits work.</summary>
[Collection(nameof(TwoNodes))]
public sealed class EntityHabitTests(TwoNodes nodes)
{
    public enum Habit
    {
        AsyncLambda, NestedTask, AsyncCallback, TaskInCallback, Defer, AsyncDefer, Passivate, AwaitsAtStart,
        PipeTo, Timer, PipedFailure, UnhandledPipedFailure, LeavesThread, StashesLate, StopsWhileAwaiting,
        Refuses, StoresAfterRefusal, ThrowsAtStart, NamesSnapshots, TakesAll, NamesReminder,
        RemindedByTask, RemindedByValueTask, RemindedByAsyncVoid, RemindedInTask, RemindedThrows, Pauses,
        DefersAfterRejection, ForgetsAwait,
    }

    [Theory]
    [InlineData(Habit.AsyncLambda), InlineData(Habit.NestedTask), InlineData(Habit.AsyncCallback)]
    [InlineData(Habit.TaskInCallback), InlineData(Habit.Defer), InlineData(Habit.AsyncDefer)]
    [InlineData(Habit.Passivate), InlineData(Habit.AwaitsAtStart), InlineData(Habit.TakesAll)]
    public async Task Queued_commands_keep_their_order_and_each_gets_its_own_answer(Habit habit)
    {
        var entity = nodes.Start<Diary>(habit);

        var answers = await Task.WhenAll("abcde".Select(letter => entity.AskAsync($"{letter}")));

        Assert.Equal(["a", "ab", "abc", "abcd", "abcde"], answers);
    }

    [Theory]
    [InlineData(Habit.PipeTo, "a"), InlineData(Habit.Timer, "a"), InlineData(Habit.PipedFailure, "Down.")]
    public async Task A_later_message_answers_the_first_sender(Habit habit, string expected)
    {
        var sender = new Recorder(nodes.Home.System);
        var entity = nodes.Start<Diary>(habit);

        entity.Tell("a", sender);
        await entity.AskAsync(new Read());
        nodes.Home.Scheduler.Advance(TimeSpan.Zero);

        Assert.Equal(expected, await sender.FirstAsync());
    }

    [Theory]
    [InlineData(Habit.AsyncLambda, EntityFailure.Faulted, "Down. The command has stored no event.")]
    [InlineData(Habit.NestedTask, EntityFailure.Faulted, "Down. The command has stored no event.")]
    [InlineData(Habit.AsyncCallback, EntityFailure.Faulted, "Down. The command may have stored events.")]
    [InlineData(Habit.AsyncDefer, EntityFailure.Faulted, "Down. The command may have stored events.")]
    [InlineData(Habit.ThrowsAtStart, EntityFailure.Faulted, "cannot recover: Down.")]
    [InlineData(Habit.UnhandledPipedFailure, EntityFailure.Faulted, "HttpRequestException: Down.")]
    [InlineData(Habit.LeavesThread, EntityFailure.Faulted, "outside the entity's handler")]
    [InlineData(Habit.StashesLate, EntityFailure.Faulted, "Call Stash in its handler")]
    [InlineData(Habit.StopsWhileAwaiting, EntityFailure.OutcomeUnknown, "before the command's handler")]
    public async Task What_fails_is_answered_with_its_reason(Habit habit, EntityFailure kind, string fact)
    {
        var failure = await nodes.Start<Diary>(habit).FailAsync("fail");

        Assert.Contains(fact, failure.Message);
        Assert.Equal(kind, failure.Failure);
    }

    [Theory]
    [InlineData(Habit.Refuses), InlineData(Habit.StoresAfterRefusal)]
    public async Task A_refused_command_gets_exactly_its_reason_and_stores_nothing(Habit habit)
    {
        var entity = nodes.Start<Diary>(habit);

        var refusal = await entity.FailAsync("Zu spät {0}");

        Assert.Equal((EntityFailure.Refused, "Zu spät {0}"), (refusal.Failure, refusal.Message));
        Assert.Equal("", await entity.AskAsync(new Read()));
    }

    [Fact]
    public async Task A_handler_that_names_the_outcome_of_a_snapshot_gets_it()
    {
        var entity = nodes.Start<Diary>(Habit.NamesSnapshots);

        await entity.AskAsync("a");
        await entity.AskAsync("b");

        await nodes.Home.WaitForEventsAsync(entity.Id, 3);
        Assert.Equal("ab2", await entity.AskAsync(new Read()));
    }

    [Theory]
    [InlineData(Habit.RemindedByTask), InlineData(Habit.RemindedByValueTask)]
    [InlineData(Habit.RemindedByAsyncVoid), InlineData(Habit.RemindedInTask)]
    public async Task A_reminder_ends_only_if_its_handler_does(Habit habit)
    {
        var entity = nodes.Start<Diary>(habit);

        await entity.RemindAsync("fail");
        Assert.Equal("", await entity.AskAsync(new Read()));
        Assert.Single(await entity.PendingAsync());

        await entity.RemindAsync("a");
        Assert.Equal("a", await entity.AskAsync(new Read()));
        Assert.Empty(await entity.PendingAsync());
    }

    [Theory]
    [InlineData(Habit.RemindedThrows), InlineData(Habit.NamesReminder)]
    public async Task A_reminder_that_is_not_acknowledged_stays_pending(Habit habit)
    {
        var entity = nodes.Start<Diary>(habit);

        await entity.RemindAsync("a");

        Assert.Equal("", await entity.AskAsync(new Read()));
        Assert.Single(await entity.PendingAsync());
    }

    [Fact]
    public async Task A_reminder_whose_handler_throws_is_named_with_the_exception()
    {
        var entity = nodes.Start<Diary>(Habit.RemindedThrows);

        await entity.RemindAsync("a");
        await entity.AskAsync(new Read());

        Assert.Contains(
            nodes.Home.LinesWith("has thrown FormatException for the String in the reminder"),
            line => line.Contains($"{entity.Id}/", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_stashed_reminder_stays_pending_until_the_earlier_behaviour_handles_it()
    {
        var entity = nodes.Start<Diary>(Habit.Pauses);
        await entity.AskAsync("pause");

        await entity.RemindAsync("a");
        Assert.Equal("paused", await entity.AskAsync(new Read()));
        Assert.Single(await entity.PendingAsync());

        entity.Tell("resume");
        Assert.Equal("a", await entity.AskAsync(new Read()));
        Assert.Empty(await entity.PendingAsync());
    }

    [Fact]
    public async Task A_deferred_handler_also_runs_after_a_rejected_write()
    {
        var entity = nodes.Start<Diary>(Habit.DefersAfterRejection);

        await entity.FailAsync("a");

        Assert.Equal("a", await entity.AskAsync(new Read()));
    }

    [Fact]
    public async Task A_task_that_outlives_its_handler_stores_nothing_and_the_log_says_so()
    {
        const string Error = "outside the entity's handler";
        var entity = nodes.Start<Diary>(Habit.ForgetsAwait);
        var errors = nodes.Home.LinesWith(Error).Count;

        entity.Tell("a");
        await nodes.Home.WaitForLinesAsync(Error, errors + 1);

        Assert.Equal("", await entity.AskAsync(new Read()));
        Assert.Equal("", await entity.AskAsync(new Read()));
    }

    private sealed record Read;

    private sealed record Later(string Text, IActorRef ReplyTo);

    private sealed class Diary : PersistentEntity<string>, IWithTimers
    {
        public Diary(string id, Habit habit) : base(id, "")
        {
            Command<Read>(_ => Answer(State));
            Command<Later>(later => StoreAll([later.Text], [], () => later.ReplyTo.Tell(State)));
            Register(habit);
            if (habit == Habit.TakesAll) CommandAny(message => Store($"{message}"));
            else Command<string>(text => OnText(habit, text));
        }

        public ITimerScheduler Timers { get; set; } = null!;

        protected override int SnapshotInterval => 2;

        protected override string Apply(string state, object stored) => state + stored;

        private static async Task<string> LookUpAsync(string text)
        {
            await CallServiceAsync();
            return text == "fail" ? throw new HttpRequestException("Down.") : text;
        }

        private void Register(Habit habit)
        {
            switch (habit)
            {
                case Habit.AsyncLambda:
#pragma warning disable AK2003 // Akka's own classes cannot await here.
                    Command<string>(async text => Store(await LookUpAsync(text)));
#pragma warning restore AK2003
                    break;
                case Habit.AwaitsAtStart or Habit.ThrowsAtStart:
                    RecoverAny(async _ => await LookUpAsync(habit == Habit.ThrowsAtStart ? "fail" : ""));
                    break;
                case Habit.PipedFailure:
                    Command<Status.Failure>(failure => Answer(failure.Cause.GetBaseException().Message));
                    break;
                case Habit.NamesSnapshots:
                    Command<SaveSnapshotSuccess>(saved => Store($"{saved.Metadata.SequenceNr}"));
                    break;
                case Habit.NamesReminder:
                    Command<Reminder>(reminder => Store(reminder.Key));
                    break;
                case Habit.RemindedByTask or Habit.Pauses:
                    Reminded<string>(async text => await StoreAndLookUpAsync(text));
                    break;
                case Habit.RemindedByValueTask:
                    Reminded<string>(text => new ValueTask(StoreAndLookUpAsync(text)));
                    break;
                case Habit.RemindedByAsyncVoid:
                    Reminded<string>(text => OnReminder(text));
                    break;
                case Habit.RemindedInTask:
                    Reminded<string>(text => RunTask(() => StoreAndLookUpAsync(text)));
                    break;
                case Habit.RemindedThrows:
                    Reminded<string>(_ => throw new FormatException());
                    break;
            }
        }

        private void OnText(Habit habit, string text)
        {
            var sender = Sender;
            switch (habit)
            {
                case Habit.NestedTask:
                    RunTask(async () =>
                    {
                        await CallServiceAsync();
                        RunTask(async () => Store(await LookUpAsync(text)));
                    });
                    break;
                case Habit.AsyncCallback:
                    StoreAll([text], [], async () => await LookUpAndAnswerAsync(text));
                    break;
                case Habit.TaskInCallback:
                    StoreAll([""], [], () => RunTask(async () => Store(await LookUpAsync(text))));
                    break;
                case Habit.Defer:
                    StoreAll([text], [], () => { });
                    DeferAsync(text, _ => Answer(State));
                    break;
                case Habit.AsyncDefer:
                    StoreAll([text], [], () => { });
                    DeferAsync(text, LookUpAndAnswerAsync);
                    break;
                case Habit.Passivate:
                    StoreAll([text], [], async () => await LookUpAndAnswerAsync(text));
                    Context.Parent.Tell(new Passivate(PoisonPill.Instance));
                    break;
                case Habit.PipeTo:
                    LookUpAsync(text).PipeTo(Self, sender, found => new Later(found, sender));
                    break;
                case Habit.PipedFailure or Habit.UnhandledPipedFailure:
                    LookUpAsync("fail").PipeTo(Self, sender);
                    break;
                case Habit.Timer:
                    Timers.StartSingleTimer("later", new Later(text, sender), TimeSpan.Zero);
                    break;
                case Habit.LeavesThread:
                    RunTask(() => Task.Run(() => Store(text)));
                    break;
                case Habit.StashesLate:
                    StoreAll([text], [], Stash.Stash);
                    break;
                case Habit.StopsWhileAwaiting:
                    RunTask(() => new TaskCompletionSource().Task);
                    Context.Stop(Self);
                    break;
                case Habit.Refuses or Habit.StoresAfterRefusal:
                    RefuseCommand(text);
                    if (habit == Habit.StoresAfterRefusal) Store(text);
                    break;
                case Habit.DefersAfterRejection:
                    Store(new string('x', 3_000_000));
                    DeferAsync(text, _ => Store(text));
                    break;
                case Habit.ForgetsAwait:
                    var service = new TaskCompletionSource();
                    RunTask(() => Task.FromResult(StoreAfterAsync(service.Task, text)));
                    Task.Run(service.SetResult);
                    break;
                case Habit.Pauses:
                    BecomeStacked(Paused);
                    Answer("paused");
                    break;
                default:
                    Store(text);
                    break;
            }
        }

        private void Paused()
        {
            Reminded<string>(_ => Stash.Stash());
            Command<Read>(_ => Answer("paused"));
            Command<string>(_ =>
            {
                UnbecomeStacked();
                Stash.UnstashAll();
            });
        }

        private async void OnReminder(string text) => await StoreAndLookUpAsync(text);

        private async Task StoreAfterAsync(Task service, string text)
        {
            await service;
            Store(text);
        }

        private async Task StoreAndLookUpAsync(string text)
        {
            await CallServiceAsync();
            Store(text);
            await LookUpAsync(text);
        }

        private async Task LookUpAndAnswerAsync(string text)
        {
            await LookUpAsync(text);
            Answer(State);
        }
    }
}
