using Akka;
using Akka.Actor;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>A running query that has demand for one element more than the test has taken.</summary>
internal sealed class Pulled<T> : IDisposable
{
    private readonly UniqueKillSwitch _switch;
    private readonly ISinkQueue<T> _queue;

    public Pulled(Source<T, NotUsed> source, ActorSystem system) => (_switch, _queue) = source
        .ViaMaterialized(KillSwitches.Single<T>(), Keep.Right)
        .ToMaterialized(Sink.Queue<T>().AddAttributes(Attributes.CreateInputBuffer(1, 1)), Keep.Both)
        .Run(system.Materializer());

    /// <summary>The next elements; fewer if the query completes.</summary>
    public async Task<List<T>> TakeAsync(int count)
    {
        List<T> taken = [];
        while (taken.Count < count
            && await _queue.PullAsync().WaitAsync(Patience.Limit) is { HasValue: true } next)
            taken.Add(next.Value);
        return taken;
    }

    public Task<List<T>> RestAsync() => TakeAsync(int.MaxValue);

    public void Dispose() => _switch.Shutdown();
}
