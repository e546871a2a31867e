using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// Accounts with the default settings, in virtual time. The first instance has all of them, and each call of
/// the journal takes a millisecond.
/// </summary>
public abstract class BankTest : IBankNetwork, IBankServices, IRaftClient, IDisposable
{
    private static readonly VirtualInstance Shared = new(type => type.Namespace == typeof(Account).Namespace);

    private readonly EventLoop _loop = new(seed: 1);
    private readonly SimulatedClock _clock;
    private readonly List<BankInstance> _instances = [];
    private TimeSpan _queriesEnd;
    private int _lives;

    protected BankTest() => _clock = new SimulatedClock(_loop);

    private protected DirectJournal Journal { get; } = new();

    /// <summary>The serializers and the upcaster of the instances that start from now on.</summary>
    private protected VirtualInstance Application { get; set; } = Shared;

    private protected AggregateOptions Options { get; } = new("account");

    private protected TimeSpan LeaderSkew { get; set; }

    /// <summary>Whether the journal refuses to list messages, as it does for a limited role.</summary>
    private protected bool RefusesLists { get; set; }

    /// <summary>If it is set, the journal answers one query at a time, and each takes this long.</summary>
    private protected TimeSpan? QueryTime { get; set; }

    /// <summary>Delays or fails each lookup, with which a state is loaded or confirmed.</summary>
    private protected Func<Task>? BeforeLookup { get; set; }

    private protected BankInstance Home => _instances is [] ? Start() : _instances[0];

    private protected TimeProvider Clock => _clock;

    private protected TimeSpan Now => _loop.Now;

    /// <summary>Each run of the fraud check.</summary>
    private protected List<(HandlerContext Context, TimeSpan Time)> Checks { get; } = [];

    private protected Func<HandlerContext, Task> Check { get; set; } = _ => Task.CompletedTask;

    /// <summary>Each command that has reached the journal.</summary>
    private protected List<JournalCommand> Commands { get; } = [];

    /// <summary>Returns the failure with which a command is not applied; null to apply it.</summary>
    private protected Func<JournalCommand, Exception?> FailureOf { get; set; } = _ => null;

    private protected List<DateTimeOffset> Nights { get; } = [];

    void IBankNetwork.ToHome(string id, Action<AggregateShard> arrive) => Later(() => arrive(Home.Shard));

    Task IBankServices.CheckAsync(CheckedCredit credit, HandlerContext context)
    {
        Checks.Add((context, Now));
        return Check(context);
    }

    void IBankServices.OnInterest(DateTimeOffset night, DateTimeOffset nextNight) => Nights.Add(night);

    async Task<ReadOnlyMemory<byte>> IRaftClient.ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        await DelayAsync(seconds: 0.001).ConfigureAwait(false);
        Commands.Add(CommandCheck.Decode(command));
        if (FailureOf(Commands[^1]) is { } failure) throw failure;

