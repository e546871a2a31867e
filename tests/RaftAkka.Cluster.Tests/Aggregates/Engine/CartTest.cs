using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Tests.Formation;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.TestKit.Engine;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>One shard of carts and its caller in virtual time. Nothing runs until a test lets it.</summary>
public abstract class CartTest : IDisposable
{
    private const int StepsAtOneTimeMax = 10_000;

    private protected static readonly byte[] Ann = "cart-ann"u8.ToArray();

    // Its mender drops what it cannot read.
    private protected static readonly VirtualInstance Instance = new(
        type => type.Namespace == typeof(Cart).Namespace && type != typeof(Beep), mend: _ => null,
        $"{BeepSerializer.Settings}\n{PairSplitter.Settings}");

    private readonly EventLoop _loop = new(seed: 1);
    private readonly Random _random = new(1);

    protected CartTest()
    {
        Clock = new SimulatedClock(_loop);
        Link = new JournalLink(Journal, Clock);
        Start<Cart>();
        Caller = NewCaller();
        Clock.CreateTimer(_ => Tick(), null, Seconds(0.25), Seconds(0.25));
    }

    private protected DirectJournal Journal { get; } = new();

    private protected JournalLink Link { get; }

    private protected Provider Provider { get; } = new();

    private protected RecordedLog Log { get; } = new();

    private protected AggregateOptions Options { get; } = new("cart");

    private protected TimeProvider Clock { get; }

    private protected EngineServices Services { get; private set; } = null!;

    private protected AggregateShard Shard { get; set; } = null!;

    private protected AggregateCaller Caller { get; set; }

    /// <summary>Changes each attempt on its way; null loses it.</summary>
    private protected Func<AggregateRequest, AggregateRequest?> OnTheWay { get; set; } = request => request;

    /// <summary>The time that each attempt takes to its shard.</summary>
    private protected TimeSpan Delay { get; set; }

    private protected bool IsStopping { get; set; }

    private protected bool IsShortOfMemory { get; set; }

    /// <summary>Stands for the function of <c>AddEventHeaders</c>.</summary>
    private protected Func<EventHeaders?> Headers { get; set; } = () => null;

    /// <summary>What the shards have replied to the attempts.</summary>
    private protected List<Outcome> Replies { get; } = [];

