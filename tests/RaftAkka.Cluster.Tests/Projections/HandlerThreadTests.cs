using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>
/// The application's code never runs within a call of the worker, which has to watch it. Here each delay
/// has ended before it is awaited, as it has when a busy machine suspends the worker between the two.
/// </summary>
[Needs(Need.RealTime)]
public sealed class HandlerThreadTests(SerializingSystem serializers)
    : IClassFixture<SerializingSystem>, IDisposable
{
    private readonly ThreadLocal<bool> _isInWorker = new();
    private readonly List<(string Step, bool IsInWorker)> _steps = [];

    [Fact]
    public async Task A_handler_is_created_called_and_disposed_outside_the_calls_of_its_worker()
    {
        var plan = new ProjectionPlan(
            "p", new(), () => throw new NotSupportedException(), new(() => throw new NotSupportedException()),
            new Payloads(serializers.System, null), EventAdapters.Create(serializers.System, Config.Empty),
            NoLogger.Instance)
        {
            DelayAsync = (_, _) => Task.CompletedTask,
        };
        var handler = new RecordingHandler(plan, step => _steps.Add((step, _isInWorker.Value)));
        var batch = new ProjectionBatch(plan.Clock, new PendingEvent[] { new(1, default) }, end: 1);

        await AsWorker(() => handler.RunAsync(batch)).WaitAsync(Patience.Limit);
        await AsWorker(handler.Cancel).WaitAsync(Patience.Limit);

        Assert.Equal([("create", false), ("handle", false), ("dispose", false)], _steps);
    }

    public void Dispose() => _isInWorker.Dispose();

    private Task AsWorker(Func<Task> call)
    {
        _isInWorker.Value = true;
        var running = call();
        _isInWorker.Value = false;
        return running;
    }

    private sealed class RecordingHandler(HandlerPlan plan, Action<string> record)
        : ScopedHandler(plan, worker: 0), IAsyncDisposable
    {
        protected override string AbandonedText => "";

        public ValueTask DisposeAsync()
        {
            record("dispose");
            return ValueTask.CompletedTask;
        }

        protected override IAsyncDisposable Create()
        {
            record("create");
            return this;
        }

        protected override Task<HandledEvent?> HandleAsync(PendingEvent pending, CancellationToken token)
        {
            record("handle");
            return Task.FromResult<HandledEvent?>(null);
        }

        protected override void OnAbandoned() => record("abandon");
    }
}