        Journal.Now = _clock.GetUtcNow() + LeaderSkew;
        return await Journal.ExecuteAsync(command, timeout, cancellationToken).ConfigureAwait(false);
    }

    async Task<ReadOnlyMemory<byte>> IRaftClient.QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        _queriesEnd = QueryTime is { } time
            ? (_queriesEnd > Now ? _queriesEnd : Now) + time
            : Now + TimeSpan.FromMilliseconds(1);
        await _clock.DelayAsync(_queriesEnd - Now, default).ConfigureAwait(false);
        if (BeforeLookup is { } before && RequestDecoder.Decode(query) is ReadOutcomes)
            await before().ConfigureAwait(false);
        if (RefusesLists && RequestDecoder.Decode(query) is ListMessages or ListClaimedOnce)
            throw new NotPermittedException("The role may not read all ids.");

        return await Journal.QueryAsync(query, consistency, timeout, cancellationToken).ConfigureAwait(false);
    }

    async Task<ReadOnlyMemory<byte>> IRaftClient.LongPollAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, CancellationToken cancellationToken)
    {
        var woken = new TaskCompletionSource();
        using var poll = Journal.Machine.BeginPoll(query, () => Later(() => woken.TrySetResult()))!;
        if (!poll.TryAnswer(out _)) await woken.Task.ConfigureAwait(false);
        return poll.Answer();
    }

    public void Dispose()
    {
        Assert.Empty(Journal.BrokenInvariants());
        Journal.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static Task Fail() => throw new IOException("The fraud check is down.");

    private protected BankInstance Start(double skewSeconds = 0)
    {
        Later(() => _instances.Add(NewInstance(skewSeconds)));
        Pass(seconds: 0.01);
        return _instances[^1];
    }

    /// <summary>Ends the first instance, and starts it again at once. A handler may call it.</summary>
    private protected void Restart(bool crashes) => Later(() =>
    {
        if (crashes) _instances[0].Crash();
        else _instances[0].Dispose();
        _instances[0] = NewInstance(skewSeconds: 0);
    });

    /// <summary>Acts as an operator.</summary>
    private protected T Operate<T>(Func<MessageClient, Task<T>> act) =>
        End(() => act(new MessageClient(() => new JournalClient(this))));

    private protected void Operate(Func<MessageClient, Task> act) => Operate(async messages =>
    {
        await act(messages);
        return true;
    });

    private protected List<MessageInfo> List(MessageState? state = null) =>
        Operate(messages => DirectJournal.ListAsync(messages.ListAsync(new() { State = state })));

    private protected Task DelayAsync(double seconds) =>
        _clock.DelayAsync(TimeSpan.FromSeconds(seconds), default);

    // Under the test runner's context, continuations would leave this thread.
    private protected void Pass(double seconds)
    {
        var runner = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        _loop.RunUntil(_loop.Now + TimeSpan.FromSeconds(seconds));
        SynchronizationContext.SetSynchronizationContext(runner);
    }

    /// <summary>Passes time until a call has ended.</summary>
    private protected T End<T>(Func<Task<T>> call)
    {
        Task<T>? running = null;
        Later(() => running = call());
        for (var limit = Now + TimeSpan.FromMinutes(1); running?.IsCompleted != true; Pass(seconds: 0.001))
            Assert.True(Now < limit, "The call does not end.");
        return running.GetAwaiter().GetResult();
    }

    private protected void Execute(string id, ICommand command)
    {
        var home = Home;
        End(async () =>
        {
            await home.ExecuteAsync(id, command);
            return true;
        });
    }

    /// <summary>Sends so many credits to each recipient, in transfers that fit a decision.</summary>
    private protected void Pay(string from, IEnumerable<string> to, int credits = 1, bool isChecked = false)
    {
        foreach (var some in to.SelectMany(id => Enumerable.Repeat(id, credits)).Chunk(1000))
        {
            Execute(from, new Deposit(some.Length));
            Execute(from, new Transfer(some, IsChecked: isChecked));
        }
    }

    private protected List<StoredReminder> Pending(string recipient = "") => End(() =>
        DirectJournal.ListAsync(Journal.Client.ListRemindersAsync(
            DirectJournal.Name($"account/{recipient}"), long.MaxValue, default)));

    /// <returns>The seconds that it has taken.</returns>
    private protected double Erase(string id)
    {
        var (home, start) = (Home, Now);
        End(() => home.EraseAsync(id));
        return (Now - start).TotalSeconds;
    }

    private protected long EventsOf(string id) => End(() => Journal.Client.ReadAsync(
        Source.Id, DirectJournal.Name($"account-{id}"), 0, 0, default)).Head;

    private BankInstance NewInstance(double skewSeconds) => new(
        new BankSetup(Application, this, this, Options, ReminderSettings.Read(Config.Empty)), this,
        new SkewedClock(_clock) { Skew = TimeSpan.FromSeconds(skewSeconds) }, new Random(_lives++));

    private protected void Later(Action action) =>
        _clock.CreateTimer(_ => action(), null, TimeSpan.Zero, Timeout.InfiniteTimeSpan);
}
