using System.Collections.Concurrent;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;

namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>The open calls of one instance to all aggregates. Thread-safe.</summary>
internal sealed class CallTable(WorkScheduler scheduler)
{
    // A generated key stays valid this long after its call's timeout, to allow for clock skew.
    private static readonly TimeSpan KeyMargin = TimeSpan.FromMinutes(5);

    private readonly ConcurrentDictionary<long, OpenCall> _open = new();

    // Starts at a random value, because an aggregate identifies the calls of all instances by id alone.
    private long _lastId = scheduler.Random.NextInt64(long.MaxValue / 2);
    private long _journalTimeAtZero;
    private volatile bool _isClosed;

    public RequestBudget Budget { get; } = new(RequestBudget.CallsMax);

    public bool IsClosed => _isClosed;

    public IEnumerable<OpenCall> Open => _open.Select(call => call.Value);

    public long NextId() => Interlocked.Increment(ref _lastId);

    public CommandKey NewKey(long callId, TimeSpan timeout)
    {
        var ofJournal = Volatile.Read(ref _journalTimeAtZero) + scheduler.Now.Ticks;
        var now = Math.Max(scheduler.Clock.GetUtcNow().UtcTicks, ofJournal);
        return new CommandKey($"{callId:x}", now + (timeout + KeyMargin).Ticks);
    }

    /// <summary>
    /// This instance's clock is behind, so later keys take their expiry from the journal's clock.
    /// </summary>
    public void OnKeyExpired(KeyExpired expired) =>
        Volatile.Write(ref _journalTimeAtZero, expired.Through - scheduler.Now.Ticks);

    public void Add(long callId, OpenCall call)
    {
        _open[callId] = call;
        if (_isClosed) call.Dispose();
    }

    public void Remove(long callId) => _open.TryRemove(callId, out _);

    public List<OpenCall> OldestFirst(Func<OpenCall, bool> includes) =>
        [.. Open.Where(includes).OrderBy(call => call.Request.CallId)];

    public void OnReply(AggregateReply reply) => _open.GetValueOrDefault(reply.CallId)?.OnReply(reply);

    /// <summary>
    /// Ends all calls. Otherwise a downed instance's web server would wait for them to time out.
    /// </summary>
    public void Close()
    {
        _isClosed = true;
        foreach (var call in _open.Values) call.Dispose();
    }
}
