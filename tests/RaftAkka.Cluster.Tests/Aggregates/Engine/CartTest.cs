using System.Collections.Immutable;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Tests.Machine;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>One shard of carts and its caller in virtual time. Nothing runs until a test lets it.</summary>
public abstract class CartTest : IDisposable
{
    private static readonly VirtualInstance Instance = new(type => type.Namespace == typeof(Cart).Namespace);

    private readonly EventLoop _loop = new(seed: 1);
    private readonly Random _random = new(1);

    protected CartTest()
    {
        Clock = new SimulatedClock(_loop);
        Link = new JournalLink(Journal, Clock);
        Start<Cart>();
        Caller = NewCaller();
        Clock.CreateTimer(_ => Shard.Tick(isShortOfMemory: false), null, Seconds(0.25), Seconds(0.25));
    }

    private protected DirectJournal Journal { get; } = new();

    private protected JournalLink Link { get; }

    private protected Provider Provider { get; } = new();

    private protected AggregateOptions Options { get; } = new("cart");

    private protected TimeProvider Clock { get; }

    private protected EngineServices Services { get; private set; } = null!;

    private protected AggregateShard Shard { get; private set; } = null!;

    private protected AggregateCaller Caller { get; set; }

    /// <summary>Changes each attempt on its way; null loses it.</summary>
    private protected Func<AggregateRequest, AggregateRequest?> OnTheWay { get; set; } = request => request;

    /// <summary>The time that each attempt takes to its shard.</summary>
    private protected TimeSpan Delay { get; set; }

    public void Dispose()
    {
        Assert.Empty(Journal.BrokenInvariants());
        Journal.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static TimeSpan Seconds(double count) => TimeSpan.FromSeconds(count);

    /// <summary>Routes all further attempts to a new shard. The old one goes on with what it has.</summary>
    private protected void Start<TCart>() => Shard = new AggregateShard(Services = ServicesOf<TCart>());

    private protected AggregateCaller NewCaller()
    {
        var calls = new CallTable(Services.Scheduler);
        return new AggregateCaller(ServicesOf<PayingCart>(), calls, request =>
        {
            if (OnTheWay(request) is not { } sent) return;

            if (Delay == default) Shard.Receive(sent, calls.OnReply);
            else Clock.CreateTimer(_ => Shard.Receive(sent, calls.OnReply), null, Delay, period: default);
        });
    }

    private protected Task<T> Send<T>(ICommand<T> command, string? key = null, string id = "ann") =>
        Caller.CallAsync<T>(InputKind.Command, id, command, key, default);

    private protected void Execute(ICommand command, string? key = null, string id = "ann") =>
        End(Caller.CallAsync<NoAnswer>(InputKind.Command, id, command, key, default));

    private protected ImmutableList<string> ItemsOf(string id = "ann") =>
        End(Caller.CallAsync<ImmutableList<string>>(InputKind.Query, id, new GetItems(), null, default));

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
        _loop.RunFor(Seconds(seconds));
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

    private EngineServices ServicesOf<TCart>()
    {
        var services = new ServiceCollection().AddSingleton(Provider).BuildServiceProvider();
        return Instance.ServicesOf(new(typeof(TCart), "cart", Options, services), Link, Clock, _random);
    }
}
