using System.Text;
using Akka.Event;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Typed;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>A bug that the bank's judge must find. Each puts back what an earlier release did.</summary>
public enum DeliveryBug
{
    None,
    UsesReminderBrake,
    UsesSendersClock,
    HasNoLimit,
    DropsSentMessages,
    ErasesAtOnce,
    ForgetsErasedKeys,
    DeliversToErasedId,
    RestartsVersions,
    UsesRandomKeys,
}

/// <summary>Takes the place of sharding.</summary>
internal interface IBankNetwork
{
    /// <summary>Runs an action later or never, with the shard that has an id.</summary>
    void ToHome(string id, Action<AggregateShard> arrive);

    /// <summary>Hears of each attempt of a call.</summary>
    void OnRequest(AggregateRequest request)
    {
    }
}

/// <summary>One life of an instance: the real engine, delivery and erase, in virtual time.</summary>
internal sealed class BankInstance : IShardRoute, IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _stop = new();
    private readonly IBankNetwork _network;
    private readonly InstanceLine _line;
    private readonly ReminderStore _store;
    private readonly ClaimLoop _delivery;
    private readonly CallTable _calls;
    private readonly AggregateCaller _caller;
    private readonly ITimer _ticks;
    private readonly DeliveryBug _bug;
    private EventHeaders? _headers;
    private int _commands;

    public BankInstance(BankSetup setup, IRaftClient journal, TimeProvider clock, Random random)
    {
        (_network, _bug) = (setup.Network, setup.Bug);
        journal = _line = new InstanceLine(journal);
        var provider = new ServiceCollection().AddSingleton(setup.Services)
            .AddSingleton<EraseAccount>(id => EraseAsync(id)).BuildServiceProvider();
        _store = setup.Instance.StoreOf(journal, clock, setup.Reminders);
        Services = setup.Instance.ServicesOf(
            new(typeof(Account), "account", setup.Options, provider), journal, clock, random, dueOf: DueOf,
            headers: new(() => _headers), reminders: setup.Reminders);
        Shard = new AggregateShard(Services);
        _calls = new CallTable(Services.Scheduler);
        _caller = new AggregateCaller(Services, _calls, new DirectRouter(request =>
        {
            _network.OnRequest(request);
            _network.ToHome(request.Id, shard => shard.Receive(request, _calls.OnReply));
        }));
        _delivery = _bug == DeliveryBug.UsesReminderBrake
            ? new ReminderDelivery(
                "account/",
                due => Notify(new(due.Recipient.EntityId!, due.Key, due.Stored.Token, due.Stored.Due)),
                _store, setup.Reminders with { UnacknowledgedMax = 10, StallCreditBytes = 0 },
                NoLogger.Instance)
            : new AggregateDelivery(Services, route: this, _store, setup.Reminders);
        _ticks = clock.CreateTimer(_ => OnTick(), null, Tick, Tick);
        Running = _delivery.RunAsync(_stop.Token);
    }

    public EngineServices Services { get; }

    public AggregateShard Shard { get; }

    public Task Running { get; }

    public bool IsOpen => true;

    public void Notify(DueNotice notice) => _network.ToHome(notice.Id, shard => shard.Receive(notice));

    public async Task<bool> AwaitsRetryAsync(DueNotice message)
    {
        var answer = false;
        _network.ToHome(message.Id, shard => answer = shard.AwaitsRetry(message));
        await _store.DelayAsync(Tick, default);
        return answer;
    }

    // Each transfer and every other deposit has headers, so some writes mix decisions with and without them.
    public Task ExecuteAsync(string id, object command, string? key = null)
    {
        _headers = ++_commands % 4 < 2 && command is Deposit
            ? null
            : new() { [BankJudge.Origin] = $"{command.GetType().Name} {id}", ["number"] = $"{_commands}" };
        return _caller.CallAsync<NoAnswer>(InputKind.Command, id, command, key, default);
    }

    public Task<TAnswer> QueryAsync<TAnswer>(string id, IQuery<TAnswer> query) =>
        _caller.CallAsync<TAnswer>(InputKind.Query, id, query, key: null, default);

    /// <summary>Decides a command at this instance, as a stand-in does.</summary>
    public Task ExecuteHereAsync(string id, ICommand command) =>
        new AggregateCaller(Services, _calls, new DirectRouter(one => Shard.Receive(one, _calls.OnReply)))
            .CallAsync<NoAnswer>(InputKind.Command, id, command, key: null, default);

    /// <summary>Erases as <c>RaftPersistence</c> does.</summary>
    public async Task<bool> EraseAsync(string id)
    {
        var options = new AggregateErase(Services, _store).OptionsOf($"account-{id}");
        return await Services.Journal.EraseAsync(Encoding.UTF8.GetBytes($"account-{id}"), default, options)
            is { HasRemovedId: true };
    }

    /// <summary>Ends like its process, which does not tell the journal that its runs have ended.</summary>
    public void Crash()
    {
        FallSilent();
        Dispose();
    }

    /// <summary>The first half of a crash: no further call reaches the journal.</summary>
    public void FallSilent() => _line.HasCrashed = true;

    public void Dispose()
    {
        _ticks.Dispose();
        _stop.Cancel();
        _stop.Dispose();
        Shard.Stop();
        _calls.Close();
    }

    private DueTime DueOf(ReminderChange change) => _bug == DeliveryBug.UsesSendersClock && change.Due is null
        ? new((_store.Now + change.Delay).UtcTicks, Math.Max(change.Delay.Ticks, 1))
        : DueTime.Of(change, _store);

    private void OnTick()
    {
        Services.Instance.Loads.Tick();
        Shard.Tick(isShortOfMemory: false);
    }
}

/// <summary>What all instances of one bank share.</summary>
internal sealed record BankSetup(
    VirtualInstance Instance, IBankNetwork Network, IBankServices Services, AggregateOptions Options,
    ReminderSettings Reminders, DeliveryBug Bug = DeliveryBug.None);
