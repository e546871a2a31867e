using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Reports the handler runs of one round to the journal. An unthrottled message that succeeds at its first
/// claim needs no report: its decision is enough.
/// </summary>
internal sealed class MessageRuns(string id, EngineServices services)
{
    // Even at three UTF-8 bytes per character, this fits the journal's limit.
    private const int ErrorLengthMax = 500;

    // Is added to the handler's timeout, because a run also reads its keys and writes its decision.
    private static readonly TimeSpan HoldMargin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan DeferralMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan DelayMax = TimeSpan.FromDays(365);

    private readonly List<MessageEdit> _ends = [];
    private volatile List<MessageEdit> _begun = [];

    private InstanceServices Instance => services.Instance;

    /// <summary>
    /// Records the start of each run that is throttled, or whose previous claim had no outcome.
    /// </summary>
    /// <returns>
    /// Null if the runs may start. Otherwise none may start, and the result is their verdict.
    /// </returns>
    public async ValueTask<Verdict?> BeginAsync(List<PendingMessage> messages)
    {
        if (!messages.Exists(message => message.OpenRuns > 0)) return null;

        if (messages[0].IsSuspect) WarnOfSuspect(messages[0]);
        var run = services.Scheduler.Random.NextInt64(1, long.MaxValue);
        _begun = [.. messages.Where(one => one.OpenRuns > 0).Select(one => BeginningOf(one, run))];
        var result = await services.Reports.SendAsync(_begun).ConfigureAwait(false);
        await services.Scheduler.Switch();

        var isPaced = messages[0].Pace is not null;
        if (result is ReportResult.Unsupported or ReportResult.NotApplied
            || (result == ReportResult.Declined && messages.Count == 1))
            _begun = [];
        if (result == ReportResult.Unsupported && isPaced) WarnOfNoPace(messages[0]);
        return result switch
        {
            ReportResult.Applied or ReportResult.Unsupported => default(Verdict?),
            ReportResult.Declined when !isPaced => new Verdict(DecideAgain.Instance),
            _ => new Verdict(new Postponed("The journal has not let it begin.")),
        };
    }

    public void OnHandled(PendingMessage message)
    {
        Forget(message);
        services.Attempts.OnHandled(message.Id);
        services.FailingMessages.Remove(message.Stored);
        services.Metrics.OnMessage(failure: null);
    }

    public void OnFailed(PendingMessage message, Failed failed)
    {
        if (failed.Cause is RetryAfterException { Delay: var asked })
        {
            services.Attempts.Add(message.Id, failures: 0);
            End(message, new(MessageAction.Defer, message.Stored) { Delay = DeferralOf(asked) });
            return;
        }

        // Only the handler's own failures count as attempts. A saga must not give up because a load, a
        // deserialization or a write has failed.
        var counts = message.IsUndecided && !failed.IsOfOtherRelease;
        var reason = failed.Failure == AggregateFailure.Invalid
            ? $"{failed.Reason} An upcaster can convert it: see WithEventMender."
            : failed.Reason;
        End(message, new(MessageAction.Fail, message.Stored)
        {
            Count = services.Attempts.Add(message.Id, counts ? 1 : 0),
            Delay = BackoffAfter(counts ? message.Failures + 1 : message.Stored.Attempts),
            Error = Shortened(reason),
        });
        Warn(message, failed, reason);
    }

    public void OnErased(PendingMessage message, AfterErase ending)
    {
        services.Attempts.OnHandled(message.Id);
        services.FailingMessages.Remove(message.Stored);
        if (ending is not AfterErase.Parked(var erases))
        {
            // Count = 1 tells the journal that the recipient is erased, so that a purge is needed.
            End(message, new(MessageAction.Drop, message.Stored) { Count = 1 });
            services.Metrics.OnMessage(failure: null);
            return;
        }

        End(message, new(MessageAction.ParkAfterErase, message.Stored) { Count = erases });
        services.Warnings.Add(
            LogId.AggregateMessageFailed,
            $"The {message.Name} for the {services.Type.Describe(id)} is parked. "
            + $"{MessageCommands.ErasedError} To retry it, run "
            + $"`{MessageAdvice.Command("messages retry", message.Stored)}`.");
    }

    /// <summary>The claimed message did not run, so make it due again for when the pause ends.</summary>
    public void OnPaused(StoredReminder message) =>
        services.Reports.Post(id, [new MessageEdit(MessageAction.End, message)]);