    public void Dispose()
    {
        Assert.False(Link.IsExhausted, "The engine repeats a request without end.");
        Assert.Empty(Journal.BrokenInvariants());
        Journal.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static TimeSpan Seconds(double count) => TimeSpan.FromSeconds(count);

    /// <summary>Routes all further attempts to a new shard. The old one goes on with what it has.</summary>
    private protected void Start<TCart>() => Shard = new AggregateShard(Services = ServicesOf<TCart>());

    /// <summary>Routes the attempts of an action to another copy of the shard.</summary>
    private protected void AtRival(Action action)
    {
        var own = (Shard, Services);
        Start<Cart>();
        action();
        (Shard, Services) = own;
    }

    private protected AggregateCaller NewCaller() => NewCaller<PayingCart>();

    private protected AggregateCaller NewCaller<TCart>() => NewCaller(ServicesOf<TCart>(), () => false);

    private protected AggregateCaller NewCaller(EngineServices services, Func<bool> mayHost)
    {
        var calls = new CallTable(Services.Scheduler);
        return new AggregateCaller(services, calls, new DirectRouter(Send)) { MayHost = mayHost };

        void Send(AggregateRequest request)
        {
            if (OnTheWay(request) is not { } sent) return;

            if (Delay == default) Shard.Receive(sent, OnReply);
            else Clock.CreateTimer(_ => Shard.Receive(sent, OnReply), null, Delay, period: default);
        }

        void OnReply(AggregateReply reply)
        {
            Replies.Add(reply.Outcome);
            calls.OnReply(reply);
        }
    }

    private protected Task<T> Send<T>(ICommand<T> command, string? key = null, string id = "ann") =>
        Caller.CallAsync<T>(InputKind.Command, id, command, key, default);

    private protected void Execute(ICommand command, string? key = null, string id = "ann") =>
        End(Caller.CallAsync<NoAnswer>(InputKind.Command, id, command, key, default));

    private protected Task<T> Ask<T>(IQuery<T> query, string id = "ann") =>
        Caller.CallAsync<T>(InputKind.Query, id, query, null, default);

    private protected ImmutableList<string> ItemsOf(string id = "ann") => End(Ask(new GetItems(), id));

    /// <summary>Adds events to a list as they come. The task ends with the read.</summary>
    private protected async Task<List<AggregateEvent>> ReadInto(
        List<AggregateEvent> seen, long after = 0, bool follows = false, string id = "ann",
        CancellationToken token = default)
    {
        await Services.Scheduler.Switch();
        await foreach (var one in Caller.ReadEventsAsync(id, after, follows, token).ConfigureAwait(false))
            seen.Add(one);
        return seen;
    }

    private protected List<AggregateEvent> HistoryOf(string id = "ann") => End(ReadInto([], id: id));

    /// <summary>Each item is its command's key, too.</summary>
    private protected void AddEach(params string[] items) =>
        Array.ForEach(items, item => End(Send(new Add(item), item)));

    /// <summary>The names of the requests that the journal gets during an action.</summary>
    private protected string RequestsOf(Action action)
    {
        var before = Link.Requests.Count;
        action();
        return string.Join(' ', Link.Requests[before..].Select(request => request.GetType().Name));
    }

    /// <summary>Runs what is ready, without passing time, and returns the result of a call.</summary>
    private protected T End<T>(Task<T> call)
    {
        Pass(seconds: 0);
        Assert.True(call.IsCompleted);
        return call.GetAwaiter().GetResult();
    }

    private protected AggregateCallException Fails<T>(
        Task<T> call, AggregateFailure failure, string text = "")
    {
        var thrown = Assert.Throws<AggregateCallException>(() => End(call));
        Assert.True(thrown.Failure == failure, thrown.Message);
        Assert.Contains(text, thrown.Message, StringComparison.Ordinal);
        return thrown;
    }

    // Under the test runner's context, continuations would leave this thread.
    private protected void Pass(double seconds)
    {
        var runner = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);

        // A handler that blocks may pass more time than this call.
        var end = _loop.Now + Seconds(seconds);
        for (var (time, steps) = (_loop.Now, 0); _loop.Step(time > end ? time : end); time = _loop.Now)
        {
            steps = _loop.Now == time ? steps + 1 : 0;
            Assert.True(steps < StepsAtOneTimeMax, "The engine repeats a round without end.");
        }

        _loop.RunUntil(end);
        SynchronizationContext.SetSynchronizationContext(runner);
    }

    private protected void Do(Action action)
    {
        Services.Scheduler.Post(action);
        Pass(seconds: 0);
    }

    /// <summary>Ends the last call of the provider.</summary>
    private protected void EndCall() => Do(() => Provider.Calls[^1].End.SetResult());

    private protected List<StoredReminder> Pending() =>
        End(Journal.Client.QueryAsync(new ListReminders(default, 1000), default));

    private protected void Notify(params IEnumerable<StoredReminder> due)
    {
        foreach (var one in due) Shard.Receive(new(one.Recipient[5..], one.Key, one.Token, one.Due));
        Pass(seconds: 0);
    }

    private protected EngineServices ServicesOf<TCart>()
    {
        var services = new ServiceCollection().AddSingleton(Provider).BuildServiceProvider();
        return Instance.ServicesOf(
            new(typeof(TCart), "cart", Options, services), Link, Clock, _random, () => IsStopping,
            () => IsShortOfMemory, log: Log, headers: new(() => Headers()));
    }

    private void Tick()
    {
        Services.Instance.Loads.Tick();
        Shard.Tick(isShortOfMemory: false);
    }
}
