using System.Collections.Concurrent;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>The journal's response to a batch of reports.</summary>
internal enum ReportResult
{
    Applied,

    /// <summary>At least one had no effect, because its message must wait or has changed.</summary>
    Declined,

    /// <summary>The journal has not adopted feature level 7, so messages run as in release 0.8.0.</summary>
    Unsupported,

    NotApplied,
    Unknown,
}

/// <summary>
/// Reports to the journal when the handler runs of one class's messages start and end. Thread-safe.
/// </summary>
internal sealed class MessageReports(AggregateType type, InstanceServices instance, MessageAttempts attempts)
{
    // The journal treats a run without a reported end as a crash, so the report is retried through an outage
    // of several minutes.
    private const int RepeatsMax = 600;

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(1);

    // How long to cache the result Unsupported, because the servers log each command that they refuse.
    private static readonly TimeSpan RefusalMemory = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<string, Task> _openById = new(StringComparer.Ordinal);
    private long _unsupportedUntil = long.MinValue;

    /// <summary>Completes when the last report about an aggregate has been answered or has failed.</summary>
    public Task Of(string id) => _openById.GetValueOrDefault(id, Task.CompletedTask);

    /// <summary>Never throws.</summary>
    public Task<ReportResult> SendAsync(List<MessageEdit> edits) => SendAsync(edits, instance.Now());

    /// <summary>
    /// Reports how some runs have ended. It returns at once, so it is safe to call under a lock.
    /// </summary>
    public void Post(string id, List<MessageEdit> ends)
    {
        var (answered, time) = (new TaskCompletionSource(), instance.Now());
        _openById[id] = answered.Task;
        instance.Scheduler.Post(() => _ = EndAsync(id, ends, time, answered));
    }

    private async Task<ReportResult> SendAsync(List<MessageEdit> edits, DateTimeOffset time)
    {
        if (instance.Scheduler.Now.Ticks < Volatile.Read(ref _unsupportedUntil))
            return ReportResult.Unsupported;

        try
        {
            var command = new ChangeMessages(MessageEdit.Encode(edits), time.UtcTicks)
            {
                IgnoresLeaderClock = instance.HasTestClock(),
            };
            var reply = await instance.Journal.ExecuteAsync(command, default).ConfigureAwait(false);
            instance.HasLanes[type] = true;
            return reply switch
            {
                RemindersChanged { Found: var found } when found == edits.Count => ReportResult.Applied,
                RemindersChanged => ReportResult.Declined,
                _ => ReportResult.NotApplied,
            };
        }
        catch (CommandNotAppliedException e) when (e.Kind == FailureKind.Permanent && !instance.IsStopping())
        {
            instance.HasLanes[type] = false;
            Volatile.Write(ref _unsupportedUntil, (instance.Scheduler.Now + RefusalMemory).Ticks);
            return ReportResult.Unsupported;
        }
        catch (Exception e)
        {
            instance.Log.Debug("The journal has not confirmed a report about messages: {0}", e.Message);
            return e is CommandNotAppliedException ? ReportResult.NotApplied : ReportResult.Unknown;
        }
    }

    private async Task EndAsync(
        string id, List<MessageEdit> ends, DateTimeOffset time, TaskCompletionSource answered)
    {
        var result = await SendAsync(ends, time).ConfigureAwait(false);

        // If the report's outcome is unknown, treat its failures as recorded, so that Attempt is never too
        // high.
        if (result is not (ReportResult.Unsupported or ReportResult.NotApplied))
            foreach (var failed in ends.Where(end => end.Action == MessageAction.Fail))
                attempts.Add(MessageId.Of(failed.Message), -failed.Count);
        _openById.TryRemove(new(id, answered.Task));
        answered.SetResult();

        // Retry each end without its failure: only that is idempotent, and a full disk still accepts it.
        var open = ends.FindAll(end => end.Run != 0)
            .ConvertAll(end => end with { Action = MessageAction.End, Count = 0, Error = "" });
        for (var repeats = 0; open is not [] && result >= ReportResult.NotApplied; repeats++)
        {
            if (repeats == RepeatsMax || instance.IsStopping()) return;

            await PauseAsync().ConfigureAwait(false);
            result = await SendAsync(open).ConfigureAwait(false);
        }
    }

    // Task.Delay may continue on the thread pool, which the simulator does not control.
    private async Task PauseAsync()
    {
        var elapsed = new TaskCompletionSource();
        using var timer = instance.Scheduler.Clock.CreateTimer(
            _ => elapsed.SetResult(), null, RepeatInterval, Timeout.InfiniteTimeSpan);
        await elapsed.Task.ConfigureAwait(false);
    }
}
