using System.Text;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using static RaftAkka.Cluster.Tests.Entities.TwoNodes;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An answer waits for its handler's write, in whichever order the handler makes them.</summary>
[Collection(nameof(TwoNodes))]
public sealed class HeldAnswerTests(TwoNodes nodes)
{
    public enum Place { Handler, AsyncHandler, AfterAwait, AsyncLambda, Callback, AsyncCallback }

    public enum Fault { None, Rejected, Conflict, ApplyThrows }

    public static TheoryData<Place, string, Fault> Handlers()
    {
        string[] orders = ["store answer", "answer store", "store uncopyable", "uncopyable store"];
        var all = new TheoryData<Place, string, Fault>();
        foreach (var place in Enum.GetValues<Place>())
            foreach (var steps in orders)
                foreach (var fault in Enum.GetValues<Fault>())
                    all.Add(place, steps, fault);
        return all;
    }

    [Theory, MemberData(nameof(Handlers))]
    public async Task The_caller_hears_of_a_success_exactly_if_the_event_is_stored(
        Place place, string steps, Fault fault)
    {
        var entity = nodes.Start<Booking>(place, fault, Task.CompletedTask);
        await entity.AskAsync(0);
        if (fault == Fault.Conflict) await StartRival(entity.Id).AskEntityAsync<int>(1, Patience.Limit);

        var failure = await Record.ExceptionAsync(() => entity.AskAsync(steps));

        var events = await nodes.Home.EventsAsync(entity.Id);
        Assert.Equal(fault == Fault.None, events.Any(one => one.Event is "booked"));
        Assert.Equal(fault == Fault.None ? null : typeof(EntityException), failure?.GetType());
        Assert.DoesNotContain("has not answered", failure?.Message ?? "");
    }

    [Theory]
    [InlineData("answer answer store", Fault.None, "ok ok 1")]
    [InlineData("store answer tell", Fault.None, "ok told 1")]
    [InlineData("store await answer", Fault.Rejected, "Rejected 0")]
    [InlineData("answer answer store", Fault.Rejected, "Rejected 0")]
    [InlineData("store answer throw", Fault.None, "Faulted 1")]
    [InlineData("answer throw", Fault.None, "ok Faulted 0")]
    [InlineData("answer tell tell", Fault.None, "ok told told 0")]
    [InlineData("await answer tell", Fault.None, "ok told 0")]
    public async Task An_actor_gets_its_replies_in_order_and_one_failure_in_place_of_all_answers(
        string steps, Fault fault, string expected)
    {
        var entity = nodes.Start<Booking>(Place.AsyncHandler, fault, Task.CompletedTask);
        var caller = new Recorder(nodes.Home.System);

        entity.Tell(steps, caller);
        entity.Tell(0, caller);
        await entity.AskAsync(0);

        var replies = caller.Messages
            .Select(one => one is Status.Failure { Cause: EntityException e } ? e.Failure : one);
        Assert.Equal(expected, string.Join(' ', replies));
    }

    [Theory]
    [InlineData(Place.AsyncHandler), InlineData(Place.AfterAwait), InlineData(Place.AsyncLambda)]
    public async Task An_answer_before_an_await_leaves_and_its_class_gets_one_warning(Place place)
    {
        var heard = new TaskCompletionSource();
        var entity = nodes.Start<HastyBooking>(place, heard.Task);

        Assert.Equal("ok", await entity.AskAsync("answer await store"));
        heard.SetResult();

        Assert.Equal(1, await entity.AskAsync(0));
        Assert.Single(nodes.Home.LinesWith("HastyBooking has answered a String"));
    }

    [Theory, InlineData("store answer ask"), InlineData("answer block"), InlineData("answer ask")]
    public async Task A_handler_can_ask_its_caller_while_its_answer_is_held(string steps)
    {
        var heard = new Recorder(nodes.Home.System);
        var caller = nodes.Home.System.ActorOf(Props.Create(() => new Agreeing(heard)));
        var entity = nodes.Start<Booking>(Place.AsyncHandler, Fault.None, Task.CompletedTask);

        entity.Tell(steps, caller);

        await entity.AskAsync(0);
        Assert.Equal("ok", await heard.FirstAsync());
    }

    [Fact]
    public async Task A_stop_makes_the_outcome_unknown_only_if_the_answer_waits_for_a_write()
    {
        var reader = nodes.Start<Booking>(Place.AfterAwait, Fault.None, Task.CompletedTask);
        var writer = nodes.Start<Booking>(Place.Handler, Fault.None, Task.CompletedTask);

        Assert.Equal("ok", await reader.AskAsync("stop answer"));
        Assert.Equal(EntityFailure.OutcomeUnknown, (await writer.FailAsync("store answer stop")).Failure);
    }

