using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Telemetry;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>
/// Random series of releases and rollbacks in virtual time. The earlier release may keep running beside the
/// new one, at the same ids. Each must compute what its own code makes of all events, from its first
/// answer on.
/// </summary>
public sealed class GeneratedReleaseTests : IDisposable
{
    private const int Deploys = 12;
    private const int LongHistory = 500;

    private static readonly string[] Ids = ["ann", "bob", "cy"];

    private readonly Dictionary<Schema, VirtualInstance> _instances =
        Schema.All.ToDictionary(schema => schema, schema => new VirtualInstance(schema.Has, schema.Upcaster));

    private int _answers;
    private int _answersOfLongHistories;

    [Fact]
    public void After_each_deploy_every_state_is_what_its_release_computes_from_the_first_event()
    {
        var seeds = Sweep.Of(whole: 2_000, part: 40);

        // Under the test runner's context, continuations would leave this thread.
        SynchronizationContext.SetSynchronizationContext(null);
        foreach (var seed in Enumerable.Range(1, seeds))
        {
            using var series = new Series(this, seed);
            series.Run();
        }

        Assert.True(_answers > 10 * seeds && _answersOfLongHistories > seeds);
    }

    public void Dispose()
    {
        foreach (var instance in _instances.Values) instance.Dispose();
    }

    private sealed record Running(
        WalletRelease Release, EngineServices Services, AggregateShard Shard, AggregateCaller Caller);

    private sealed class Series(GeneratedReleaseTests test, int seed) : IDisposable
    {
        private readonly Random _random = new(seed);
        private readonly EventLoop _loop = new((ulong)seed);
        private readonly DirectJournal _journal = new();
        private readonly Dictionary<string, List<object>> _events =
            Ids.ToDictionary(id => id, _ => new List<object>());

        private readonly List<WalletRelease> _released = [WalletRelease.First];
        private readonly List<Running> _running = [];
        private bool _isShortOfMemory;

        public void Run()
        {
            for (var deploy = 0; deploy < Deploys; deploy++)
            {
                Deploy();
                for (var steps = _random.Next(12); steps > 0; steps--) Step();

                // A rollback may also come before an id was loaded.
                if (_random.Next(4) > 0) _running.ForEach(CheckAll);
            }

            Assert.Empty(_journal.BrokenInvariants());
        }

        public void Dispose() => _journal.Dispose();

        private T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

        private void Deploy()
        {
            var stopping = _running.SkipLast(_random.Next(3) == 0 ? 1 : 0).ToList();
            stopping.ForEach(old => old.Shard.Stop());
            _running.RemoveAll(stopping.Contains);
            _released.Add(_random.Next(3) == 0 ? Pick(_released) : _released[^1].Next(_random));
            _running.Add(Start(_released[^1]));

            // A shortage lets only one load run.
            _isShortOfMemory = _random.Next(2) == 0;
        }

        private Running Start(WalletRelease release)
        {
            var provider = new ServiceCollection().AddSingleton(release.Opening).BuildServiceProvider();
            var type = new AggregateType(release.Class, "wallet", new AggregateOptions("wallet"), provider);
            Running? started = null;
            var services = test._instances[release.Schema].ServicesOf(
                type, _journal, new SimulatedClock(_loop), _random,
                isStopping: () => !_running.Contains(started!), () => _isShortOfMemory);
            var (shard, calls) = (new AggregateShard(services), new CallTable(services.Scheduler));
            var caller = new AggregateCaller(
                services, calls, new DirectRouter(sent => shard.Receive(sent, calls.OnReply)));
            return started = new Running(release, services, shard, caller);
        }

        private void Step()
        {
            var (copy, id) = (Pick(_running), Pick(Ids));
            switch (_random.Next(16))
            {
                case 0:
                    _journal.Apply(new EraseId(DirectJournal.Name($"wallet-{id}")));
                    _events[id].Clear();
                    break;
                case 1 or 2:
                    copy.Shard.Tick(isShortOfMemory: true);
                    break;
                case 3 or 4:
                    Pass(seconds: _random.Next(1, 12));
                    break;
                case 5 or 6:
                    Check(copy, id, Query(copy, id));
                    break;
                default:
                    var count = _random.Next(40) == 0 ? LongHistory : _random.Next(1, 5);
                    var book = new Book(
                        [.. new int[count].Select(_ => copy.Release.Schema.NewEvent(_random))]);
                    var answer = Call(copy, InputKind.Command, id, book);
                    _events[id].AddRange(book.Events);
                    Check(copy, id, answer);
                    break;
            }
        }

        private void CheckAll(Running copy)
        {
            foreach (var id in Ids) Check(copy, id, Query(copy, id));
            Assert.Null(copy.Services.Warnings.FindRecent(LogId.AggregateSnapshotProblem));
        }

        private void Check(Running copy, string id, long balance)
        {
            test._answers++;
            if (_events[id].Count > LongHistory) test._answersOfLongHistories++;
            var expected = copy.Release.BalanceAfter(_events[id]);
            if (balance != expected)
                Assert.Fail(
                    $"Seed {seed}: {id} has {balance} at {copy.Release}, but its {_events[id].Count} events "
                    + $"give {expected}. The releases were:\n{string.Join('\n', _released)}");
        }

        private long Query(Running copy, string id) => Call(copy, InputKind.Query, id, new GetBalance());

        private long Call(Running copy, InputKind kind, string id, object input)
        {
            var call = copy.Caller.CallAsync<long>(kind, id, input, null, default);
            Pass(seconds: 0);
            Assert.True(call.IsCompleted, $"Seed {seed}: a call of {id} waits at {copy.Release}.");
            return call.GetAwaiter().GetResult();
        }

        private void Pass(int seconds) => _loop.RunUntil(_loop.Now + TimeSpan.FromSeconds(seconds));
    }
}
