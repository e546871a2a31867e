using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.TestKit.Checks;

namespace RaftAkka.TestKit.Users;

/// <summary>
/// Judges whether calls to any state machine are linearizable. The specification is a new instance of that machine, which
/// replays the log. Every answered call needs a place in the replay at which the instance gives the same answer, behind all
/// calls that had returned before it began.
/// </summary>
/// <remarks>
/// The log fixes the order of the commands, so no search is needed: a call takes the earliest place that fits, because that
/// leaves the most room for later calls. Among equal commands, the one that returned first takes the place.
/// </remarks>
/// <param name="reference">An empty state machine. After a replay without a violation, it has the final state.</param>
/// <param name="calls">The calls, in the order in which they began.</param>
internal sealed class ReplayJudge(IStateMachine reference, IEnumerable<RecordedCall> calls)
{
    private readonly List<RecordedCall> _unplaced =
        [.. calls.Where(call => call.Result is not null || call is { Kind: ClientCallKind.Command, IsRefused: false })];

    private readonly Dictionary<RecordedCall, string> _expected = [];

    /// <returns>Why the calls are not linearizable; null if they are.</returns>
    public string? Replay(IEnumerable<MachineStep> log)
    {
        PlaceQueries();
        foreach (var (command, tick) in log)
        {
            if (tick is { } elapsed) ((ITimedMachine)reference).Tick(elapsed, command.Time);
            else if (command.IsFromLeader) reference.Apply(command);
            else if (PlaceCommand(command) is { } violation) return violation;
            PlaceQueries();
        }

        return _unplaced.Where(call => call.Result is not null).MinBy(call => call.Returned) is { } left ? Explain(left) : null;
    }

    private string? PlaceCommand(CommittedCommand command)
    {
        var result = reference.Apply(command);
        var callers = Placeable().Where(IsCaller).OrderBy(call => call.Returned).ToList();
        if (callers.Find(call => call.Result is null || result.Span.SequenceEqual(call.Result)) is { } caller)
        {
            _unplaced.Remove(caller);
            return null;
        }

        if (callers.Count > 0) return $"{callers[0]}, but a machine that replays the log returns {Printable.Of(result.Span)}";

        return _unplaced.Exists(IsCaller)
            ? Explain(_unplaced.Where(call => !call.IsStale).MinBy(call => call.Returned)!)
            : $"entry {command.Index} applies {Printable.Of(command.Body.Span)}, which was refused, applied before, or never called";

        bool IsCaller(RecordedCall call) => call.Kind == ClientCallKind.Command && command.Body.Span.SequenceEqual(call.Body);
    }

    private void PlaceQueries()
    {
        _unplaced.RemoveAll(call => call.IsStale && HasSameAnswer(call));
        while (Placeable().FirstOrDefault(call => call.Kind == ClientCallKind.Query && HasSameAnswer(call)) is { } query)
            _unplaced.Remove(query);
    }

    // The calls that began before any other call without a place returned.
    private IEnumerable<RecordedCall> Placeable()
    {
        var firstReturn = long.MaxValue;
        foreach (var call in _unplaced.Where(call => !call.IsStale))
        {
            if (call.Called > firstReturn) yield break;

            firstReturn = Math.Min(firstReturn, call.Returned);
            yield return call;
        }
    }

    private bool HasSameAnswer(RecordedCall query)
    {
        try
        {
            var answer = reference.Query(query.Body).Span;
            if (answer.SequenceEqual(query.Result)) return true;
            if (!_expected.ContainsKey(query)) _expected[query] = $"returns {Printable.Of(answer)}";
        }
        catch (Exception e)
        {
            // The query may be valid only in a later state.
            _expected.TryAdd(query, $"throws {e.GetType().Name}");
        }

        return false;
    }

    private string Explain(RecordedCall call) => call switch
    {
        { IsStale: true } => $"{call}, but a machine that replays the log never returns that",
        { Kind: ClientCallKind.Query } => $"{call}, but at that time a machine that replays the log {_expected[call]}",
        _ => $"{call}, but the log has no command with that result between its call and its return",
    };
}
