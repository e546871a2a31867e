using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using RaftAkka.Client;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>
/// The real workers against simulated servers, under all faults. Workers crash, hang, fail and replace each
/// other, while their number changes and an operator skips events.
/// </summary>
public sealed class SimulatedProjectionTests(ITestOutputHelper output) : IDisposable
{
    private const string ExactlyOnce = "each event is emitted and counted once, in order";
    private const string RemindsOnce = "each event's reminder is stored once, with its other effects";
    private const string FreshHandler = "a handler gets no event after a failure, a cancel or its disposal";

    private static readonly string[] Ids = ["a", "b", "e"];   // In the slices 300, 485 and 736.
    private static readonly byte[] Name = "copy"u8.ToArray();

    // Only for its serializers.
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "simulated", "akka { loglevel = OFF, stdout-loglevel = OFF }");
    private long _checked;
    private long _skipped;
    private long _deaf;
    private long _lastToken;

    public enum PlantedBug { None, IgnoresTheOwner, StoresInTwoCommands, LosesReminders }

    private Payloads Payloads => new((ExtendedActorSystem)_system, null);

    [Fact]
    public void Emitted_events_totals_and_reminders_are_exact()
    {
        var seeds = Sweep.Of(whole: 200, part: 3);

        var report = Run(seeds, PlantedBug.None);

        output.WriteLine($"{report}, {_checked} checked, {_skipped} skipped, {_deaf} deaf");
        Assert.True(report.Elections > seeds && _checked > 20 * seeds && _skipped > 0 && _deaf > 0);
    }

    [Theory]
    [InlineData(PlantedBug.IgnoresTheOwner, ExactlyOnce)]
    [InlineData(PlantedBug.StoresInTwoCommands, ExactlyOnce)]
    [InlineData(PlantedBug.LosesReminders, RemindsOnce)]
    [Needs(Need.LongRun)]
    public void The_simulator_catches_a_planted_bug(PlantedBug bug, string promise)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Run(20, bug));

        output.WriteLine(broken.Message[..300]);
        Assert.Contains(promise, broken.Message);
    }

    [Fact]
    public void An_idle_worker_sends_no_command() => Simulator.Run(
        () => new JournalMachine(),
        cluster => cluster.AddUsers(1, async user =>
        {
            await AdministerAsync(user, workers: 1, pauses: false);
            var servers = new BuggyServers(user.Client, PlantedBug.None, []);
            await WorkAsync(user, servers, worker: 0, TimeSpan.FromSeconds(25), () => new Counter());
            cluster.Require("the worker only claims", servers.Commands == 1, $"{servers.Commands} commands");
        }),
        new SimulationOptions { Seeds = 1, Servers = 1, Faults = SimulatedFaults.None });

    [Fact]
    public void A_refused_store_does_not_repeat_the_handler() => CatchUp(refusals: 5, bytesPerSecond: 1e9);

    [Fact]
    public void A_worker_catches_up_through_a_slow_network() => CatchUp(refusals: 0, bytesPerSecond: 8000);

    public void Dispose() => _system.Dispose();

    private SimulationReport Run(int seeds, PlantedBug bug) => Simulator.Run(
        () => new JournalMachine(),
        cluster =>
        {
            var claims = new Dictionary<long, long>();
            _lastToken = 0;   // So that a seed runs alone as it does after others.
            cluster.AddUsers(1, WriteAsync);
            cluster.AddUsers(1, async user =>
            {
                await AdministerAsync(user, workers: user.Pick(1, 2, 3), pauses: user.Random.Next(4) == 0);
                await user.DelayAsync(TimeSpan.FromSeconds(2 * user.Random.NextDouble()), user.Stopping);
            });
            cluster.AddUsers(3, user => WorkAsync(
                user, new BuggyServers(user.Client, bug, claims), worker: user.Pick(0, 0, 1, 2),
                life: TimeSpan.FromSeconds(user.Pick(2, 2, 2, 6) * user.Random.NextDouble()),
                () => new Copier(this, user, cluster)));
            cluster.AddUsers(1, SkipAsync);
            foreach (var id in Ids)
            {
                var tokens = new Dictionary<string, long>();
                cluster.AddUsers(1, user => CheckAsync(user, id, tokens, cluster));
            }
        },
        new SimulationOptions { Seeds = seeds, Workers = 1 });

    private void CatchUp(int refusals, double bytesPerSecond)
    {
        const int Count = 60;
        var (handler, total) = (new Counter(), (decimal?)null);

        Simulator.Run(
            () => new JournalMachine(), cluster => cluster.AddUsers(1, RoundAsync),
            new SimulationOptions { Seeds = 1, Servers = 1, Faults = SimulatedFaults.None });

        Assert.Equal((Count, Count), (handler.Calls, total));

        async Task RoundAsync(SimulatedUser user)
        {
            if (total is not null)
            {
                await user.DelayAsync(TimeSpan.FromSeconds(10), user.Stopping);
                return;
            }

            await AdministerAsync(user, workers: 1, pauses: false);
            using var events = new Packer();
            new EventEncoder(Payloads, user.Clock.GetUtcNow).Write(
                events,
                from number in Enumerable.Range(1, Count)
                select new Persistent(new Tagged(new byte[4000], ["t"]), number, "a"));
            await user.Client.ExecuteAsync(new WriteEvents("a"u8.ToArray(), 0, events.ToArray()).Encode());

            var servers = new BadDay(user, refusals, bytesPerSecond);
            await WorkAsync(user, servers, worker: 0, TimeSpan.FromSeconds(40), () => handler);
            total = await new ProjectionClient(() => new(user.Client)).GetTotalAsync("copy", "count");
        }
    }

    // An event's payload is its sequence number.
    private async Task WriteAsync(SimulatedUser user)
    {
        var (journal, id) = (new JournalClient(user.Client), user.Pick(Ids));
        var highest = (await ReadAsync(journal, id, long.MaxValue)).Head;
        using var events = new Packer();
        new EventEncoder(Payloads, user.Clock.GetUtcNow).Write(
            events,
            from number in (long[])[highest + 1, highest + 2, highest + 3]
            select new Persistent(new Tagged(number, ["t"]), number, id));
        var write = new WriteEvents(Encoding.UTF8.GetBytes(id), highest, events.ToArray());
        await journal.ExecuteAsync(write, default);
    }

    private static async Task AdministerAsync(SimulatedUser user, int workers, bool pauses)
    {
        var client = new ProjectionClient(() => new JournalClient(user.Client));
        await client.Journal.ExecuteAsync(new RegisterProjection(Name, "t"u8.ToArray(), workers), default);

        // PauseAsync would wait in real time.
        if (pauses) await client.Journal.ExecuteAsync(new PauseProjection(Name), default);
        await client.ResumeAsync("copy");
    }

    // Skips the first event that is not handled, whether its handler runs or not.
    private static async Task SkipAsync(SimulatedUser user)
    {
        var client = new ProjectionClient(() => new JournalClient(user.Client));
        if (await client.ReadAsync(Name, default) is { } progress)
            await client.Journal.ExecuteAsync(new SkipEvent(Name, progress.Offset + 1), default);
        await user.DelayAsync(TimeSpan.FromSeconds(4 * user.Random.NextDouble()), user.Stopping);
    }

    private async Task WorkAsync(
        SimulatedUser user, IRaftClient servers, int worker, TimeSpan life, Func<IProjectionHandler> create)
    {
        var options = new ProjectionOptions
        {
            Tag = "t",
            MaxLag = TimeSpan.FromSeconds(0.4),
            HandlerTimeout = user.Pick<TimeSpan?>(null, TimeSpan.FromSeconds(0.7)),
            OnFailure = user.Pick(ProjectionFailure.Retry, ProjectionFailure.Skip),
            Attempts = user.Pick(1, 2),
        };
        var plan = new ProjectionPlan(
            "copy", options, NewHandler, new(() => new JournalClient(servers)),
            Payloads, EventAdapters.Create((ExtendedActorSystem)_system, Config.Empty), NoLogger.Instance)
        {
            Clock = user.Clock,
            Random = user.Random,
            DelayAsync = user.DelayAsync,
            EncodeReminder = Encode,
        };
        using var crash = new CancellationTokenSource(life, user.Clock);
        try
        {
            await new ProjectionWorker(plan, worker).RunAsync(crash.Token);
        }
        catch (Exception) when (crash.IsCancellationRequested)
        {
            return;   // The next round is its successor.
        }

        (IProjectionHandler, IAsyncDisposable?) NewHandler()
        {
            var handler = create();
            return (handler, handler as IAsyncDisposable);
        }
    }

    // Each call of a handler gets its own token, so a reminder that is stored again shows a new one.
    private byte[] Encode(ReminderChange change) => ReminderEdit.Encode([new ReminderEdit(
        ReminderAction.ScheduleKnown, change.Target with { Message = [1, 0], Token = ++_lastToken })]);

    private async Task CheckAsync(
        SimulatedUser user, string id, Dictionary<string, long> tokens,
        SimulatedCluster<JournalMachine> cluster)
    {
        var client = new ProjectionClient(() => new JournalClient(user.Client));
        if (await client.ReadAsync(Name, default) is not { } progress) return;

        var handled = (await ReadAsync(client.Journal, id, 0)).ReadItems().Count(
            item => item.Position <= progress.Offset);
        var before = await client.GetTotalAsync("copy", id);
        var copies = (await ReadAsync(client.Journal, $"copy-{id}", 0)).ReadItems()
            .Select(item => (long)new EventDecoder(Payloads).Read(item.Bytes.Span)!.Payload).ToList();
        var reminders = await client.Journal.ListRemindersAsync([], long.MaxValue, default)
            .Where(reminder => reminder.Recipient == id).ToListAsync();
        var after = await client.GetTotalAsync("copy", id);
        var skipped = await client.GetSkippedAsync("copy").Where(e => e.PersistenceId == id)
            .Select(e => e.SequenceNr).ToListAsync();

        var expected = Enumerable.Range(1, int.MaxValue).Select(number => (long)number).Except(skipped);
        cluster.Require(
            ExactlyOnce,
            copies.SequenceEqual(expected.Take(copies.Count))
                && handled - skipped.Count(number => number <= handled) <= before
                && before <= copies.Count && copies.Count <= after,
            $"{id}: {handled} handled, totals {before} and {after}, copies {string.Join(' ', copies)}, "
            + $"skipped {string.Join(' ', skipped)}");

        // The list may come in several pages, so it can lack a reminder that is newer than the copies.
        var reminded = reminders.Select(one => long.Parse(one.Key, CultureInfo.InvariantCulture)).ToHashSet();
        reminders.ForEach(one => tokens.TryAdd(one.Key, one.Token));
        cluster.Require(
            RemindsOnce,
            reminded.IsSupersetOf(copies) && reminded.IsSubsetOf(expected.Take((int)after))
                && reminders.All(one => tokens[one.Key] == one.Token),
            $"{id}: total {after}, copies {string.Join(' ', copies)}, reminders "
            + string.Join(", ", reminders.Select(one => $"{one.Key} ({tokens[one.Key]}, now {one.Token})")));
        _checked += copies.Count;
        _skipped += skipped.Count;
        await user.DelayAsync(TimeSpan.FromMilliseconds(500), user.Stopping);
    }

    private static Task<Page> ReadAsync(JournalClient journal, string id, long after) =>
        journal.ReadAsync(Source.Id, Encoding.UTF8.GetBytes(id), after, long.MaxValue, default);

    /// <summary>Like a database's context, it is of no use after a call that has not succeeded.</summary>
    private sealed class Copier(
        SimulatedProjectionTests test, SimulatedUser user, SimulatedCluster<JournalMachine> cluster)
        : IProjectionHandler, IAsyncDisposable
    {
        private bool _isSpoiled;

        public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            cluster.Require(FreshHandler, !_isSpoiled, $"it gets {envelope.Event}");
            _isSpoiled = true;
            context.Emit($"copy-{envelope.PersistenceId}", envelope.Event);
            context.ChangeReminder(ReminderChange.Schedule(
                Recipient.Actor(envelope.PersistenceId), $"{envelope.Event}", "due", TimeSpan.FromDays(1)));
            var fate = user.Random.Next(100);
            if (fate < 4) await user.DelayAsync(TimeSpan.FromSeconds(0.6), context.CancellationToken);
            if (fate == 4) await user.DelayAsync(TimeSpan.FromHours(1), context.CancellationToken);
            if (fate == 5)
            {
                test._deaf++;
                await user.DelayAsync(TimeSpan.FromSeconds(4), CancellationToken.None);
            }

            context.Add(envelope.PersistenceId, 1);
            if (fate > 96) throw new IOException("The handler fails.");

            _isSpoiled = context.CancellationToken.IsCancellationRequested;
        }

        public ValueTask DisposeAsync()
        {
            _isSpoiled = true;
            return ValueTask.CompletedTask;
        }
    }

    private sealed class Counter : IProjectionHandler
    {
        public int Calls { get; private set; }

        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            Calls++;
            context.Add("count", 1);
            return Task.CompletedTask;
        }
    }

    /// <summary>Refuses the first stores, as a full disk does, and delays answers by their size.</summary>
    private sealed class BadDay(SimulatedUser user, int refusals, double bytesPerSecond) : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            RequestDecoder.Decode(command) is StoreOffset && refusals-- > 0
                ? throw new CommandNotAppliedException("The disk is full.")
                : user.Client.ExecuteAsync(command, timeout, cancellationToken);

        public async Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default)
        {
            var answer = await user.Client.QueryAsync(query, consistency, timeout, cancellationToken);
            var seconds = answer.Length / bytesPerSecond;
            await user.DelayAsync(TimeSpan.FromSeconds(Math.Min(seconds, 25)), cancellationToken);
            return seconds < 25 ? answer : throw new QueryFailedException("No server answered in time.");
        }

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) =>
            user.Client.LongPollAsync(query, consistency, cancellationToken);
    }

    /// <summary>Changes the commands of workers, as if the servers or the workers had a bug.</summary>
    private sealed class BuggyServers(IRaftClient servers, PlantedBug bug, Dictionary<long, long> claims)
        : IRaftClient
    {
        public int Commands { get; private set; }

        public async Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default)
        {
            Commands++;
            var request = RequestDecoder.Decode(command);
            if (request is ClaimSlices claim) claims[claim.Worker] = claim.Token;
            byte[][] steps = (request, bug) switch
            {
                (StoreOffset store, PlantedBug.IgnoresTheOwner) =>
                    [(store with { Token = claims[store.Worker] }).Encode()],
                (StoreOffset store, PlantedBug.StoresInTwoCommands) =>
                    [(store with { Offset = 0 }).Encode(), (store with { Effects = [] }).Encode()],
                (StoreOffset store, PlantedBug.LosesReminders) =>
                [
                    (store with { Effects = [.. store.Effects.Where(e => e is not EditReminders)] }).Encode(),
                ],
                _ => [command.ToArray()],
            };
            ReadOnlyMemory<byte> result = default;
            foreach (var step in steps) result = await servers.ExecuteAsync(step, timeout, cancellationToken);
            return result;
        }

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            servers.QueryAsync(query, consistency, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) =>
            servers.LongPollAsync(query, consistency, cancellationToken);
    }
}
