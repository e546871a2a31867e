using Akka.Actor;
using Akka.Configuration;
using Akka.Configuration.Hocon;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Formation;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>
/// Lets recoveries wait until the journal has answered, and has admitted the release. The journal needs other
/// instances, which may start minutes later, and Akka stops an actor permanently if its recovery fails.
/// </summary>
internal sealed class ColdStart
{
    private const string OwnTimeout = $"{JournalDefaults.Journal}.recovery-event-timeout";
    private const string CommonTimeout = "akka.persistence.journal-plugin-fallback.recovery-event-timeout";

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    // Akka reads the timeout at the start of each recovery, and merged settings share their literals. So a
    // change of this one reaches all later recoveries. Akka refuses an infinite value.
    private readonly HoconLiteral _defaultTimeout = new() { Value = "20 days" };
    private readonly ILoggingAdapter _log;
    private readonly HeldRecoveries _recoveries;

    private ColdStart(ActorSystem system)
    {
        _log = Logging.GetLogger(system, typeof(ColdStart));
        _recoveries = new HeldRecoveries(_log);
    }

    /// <summary>Call it before Akka creates the journal's plugin, which copies its section.</summary>
    public static void HoldRecoveries(ActorSystem system, TimeSpan clientTimeout)
    {
        if (HasOwnTimeouts(system.Settings.Config, clientTimeout)) return;

        var start = new ColdStart(system);
        start.ExtendDefaultTimeout(system.Settings);
        var journal = JournalConnection.Of(system, JournalDefaults.Journal);
        journal.HeldRecoveries = start._recoveries;

        // Cancel the wait on shutdown, because stopping the client would wait for the open query.
        var stop = new CancellationTokenSource();
        NodeRuntime.Of(system).OnStop(StopSteps.StopJournals, stop.CancelAsync);
        _ = start.RunAsync(journal.Client, journal.Release.Gate, stop.Token);
    }

    // If the application has set its own timeouts, recoveries are not held: a held recovery waits before it
    // reaches the client and the circuit breakers, so their timeouts would not apply. A breaker timeout that
    // exceeds the client's does not count, because the client's always expires first.
    private static bool HasOwnTimeouts(Config config, TimeSpan clientTimeout) =>
        clientTimeout != JournalDefaults.Raft.GetTimeSpan("raft.client.timeout")
        || new[] { JournalDefaults.Journal, JournalDefaults.SnapshotStore }
            .Select(plugin => $"{plugin}.circuit-breaker.call-timeout")
            .Any(path => config.HasPath(path) && config.GetTimeSpan(path) <= clientTimeout);

    private void ExtendDefaultTimeout(Akka.Actor.Settings settings)
    {
        // A value in the journal's own section needs no check, because it overrides this fallback anyway.
        var config = settings.Config;
        if (config.HasPath(CommonTimeout) && !AkkaDefaults.Provide(config, CommonTimeout)) return;

        var value = new HoconValue([_defaultTimeout], adoptedFromFallback: false);
        settings.InjectTopLevelFallback(HoconTree.FromPaths([(OwnTimeout, value)]).ToConfig());
    }

    private async Task RunAsync(JournalClient journal, ReleaseGate release, CancellationToken stop)
    {
        // A refusal ends the wait, too. Each recovery then gets its own answer, or fails with the reason.
        await AwaitAnswerAsync(journal, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await release.Admitted.WaitAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stop.IsCancellationRequested) return;

        _defaultTimeout.Value = Akka.Persistence.Persistence.DefaultConfig().GetString(CommonTimeout);
        _recoveries.Release();
    }

    private async Task AwaitAnswerAsync(JournalClient journal, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await journal.QueryAsync(new PingJournal(), stop).ConfigureAwait(false);
                return;
            }
            catch (QueryFailedException e) when (e.Kind != FailureKind.Permanent)
            {
                if (!_recoveries.IsEmpty)
                    _log.Warning(
                        LogId.RecoveriesWait,
                        "Persistent actors still wait to recover, because the journal has not answered this "
                        + "process yet. Check that a majority of its servers runs, or all at the first "
                        + "start. The last error: {0}",
                        e.Message);
            }

            await Task.Delay(RetryDelay, stop).ConfigureAwait(false);
        }
    }
}
