using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>Answers the queries of one class from this instance's copies. Thread-safe.</summary>
internal sealed class LocalQueries(EngineServices services, CopyTable table, ReadRounds rounds)
{
    private readonly Dictionary<string, CopyLoop> _busy = new(StringComparer.Ordinal);
    private bool _isClosed;

    public EngineServices Services => services;

    public CopyTable Table => table;

    public ReadRounds Rounds => rounds;

    /// <summary>The number of states in memory.</summary>
    public int Count
    {
        get
        {
            lock (table.Gate) return table.CountOf(services.Type);
        }
    }

    /// <summary>Queues the query, or ends it at once. No handler runs on the calling thread.</summary>
    public void Add(string id, LocalQuery query)
    {
        bool isAdded;
        Failed? refusal = null;
        lock (table.Gate) isAdded = !_isClosed && rounds.TryUse() && TryAdd(id, query, out refusal);
        if (!isAdded) query.End(refusal);
        rounds.Start();
        services.Instance.Ticks.Wake();
    }

    /// <summary>Call it at each of the instance's <see cref="InstanceServices.Ticks"/>.</summary>
    public void Tick()
    {
        lock (table.Gate)
        {
            if (_busy.Count > 0 || rounds.IsOpen) services.Instance.Ticks.Wake();
            rounds.Tick();
            table.Sweep();
            foreach (var (_, loop) in _busy) loop.Tick();
        }
    }

    /// <summary>Lists the handlers and loads that have been running for at least the given time.</summary>
    public List<(string Id, string Text, bool IsLoad)> FindSlowerThan(TimeSpan limit)
    {
        var slow = new List<(string, string, bool)>();
        lock (table.Gate)
        {
            foreach (var (id, loop) in _busy)
                if (loop.FindRunning() is var (subject, duration, isLoad) && duration >= limit)
                    slow.Add((id, $"{subject} has run for {(int)duration.TotalSeconds} s.", isLoad));
        }

        return slow;
    }

    /// <summary>Call it after the last <see cref="Tick"/>.</summary>
    public void Close()
    {
        lock (table.Gate)
        {
            _isClosed = true;
            foreach (var (_, loop) in _busy) loop.SendAllHome();
        }
    }

    /// <summary>Call it under the table's lock. A late call from a removed loop has no effect.</summary>
    public void OnIdle(string id, CopyLoop loop)
    {
        if (_busy.GetValueOrDefault(id) == loop) _busy.Remove(id);
    }

    private bool TryAdd(string id, LocalQuery query, out Failed? refusal)
    {
        refusal = null;
        var loop = _busy.GetValueOrDefault(id);
        if (loop is { TakesQueries: false }) return false;
        if (loop?.Count >= QueueLimits.WaitingMax)
        {
            refusal = services.RefuseAsOverload(
                $"{QueueLimits.WaitingMax} requests wait at the {services.Type.Describe(id)}.");
            return false;
        }

        if (!services.Instance.Waiting.TryTake(query.Bytes)) return false;

        if (loop is null && table.Open(services, id) is { } copy) loop = _busy[id] = new(this, id, copy);
        if (loop is null) services.Instance.Waiting.Return(query.Bytes);
        loop?.Add(query);
        return loop is not null;
    }
}
