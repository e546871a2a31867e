using RaftAkka.Typed;
using RaftAkka.Views.Following;

namespace RaftAkka.Views.Checking;

/// <summary>Builds a view from the same events in differently sized batches, and compares the rows.</summary>
internal sealed class DivisionCheck(ViewPlan view, GivenEvents events)
{
    private const int ShownRowsMax = 5;

    // The limit is generous: a batch that timed out on a busy machine would be retried one event at a time,
    // which would hide a difference.
    private static readonly TimeSpan BatchTimeMax = TimeSpan.FromMinutes(5);

    private int _singleCalls;

    /// <returns>The message for the test; null if all builds have the same rows.</returns>
    public async Task<string?> FindProblemAsync(CancellationToken stop)
    {
        // The application's context must not run on the test's synchronization context.
        await view.LeaveThread();
        stop.ThrowIfCancellationRequested();
        using var culture = InvariantScope.Enter();
        var plan = view with
        {
            Limits = view.Limits with { MinBackoff = TimeSpan.Zero },
            BatchTimeMax = BatchTimeMax,
            NewHandler = NewCountedHandler,
        };

        var expected = await TrialBuild.RunAsync(plan, events, Division.Singly, stop).ConfigureAwait(false);
        if (expected.Failure is not null) return Stopped(Division.Singly, expected.Failure);
        if (_singleCalls < 2)
            return $"The handler of the view '{view.Name}' got {_singleCalls} of the events, so nothing was "
                + "compared. Give at least two that match its IdPrefixes, Tag and EventTypes.";

        foreach (var division in Division.Of(events.Selected.Length))
        {
            var build = await TrialBuild.RunAsync(plan, events, division, stop).ConfigureAwait(false);
            if (build.Failure is not null) return Stopped(division, build.Failure);

            foreach (var (offset, rows) in build.RowsAt)
                if (Compare(expected.RowsAt[offset], rows, division, offset) is { } difference)
                    return difference;
        }

        return null;
    }

    private static IEnumerable<string> List(List<string> rows, Division division)
    {
        if (rows.Count == 0) yield break;

        yield return $"Only when it is built {division}:";
        foreach (var row in rows.Take(ShownRowsMax)) yield return $"  {row}";
        if (rows.Count > ShownRowsMax) yield return $"  and {rows.Count - ShownRowsMax} more";
    }

    private string? Compare(FileRows expected, FileRows actual, Division division, long offset)
    {
        string[] lines =
            [.. List(expected.Except(actual), Division.Singly), .. List(actual.Except(expected), division)];
        if (lines.Length == 0) return null;

        return $"The view '{view.Name}' gets different rows from the first {offset} events.\n"
            + $"{string.Join('\n', lines)}\n"
            + "Let the handler depend only on the events and the rows, and not on where a batch ends.";
    }

    private string Stopped(Division division, string failure) =>
        $"The view '{view.Name}' stops at an event when it is built {division}. Correct the handler or the "
        + $"events. A running view would report: {failure}";

    private HandlerCalls NewCountedHandler()
    {
        var calls = view.NewHandler();
        return calls with
        {
            HandleAsync = (envelope, rows, token) =>
            {
                _singleCalls++;
                return calls.HandleAsync(envelope, rows, token);
            },
        };
    }
}