    [Fact]
    public async Task A_duplicate_gets_the_present_state_and_not_the_answer_of_its_rejected_run()
    {
        var entity = nodes.Start<Booking>(Place.Handler, Fault.None, Task.CompletedTask);

        Assert.Equal("ok", await entity.AskAsync("store answer", "key"));
        Assert.Equal(1, await entity.AskAsync("store answer", "key"));
    }

    [Fact]
    public async Task A_bounded_recovery_answers_with_its_earlier_state_until_an_erase()
    {
        var live = StartRival("as-of");
        await live.AskEntityAsync<int>(1, Patience.Limit);
        var earlier = nodes.Home.System.ActorOf(Props.Create(() => new FirstBooking("as-of")));
        await earlier.AskEntityAsync<int>(0, Patience.Limit);

        await live.AskEntityAsync<int>(1, Patience.Limit);
        Assert.Equal(1, await earlier.AskEntityAsync<int>(0, Patience.Limit));

        await RaftPersistence.Get(nodes.Home.System).EraseAsync("as-of");
        Assert.Equal(0, await earlier.AskEntityAsync<int>(0, EntityCommandId.New(), Patience.Limit));
    }

    private IActorRef StartRival(string id) =>
        nodes.Home.System.ActorOf(Props.Create(() => new Purse(id, Purse.Way.Plain)));

    private sealed class Agreeing : ReceiveActor
    {
        public Agreeing(IActorRef heard)
        {
            Receive<bool>(question => Sender.Tell(question));
            ReceiveAny(heard.Forward);
        }
    }

    private sealed class Uncopyable
    {
        [System.Text.Json.Serialization.JsonIgnore, Newtonsoft.Json.JsonIgnore]
        public StringBuilder Cache { get; } = new();
    }

    private sealed class HastyBooking(string id, Place place, Task service)
        : Booking(id, place, Fault.None, service);

    private sealed class FirstBooking(string id) : Booking(id, Place.Handler, Fault.None, Task.CompletedTask)
    {
        public override Recovery Recovery => new(SnapshotSelectionCriteria.None, toSequenceNr: 1);
    }

    /// <summary>A text lists the statements of its handler. A number reads the count of events.</summary>
    private class Booking : PersistentEntity<List<int>>
    {
        private readonly Fault _fault;
        private readonly Task _service;

        public Booking(string id, Place place, Fault fault, Task service) : base(id, [])
        {
            _fault = fault;
            _service = service;
            Command<int>(_ => Answer(State.Count));
            Command<string>(_ => place == Place.Handler, Run);
            Command<string>(_ => place == Place.Callback, steps => StoreAll(["begun"], [], () => Run(steps)));
            CommandAsync<string>(_ => place == Place.AsyncHandler, RunAsync);
            CommandAsync<string>(_ => place == Place.AfterAwait, RunLaterAsync);
            Command<string>(_ => place == Place.AsyncLambda, RunLater);
            Command<string>(steps => StoreAll(["begun"], [], async () => await RunLaterAsync(steps)));
        }

        protected override object AnswerForRepetition(object command) => State.Count;

        protected override List<int> Apply(List<int> state, object stored) =>
            _fault == Fault.ApplyThrows && stored is "booked" ? throw new FormatException() : [.. state, 1];

        private async void RunLater(string steps) => await RunLaterAsync(steps);

        private async Task RunLaterAsync(string steps)
        {
            await CallServiceAsync();
            await RunAsync(steps);
        }

        private async Task RunAsync(string steps)
        {
            var caller = Sender;
            foreach (var step in steps.Split(' '))
            {
                if (step == "await") await Task.WhenAll(_service, CallServiceAsync());
                else if (step == "ask") await caller.Ask(true, Patience.Limit);
                else if (step == "block") caller.Ask(true, Patience.Limit).Wait();
                else if (step == "tell") caller.Tell("told", ActorRefs.NoSender);
                else Run(step);
            }
        }

        private void Run(string steps)
        {
            foreach (var step in steps.Split(' '))
            {
                if (step == "store") StoreAll(["booked"], Changes(), () => { });
                else if (step == "stop") Context.Stop(Self);
                else if (step == "throw") throw new FormatException();
                else Answer(step == "answer" ? "ok" : new Uncopyable());
            }
        }

        private ReminderChange[] Changes() =>
            _fault == Fault.Rejected ? [Send(Recipient.Entity("unknown", "1"), "mail")] : [];
    }
}
