using System.Diagnostics;
using Akka.Actor;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Campaigns.Watch;
using RaftAkka.Client;
using RaftAkka.KeyValue.Actors;

namespace RaftAkka.Benchmarks;

/// <summary>Writes through a client actor, relative to tasks on the same client, with three nodes.</summary>
internal sealed class ActorsRun(ActorSystem system, int inFlight)
{
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(0.5);
    private static readonly byte[] Key = "key"u8.ToArray(), Value = new byte[256];

    private readonly KeyValueClient _tasks = new(RaftClient.For(system));
    private readonly IActorRef _actor = system.ActorOf(KeyValueClientActor.Props(system));

    // The least that any actor costs: it keeps no order, and classifies no failure.
    private readonly IActorRef _bare = system.ActorOf(Props.Create<PipingActor>());

    public static async Task ShowAsync(int rounds)
    {
        using var fleet = await NodeFleet.StartAsync(3);
        using var system = ActorSystem.Create("bench", $$"""
            akka.loglevel = WARNING
            raft { cluster-id = bench, client.seeds = ["{{string.Join("\", \"", fleet.Addresses)}}"] }
            """);
        for (var warmUp = 0; warmUp < 7; warmUp++) await new ActorsRun(system, 100).RoundAsync();

        Console.WriteLine("| in flight | tasks/s | Tell, 1 sender | Tell, 10 senders | Ask | bare Ask |");
        Console.WriteLine("|---|---|---|---|---|---|");
        foreach (var inFlight in (int[])[100, 1000])
        {
            var (run, rates) = (new ActorsRun(system, inFlight), new List<double[]>());
            for (var round = 0; round < rounds; round++) rates.Add(await run.RoundAsync());

            var ratios = Enumerable.Range(1, 4).Select(way => SpreadOf(rate => rate[way] / rate[0]));
            Console.WriteLine($"| {inFlight} | {SpreadOf(rate => rate[0])} | {string.Join(" | ", ratios)} |");

            Spread SpreadOf(Func<double[], double> figure) => Spread.Of(rates.Select(figure));
        }
    }

    private async Task<double[]> RoundAsync() =>
    [
        await RateAsync(inFlight, end => LoopAsync(() => _tasks.PutAsync(Key, Value), end)),
        await RateAsync(1, end => TellAsync(inFlight, end)),
        await RateAsync(10, end => TellAsync(inFlight / 10, end)),
        await RateAsync(inFlight, end => LoopAsync(() => _actor.Ask(new Put(Key, Value)), end)),
        await RateAsync(inFlight, end => LoopAsync(() => _bare.Ask(new Put(Key, Value)), end)),
    ];

    private static async Task<double> RateAsync(int callers, Func<CancellationToken, Task<int>> caller)
    {
        using var end = new CancellationTokenSource(Turn);
        var watch = Stopwatch.StartNew();
        var writes = await Task.WhenAll(Enumerable.Range(0, callers).Select(_ => caller(end.Token)));
        return writes.Sum() / watch.Elapsed.TotalSeconds;
    }

    private static async Task<int> LoopAsync(Func<Task> write, CancellationToken end)
    {
        var writes = 0;
        for (; !end.IsCancellationRequested; writes++) await write();
        return writes;
    }

    private Task<int> TellAsync(int window, CancellationToken end)
    {
        var done = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        system.ActorOf(Props.Create<Teller>(_actor, window, done, end));
        return done.Task;
    }

    private sealed class PipingActor : UntypedActor
    {
        private readonly KeyValueClient _store = new(RaftClient.For(Context.System));

        protected override void OnReceive(object message)
        {
            if (message is Put put) _ = _store.PutAsync(put.Key.Memory, put.Value.Memory).PipeTo(Sender);
        }
    }

    private sealed class Teller(
        IActorRef store, int window, TaskCompletionSource<int> done, CancellationToken end) : UntypedActor
    {
        private int _sent, _answered;

        protected override void PreStart() => Fill();

        protected override void OnReceive(object message)
        {
            if (message is Status.Failure failure) done.TrySetException(failure.Cause);
            _answered++;
            if (!end.IsCancellationRequested) Fill();
            if (_answered < _sent) return;

            done.TrySetResult(_answered);
            Context.Stop(Self);
        }

        private void Fill()
        {
            for (; _sent - _answered < window; _sent++) store.Tell(new Put(Key, Value));
        }
    }
}
