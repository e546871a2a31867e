using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Cluster.Tests.AkkaInternals;

/// <summary>What we assume of Akka's references and cells.</summary>
public sealed class ActorAdapterTests : TimerlessTestKit
{
    private readonly IActorRef _actor;

    public ActorAdapterTests()
    {
        _actor = Sys.ActorOf(Props.Create(() => new Runner(TestActor)), "runner");
        ExpectMsg("started");

        // The guardian starts the actor before it gives the cell to the reference, in one turn.
        ActorTree.UserGuardianOf(Extended).Tell(new Identify(null), TestActor);
        ExpectMsg<ActorIdentity>();
    }

    private ExtendedActorSystem Extended => (ExtendedActorSystem)Sys;

    private LocalCell Cell => LocalCell.Of(_actor)!.Value;

    [Fact]
    public void The_tree_leads_from_the_guardian_to_an_actor_and_its_props()
    {
        var guardian = ActorTree.UserGuardianOf(Extended);

        Assert.Equal([_actor], ActorTree.ChildrenOf(guardian));
        Assert.Equal(_actor, ActorTree.ChildOf(guardian, "runner"));
        Assert.Null(ActorTree.ChildOf(ActorTree.SystemGuardianOf(Extended), "runner"));
        Assert.Equal([TestActor], ActorTree.PropsOf(_actor)!.Arguments);
        Assert.Same(Sys, ActorAccess.SystemOf(_actor));
        Assert.Equal((guardian, Extended, typeof(Runner)), (Cell.Parent, Cell.System, Cell.Props.Type));
    }

    [Fact]
    public void A_reference_without_a_mailbox_is_local_but_no_actor()
    {
        Assert.True(ActorAccess.IsOfAkka(Sys.DeadLetters) && ActorAccess.IsLocal(Sys.DeadLetters));
        Assert.False(ActorTree.IsLocalActor(Sys.DeadLetters));
        Assert.Null(ActorTree.PropsOf(Sys.DeadLetters));
        Assert.Null(LocalCell.Of(Sys.DeadLetters));
    }

    [Fact]
    public void A_handler_finds_its_actor_its_message_and_its_mailbox()
    {
        Assert.Equal(_actor, InActor(() => CurrentActor.Self));
        Assert.Equal(_actor, InActor(() => CurrentActor.Context?.Self));
        Assert.Same(Cell.Queue, InActor(() => CurrentActor.Queue));
        Assert.IsType<Func<object?>>(InActor(() => Cell.CurrentMessage));
    }

    [Fact]
    public void A_restart_overtakes_the_mailbox_and_keeps_it()
    {
        var before = Cell;

        var waiting = InActor(() =>
        {
            _actor.Tell("waiting");
            ActorAccess.Restart(_actor, new InvalidOperationException("planned"));
            return Cell.NumberOfMessages;
        });

        Assert.Equal(1, waiting);
        Assert.Equal(["started", "waiting"], ReceiveN(2));
        Assert.True(before == Cell);
    }

    [Fact]
    public async Task A_cell_handles_a_message_at_once_with_the_behaviour_that_it_was_given()
    {
        await Task.Factory.StartNew(Invoke, default, TaskCreationOptions.LongRunning, Cell.TaskScheduler);

        Assert.Equal(["other 1", "2", "other 3"], ReceiveN(3));

        void Invoke()
        {
            Cell.BecomeStacked(Other);
            Cell.Invoke(new Envelope("1", TestActor));
            Cell.UnbecomeStacked();
            Cell.Invoke(new Envelope("2", TestActor));
            Cell.Become(Other);
            Cell.Invoke(new Envelope("3", TestActor));
        }

        bool Other(object message)
        {
            TestActor.Tell($"other {message}");
            return true;
        }
    }

    [Fact]
    public void A_cell_stops_its_actor()
    {
        Watch(Cell.Self);
        Assert.False(Cell.IsTerminated || ActorTree.HasStopped(_actor));

        Cell.Stop();

        ExpectTerminated(_actor);
        Assert.True(Cell.IsTerminated && ActorTree.HasStopped(_actor));
    }

    [Fact]
    public void A_proxy_differs_from_its_actor_only_in_its_tell()
    {
        IActorRef proxy = new Proxy(_actor);
        Assert.Equal(_actor, proxy);
        Assert.Same(Sys, ActorAccess.SystemOf(proxy));

        proxy.Tell("word");
        ExpectMsg("checked word");

        Watch(proxy);
        ActorAccess.Stop(_actor);
        ExpectTerminated(_actor);
    }

    [Fact]
    public void Only_an_actor_gets_a_timers_message_in_an_envelope_and_removes_it()
    {
        var wrapped = ScheduledMessages.Wrap("tick", _actor);
        _actor.Tell(wrapped);

        ExpectMsg("tick");
        Assert.IsNotType<string>(wrapped);
        Assert.Equal("tick", ScheduledMessages.Wrap("tick", Sys.DeadLetters));
    }

    private object? InActor(Func<object?> function)
    {
        _actor.Tell(function);
        return ExpectMsg<Status.Success>().Status;
    }

    private sealed class Runner(IActorRef observer) : UntypedActor
    {
        protected override void PreStart() => observer.Tell("started");

        protected override void OnReceive(object message) => observer.Tell(
            message is Func<object?> function ? new Status.Success(function()) : $"{message}");
    }

    private sealed class Proxy(IActorRef actor) : ForwardingRef(actor)
    {
        protected override void TellInternal(object message, IActorRef sender) =>
            Target.Tell($"checked {message}", sender);
    }
}
