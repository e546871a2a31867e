using Microsoft.Extensions.Logging;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Says once why a call waits for the start of the aggregates. It cannot fail sooner, because another thread
/// may be about to start the host. Thread-safe.
/// </summary>
/// <param name="logs">The application's logging, because there may be no actor system yet.</param>
internal sealed class EarlyCallWarning(ILoggerFactory? logs)
{
    public const string Advice =
        "They start with the host, if AddAkka calls WithRaftCluster. To call them before app.Run(), as for "
        + "seeding, await app.StartAsync() first, and end with app.WaitForShutdown(). Register a hosted "
        + "service that calls them in its StartAsync after AddAkka. Within AddAkka, call them from an "
        + "AddStartup after WithRaftCluster, and not from WithActors.";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private static readonly Action<ILogger, string, Exception?> Write = LoggerMessage.Define<string>(
        LogLevel.Warning,
        new EventId((int)LogId.AggregateCallBeforeStart, nameof(LogId.AggregateCallBeforeStart)),
        "A call to {Aggregate} waits, because the aggregates have not started. " + Advice);

    private bool _isWatching;

    /// <summary>Warns unless the aggregates start soon.</summary>
    public async Task WatchAsync(Task started, string aggregate)
    {
        if (started.IsCompleted || logs is null || Interlocked.Exchange(ref _isWatching, true)) return;

        var log = logs.CreateLogger<Aggregate>();
        await started.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!started.IsCompleted) Write(log, aggregate, null);
    }
}
