using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The commands or the queries of one aggregate, from their arrival to their reply. The shard's lock guards
/// it.
/// </summary>
internal sealed class RequestQueue(string id, EngineServices services)
{
    private static readonly Postponed TooLate = new("It has waited at its aggregate past its caller's time.");

    private readonly List<WaitingRequest> _all = new(1);
    private int _callers;

    public bool IsEmpty => _all.Count == 0;

    /// <summary>The requests of the open round.</summary>
    public IEnumerable<Work> Taken => _all.Where(static request => request.IsTaken);

    /// <summary>Queues an attempt, merges it with a duplicate request, or refuses it as overload.</summary>
    public void Add(AggregateRequest request, TypedBytes body, Action<AggregateReply> reply)
    {
        var equal = FindEqual(request, body);
        if (equal?.Callers.FindIndex(caller => caller.CallId == request.CallId) is >= 0 and var at)
        {
            equal.Callers[at] = equal.Callers[at] with { Attempts = equal.Callers[at].Attempts + 1 };
            return;
        }

        var waiting = equal ?? new WaitingRequest(request, body, services);
        var bytes = equal is null ? body.Bytes.Length : 0;
        var budget = services.Instance.Waiting;
        if (FindOwnLimit(waiting, joins: equal is not null) is { } limit)
            Refuse(request, reply, $"{limit} wait at the {services.Type.Describe(id)}.");
        else if (!budget.TryTake(bytes))
            Refuse(request, reply, $"{budget.Limits} wait at the instance that has the aggregate.");
        else
            Admit(waiting, new Caller(request.CallId, reply, bytes, request.Deadline, Attempts: 1));
    }

    /// <summary>
    /// Takes the first requests that can share a round. An asynchronous handler gets a round of its own, so
    /// that it neither delays earlier commands nor acts on a state that may never be stored.
    /// </summary>
    public List<Work> Take(int countMax)
    {
        DropExpired();
        var taken = new List<Work>(Math.Min(_all.Count, countMax));
        foreach (var next in _all)
        {
            if (taken.Count == countMax || (taken.Count > 0 && next.IsAsync) || HasTakenKeyOf(next)) break;

            next.IsTaken = true;
            taken.Add(next);
            if (next.IsAsync) break;
        }

        return taken;
    }

    /// <summary>Ends a round. The requests to decide again stay first in the queue.</summary>
    public void Settle(RoundOutcomes outcomes)
    {
        Finish(request => outcomes.Of(request) switch { Outcome outcome => outcome, DecideAgain => null });
        _all.ForEach(static request => request.IsTaken = false);
    }

    public void DropExpired()
    {
        var now = services.Scheduler.Now;
        Finish(request => !request.IsTaken && request.Deadline <= now ? TooLate : null);

        // Drop expired duplicate callers, or retries would pile up while a round hangs. Keep the first
        // caller: the request's bytes are charged to it.
        foreach (var request in _all)
        {
            while (request.Callers is [_, var joined, ..] && joined.Deadline <= now)
            {
                Release(joined);
                request.Callers.RemoveAt(1);
            }
        }
    }

    /// <summary>Replies to and removes each request for which <c>outcomeOf</c> returns an outcome.</summary>
    public void Finish(Func<WaitingRequest, Outcome?> outcomeOf)
    {
        var kept = 0;
        for (var at = 0; at < _all.Count; at++)
        {
            if (outcomeOf(_all[at]) is { } outcome) Reply(_all[at], outcome);
            else _all[kept++] = _all[at];
        }

        _all.RemoveRange(kept, _all.Count - kept);
    }

    private WaitingRequest? FindEqual(AggregateRequest request, TypedBytes body)
    {
        var key = HashedKey.Of(request.Key);
        foreach (var one in _all)
            if (one.HashedKey == key && Fingerprint.Match(one.Fingerprint, request.Fingerprint)
                && one.CallerHashes.Matches(CallerHashes.Of(request.Key, body)))
                return one;
        return null;
    }

    private bool HasTakenKeyOf(WaitingRequest next)
    {
        for (var at = 0; _all[at] != next; at++)
            if (_all[at].HashedKey == next.HashedKey) return true;
        return false;
    }

    private string? FindOwnLimit(WaitingRequest added, bool joins)
    {
        if (_callers >= QueueLimits.WaitingMax) return $"{QueueLimits.WaitingMax} requests";

        return !joins && added.IsAsync && _all.Count(one => one.IsAsync) >= QueueLimits.AwaitingMax
            ? $"{QueueLimits.AwaitingMax} commands with asynchronous handlers"
            : null;
    }

    private void Admit(WaitingRequest waiting, Caller caller)
    {
        if (waiting.Callers is []) _all.Add(waiting);
        waiting.Callers.Add(caller);
        _callers++;
        if (caller.Deadline > waiting.Deadline) waiting.Deadline = caller.Deadline;
    }

    private void Release(Caller caller)
    {
        services.Instance.Waiting.Return(caller.Bytes);
        _callers--;
    }

    private void Refuse(AggregateRequest request, Action<AggregateReply> reply, string reason) =>
        reply(new(request.CallId, Attempts: 1, services.RefuseAsOverload(reason)));

    private void Reply(WaitingRequest request, Outcome outcome)
    {
        if (outcome is Failed { Cause: { } cause } failed)
            services.Warnings.Add(
                LogId.AggregateHandlerFailed,
                $"The {request.Name} for the {services.Type.Describe(id)} has failed. {failed.Reason}"
                + Spans.Mention(request.Trace),
                cause);
        foreach (var caller in request.Callers)
        {
            Release(caller);
            caller.Reply(new AggregateReply(caller.CallId, caller.Attempts, outcome));
        }
    }
}
