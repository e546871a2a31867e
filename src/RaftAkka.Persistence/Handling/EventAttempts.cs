using Akka.Event;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Telemetry;

namespace RaftAkka.Persistence.Handling;

/// <summary>Counts the failures of a worker's current event, and decides to retry or skip it.</summary>
internal sealed class EventAttempts(HandlerPlan plan)
{
    private const int ErrorLengthMax = JournalLimits.FailureBytesMax / 4;

    private long _offset;
    private int _attempts;
    private string? _loggedWait;

    /// <summary>How often the event has failed, including failures that do not count as attempts.</summary>
    public int Failures { get; private set; }

    /// <summary>Counts and logs a failure.</summary>
    /// <returns>A <see cref="RecordSkip"/>, or a <see cref="RecordFailure"/> for a retry.</returns>
    public ProjectionEffect OnFailure(EventFailure failure)
    {
        var (failed, error) = failure;
        if (failed.Offset != _offset) CountFor(failed.Offset);

        Failures++;
        if (failure is HandlerMissing)
        {
            var cause = ProjectionText.Of(error);
            Warn(error, $"has no handler for {failed}, and tries again: {cause}.");
            return ProjectionText.ForStatus($"It has no handler for {failed}: {cause}.");
        }

        if (failure is EventWaits)
        {
            var wait = $"waits at {failed}, because {error.Message}";
            if (wait != _loggedWait)
                plan.Log.Warning(LogId.ProjectionWaits, "The {0} {1} {2}", plan.Noun, plan.Name, wait);
            _loggedWait = wait;
            return ProjectionText.ForStatus($"It {wait}");
        }

        _attempts++;
        var details = $"{failed}, whose attempt {_attempts} has failed: {ProjectionText.MessageOf(error)}";

        // Never skip an erase notice: that would silently leave the erased id in an external table.
        if (_attempts >= plan.AttemptsMax && !failed.IsNotice)
        {
            Warn(error, $"skips {details}");
            return SkipOf(failed, error);
        }

        var cure = plan.CureFor(failed);
        Warn(error, $"retries {details.TrimEnd('.')}. {cure}");
        return ProjectionText.ForRetry(failed, error);
    }

    /// <summary>
    /// Clears the failure count once the event has been passed, because a reset may replay it.
    /// </summary>
    public void OnStored(long offset)
    {
        if (offset >= _offset) CountFor(0);
    }

    private void CountFor(long offset)
    {
        _offset = offset;
        _attempts = 0;
        Failures = 0;
    }

    // The error text is stored unescaped; code that displays it escapes it.
    private RecordSkip SkipOf(PendingEvent skipped, Exception error)
    {
        string text = new([.. $"{error.GetType().Name}: {error.Message}".Take(ErrorLengthMax)]);
        var details = new SkipDetails(skipped.Offset, plan.Clock.GetUtcNow().UtcTicks, text);
        return new RecordSkip(skipped.ReadId(), skipped.SequenceNr, details.Encode());
    }

    private void Warn(Exception error, string text) =>
        plan.Log.Warning(
            LogId.EventHandlerFailed, ProjectionText.ForLog(error),
            "The {0} {1} {2}", plan.Noun, plan.Name, text);
}