    /// <summary>
    /// Reports the end of every run. Recorded runs without an outcome have stored nothing. Returns at once.
    /// </summary>
    public void Report()
    {
        if (_begun is not [] || _ends is not [])
            services.Reports.Post(id, [.. _ends, .. _begun.Select(EndOf)]);
    }

    private static string Shortened(string text) => text.Length <= ErrorLengthMax
        ? text
        : $"{text[..(ErrorLengthMax - (char.IsLowSurrogate(text[ErrorLengthMax]) ? 1 : 0))]}…";

    // The delay holds the run's slot, so that another instance neither exceeds a limit nor mistakes the open
    // run for a crash.
    private MessageEdit BeginningOf(PendingMessage message, long run) =>
        new(MessageAction.Begin, message.Stored)
        {
            Run = run,
            Count = message.OpenRuns,
            Pace = message.Pace,
            Delay = message.Pace is not null || message.IsSuspect
                ? (services.Type.Options.HandlerTimeout + HoldMargin).Ticks
                : 0,
        };

    private MessageEdit EndOf(MessageEdit begun) => new(MessageAction.End, begun.Message)
    {
        Run = begun.Run,
        Delay = BackoffAfter(begun.Message.Attempts),
    };

    // A round that fails before it records a run ends the run that a crash has left open.
    private void End(PendingMessage message, MessageEdit end) =>
        _ends.Add(end with { Run = Forget(message) ?? message.Stored.Status?.Run ?? 0 });

    // Removes the message's recorded run, and returns the run's number; null if no run was recorded.
    private long? Forget(PendingMessage message)
    {
        if (_begun is [] || _begun.Find(one => ReferenceEquals(one.Message, message.Stored)) is not { } begun)
            return null;

        _begun.Remove(begun);
        return begun.Run;
    }

    // Adds jitter, so that messages that failed together are not retried together.
    private long BackoffAfter(int failures)
    {
        var max = Math.Min(Instance.Reminders.MaxBackoff.Ticks, DelayMax.Ticks);
        var doubled = (Int128)Instance.Reminders.MinBackoff.Ticks << Math.Clamp(failures - 1, 0, 62);
        var mean = (long)Int128.Min(doubled, max);
        return Instance.HasTestClock() ? mean : Draw(mean - (mean / 3), Math.Min(mean + (mean / 3), max));
    }

    // Adds jitter, because a throttling service returns the same delay to all requests that it rejects at
    // once.
    private long DeferralOf(TimeSpan asked)
    {
        var least = Math.Clamp(asked.Ticks, DeferralMin.Ticks, DelayMax.Ticks);
        return Instance.HasTestClock() ? least : Draw(least, least + (least / 5));
    }

    private long Draw(long min, long max) => services.Scheduler.Random.NextInt64(min, max + 1);

    private void Warn(PendingMessage message, Failed failed, string reason)
    {
        var text = $"The {services.Type.Describe(id)} cannot handle the {message.Name} with the key "
            + $"\"{MessageText.Line(message.Stored.Key)}\". {reason} It comes again after a pause, and only "
            + "its sender's later messages wait. Mend the cause, and run "
            + $"`{MessageAdvice.Command("messages retry", message.Stored)}`. In place of retry, park ends "
            + "its attempts, and drop removes it for good."
            + Spans.Mention(message.Trace);
        services.FailingMessages.Add(message.Stored, new(message.Name, reason, text, failed.Cause));
        services.Metrics.OnMessage(failed.Failure);
        services.Warnings.Add(LogId.AggregateMessageFailed, text, failed.Cause);
    }

    // Logs before the run, because a process that crashes can log nothing.
    private void WarnOfSuspect(PendingMessage message) => services.Warnings.Add(
        LogId.AggregateMessageFailed,
        $"The {message.Name} for the {services.Type.Describe(id)} runs alone, because a process has ended "
        + "during its handler. If this process ends too, the journal parks the message. To park it now, run "
        + $"`{MessageAdvice.Command("messages park", message.Stored)}`.");

    private void WarnOfNoPace(PendingMessage message) => services.Warnings.Add(
        LogId.SettingDoubtful,
        $"The {message.Name} for the {services.Type.Describe(id)} runs without its Limit, because the "
        + "journal has not adopted feature level 7. Upgrade all servers and instances.");
}
