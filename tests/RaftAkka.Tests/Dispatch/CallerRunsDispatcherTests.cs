using System.Collections.Concurrent;
using System.Diagnostics;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

[Needs(Need.RealTime)]
public sealed class CallerRunsDispatcherTests() : PatientTestKit(
    """
    akka { loglevel = ERROR, stdout-loglevel = OFF }
    # With a long spill-after, the thread on which an actor runs does not depend on the speed of this machine.
    soon { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", spill-after = 1 h, throughput = 100 }
    late { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", spill-after = 1 h, throughput = 100, deferred = on }
    one { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", spill-after = 1 h, throughput = 1 }
    three { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", spill-after = 1 h, throughput = 3 }
    brief { type = "RaftAkka.Dispatch.CallerRunsDispatcherConfigurator, RaftAkka", spill-after = 5 ms }
    own {
      type = "RaftAkka.Dispatch.BlockingPinnedDispatcherConfigurator, RaftAkka", drains-run-queue = on, throughput = 1
      shutdown-timeout = 1 ms
    }
    """)
{
    private readonly ConcurrentQueue<string> _story = [];

    [Fact]
    public void An_actor_runs_on_the_thread_that_sent_it_a_message_after_the_sender()
    {
        var first = Actor("soon", (_, me) =>
        {
            var next = Actor("soon", (_, me) =>
            {
                Actor("soon", (_, _) => Tells("last"), me).Tell("go");
                Tells("next");
            }, me);
            next.Tell("go");
            Tells("first");
        });

        first.Tell("go");

        var thread = ExpectMsg<Thread>();
        Assert.Same(thread, ExpectMsg<Thread>());
        Assert.Same(thread, ExpectMsg<Thread>());
        Assert.Equal(["first", "next", "last"], _story);
    }

    [Fact]
    public void A_thread_without_a_run_queue_runs_no_actor()
    {
        var actor = Actor("soon", (_, _) => Tells("handled"));

        actor.Tell("go");

        var thread = ExpectMsg<Thread>();
        Assert.NotSame(Thread.CurrentThread, thread);
    }

    [Fact]
    public void Deferred_actors_run_after_all_others_and_after_their_output_is_flushed()
    {
        var output = new Given(() => _story.Enqueue("output"));

        var first = Actor("soon", (_, me) =>
        {
            Actor("late", (_, _) => Tells("late"), me).Tell("go");
            var soon = Actor("soon", (_, _) =>
            {
                _story.Enqueue("soon");
                RunQueue.Current!.FlushOnDrain(output);
            }, me);
            soon.Tell("go");
        });

        first.Tell("go");

        ExpectMsg<Thread>();
        Assert.Equal(["soon", "output", "late"], _story);
    }

    [Fact]
    public void A_message_sent_during_the_last_flush_is_handled()
    {
        var actor = Actor("soon", (_, _) => Tells("handled"));

        ThreadThat(() => RunQueue.Current!.FlushOnDrain(new Given(() => actor.Tell("go"))));

        ExpectMsg<Thread>();
    }

    [Fact]
    public void An_exception_is_reported_and_the_next_item_runs()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Error));
        var dispatcher = Sys.Dispatchers.Lookup("soon");

        var thread = ThreadThat(() =>
        {
            dispatcher.Schedule(() => throw new InvalidOperationException("broken on purpose"));
            dispatcher.Schedule(() => Tells("handled"));
        });

        Assert.Contains("broken on purpose", ExpectMsg<Error>().ToString(), StringComparison.Ordinal);
        Assert.Same(thread, ExpectMsg<Thread>());
    }

    [Fact]
    public void Too_many_items_spill_to_the_pool_in_order()
    {
        var dispatcher = Sys.Dispatchers.Lookup("soon");
        var left = 1_000;

        var thread = ThreadThat(() => dispatcher.Schedule(Again));

        Assert.All(
            Enumerable.Range(0, 1_000).Reverse(), n => Assert.Equal(n, ExpectMsg<(int Left, Thread Thread)>(hint: "an item").Left));
        Assert.True(thread.Join(Patience.Limit));

        // Each item schedules the next one, so without a limit the first thread would never return.
        void Again()
        {
            TestActor.Tell((--left, Thread.CurrentThread));
            if (left > 0) dispatcher.Schedule(Again);
        }
    }

    [Fact]
    public void A_thread_runs_at_most_256_items_before_its_other_work()
    {
        var dispatcher = Sys.Dispatchers.Lookup("soon");
        var byFirst = 0;
        var byOthers = 0;

        ThreadThat(() =>
        {
            var me = Thread.CurrentThread;
            for (var n = 0; n < 300; n++)
            {
                dispatcher.Schedule(() =>
                {
                    if (Thread.CurrentThread == me) Interlocked.Increment(ref byFirst);
                    else Interlocked.Increment(ref byOthers);
                    if (Volatile.Read(ref byFirst) + Volatile.Read(ref byOthers) == 300) TestActor.Tell("all");
                });
            }
        });

        ExpectMsg("all");
        Assert.Equal((256, 44), (byFirst, byOthers));
    }

    [Fact]
    public void A_thread_spills_its_run_queue_to_the_pool_after_the_time_limit()
    {
        var dispatcher = Sys.Dispatchers.Lookup("brief");

        var first = ThreadThat(() =>
        {
            dispatcher.Schedule(() =>
            {
                var began = Stopwatch.GetTimestamp();
                SpinWait.SpinUntil(() => Stopwatch.GetElapsedTime(began) >= TimeSpan.FromMilliseconds(5));
            });
            dispatcher.Schedule(() => Tells("next"));
        });

        Assert.NotSame(first, ExpectMsg<Thread>());
    }

    [Theory]
    [InlineData("one", "ababababab"), InlineData("three", "aaabbbaabb")]
    public void An_actor_handles_at_most_its_throughput_in_a_row(string dispatcher, string order)
    {
        var actors = new[] { "a", "b" }.Select(name => Actor(dispatcher, (_, _) => Tells(name))).ToArray();
        foreach (var actor in actors)
        {
            actor.Tell("warm up");
            ExpectMsg<Thread>();
        }

        _story.Clear();
        ThreadThat(() => Actor("soon", (_, _) =>
        {
            foreach (var actor in actors)
                for (var n = 0; n < 5; n++) actor.Tell(n);
        }).Tell("go"));

        for (var n = 0; n < 10; n++) ExpectMsg<Thread>();
        Assert.Equal(order, string.Concat(_story));
    }

    [Fact]
    public void An_actor_never_runs_on_two_threads_at_once()
    {
        const int each = 20_000;
        var (inside, seen, last) = (0, 0, new int[4]);
        var worker = Actor("soon", (message, _) =>
        {
            var (who, n) = ((int, int))message;
            if (Interlocked.Increment(ref inside) != 1) TestActor.Tell("two at once");
            if (n != ++last[who]) TestActor.Tell("out of order");
            Interlocked.Decrement(ref inside);
            if (++seen == 4 * each) TestActor.Tell("all");
        });
        var relays = Enumerable.Range(0, 4).Select(who => Actor("soon", (n, _) => worker.Tell((who, (int)n)))).ToArray();

        var threads = relays.Select((relay, who) => new Thread(() =>
        {
            for (var n = 1; n <= each; n++) relay.Tell(n);
        })).ToArray();
        foreach (var thread in threads) thread.Start();

        ExpectMsg("all");
        foreach (var thread in threads) Assert.True(thread.Join(Patience.Limit));
    }

    [Fact]
    public void A_pinned_thread_also_runs_the_actors_that_its_own_actor_sends_messages_to()
    {
        var log = Actor("own", (_, me) =>
        {
            Actor("soon", (_, _) => Tells("next"), me).Tell("go");
            Tells("log");
        });

        log.Tell("go");

        var thread = ExpectMsg<Thread>();
        Assert.Same(thread, ExpectMsg<Thread>());
        Assert.False(thread.IsThreadPoolThread);
        Assert.Equal(["log", "next"], _story);
    }

    [Fact]
    public void An_exception_on_a_pinned_thread_stops_neither_the_thread_nor_its_run_queue()
    {
        Sys.EventStream.Subscribe(TestActor, typeof(Error));
        var (own, soon) = (Sys.Dispatchers.Lookup("own"), Sys.Dispatchers.Lookup("soon"));

        // The thread ends when it has no work, so its first job brings the second.
        own.Schedule(() =>
        {
            own.Schedule(() => Tells(Thread.CurrentThread.IsThreadPoolThread ? "pool" : "own"));
            soon.Schedule(() => Tells("next"));
            throw new InvalidOperationException("broken on purpose");
        });

        ExpectMsg<Error>();
        Assert.Same(ExpectMsg<Thread>(), ExpectMsg<Thread>());
        Assert.Equal(["next", "own"], _story);
    }

    private static Thread ThreadThat(Action begins)
    {
        var thread = new Thread(() =>
        {
            var runQueue = RunQueue.TryEnter()!;
            Assert.Null(RunQueue.TryEnter());   // Code that runs meanwhile uses the same queue.
            begins();
            runQueue.Drain();
            Assert.Null(RunQueue.Current);
        });
        thread.Start();
        return thread;
    }

    private void Tells(string what)
    {
        _story.Enqueue(what);
        TestActor.Tell(Thread.CurrentThread);
    }

    // A child of its first sender: otherwise it may still be starting on another thread.
    private IActorRef Actor(string dispatcher, Action<object, IActorContext> handles, IActorRefFactory? parent = null) =>
        (parent ?? Sys).ActorOf(Props.Create(() => new Handler(handles)).WithDispatcher(dispatcher));

    private sealed class Given(Action flushes) : RunQueue.IBufferedOutput
    {
        public void Flush() => flushes();
    }

    private sealed class Handler(Action<object, IActorContext> handles) : UntypedActor
    {
        protected override void OnReceive(object message) => handles(message, Context);
    }
}
