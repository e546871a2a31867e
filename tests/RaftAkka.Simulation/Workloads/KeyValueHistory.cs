using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Workloads;

/// <summary>What the clients did and saw, for the judge.</summary>
internal sealed class KeyValueHistory
{
    private readonly EventLoop _loop;
    private readonly List<(KeyOperation Operation, int Called, int Ended)> _done = [];
    private readonly List<long> _begins = [0];
    private int _epoch;
    private readonly List<OpenOperation> _open = [];
    private long _clock;

    public KeyValueHistory(World world)
    {
        _loop = world.Loop;
        world.Recreated += BeginEpoch;
    }

    public StaleReads StaleReads { get; } = new();

    public int Acknowledged { get; private set; }

    public int Unknown { get; private set; }

    public int Refused { get; private set; }

    /// <summary>All operations; those that still wait count as unknown.</summary>
    public IReadOnlyList<KeyOperation> Operations =>
        [.. _done.Select(done => done.Operation), .. _open.Select(open => open.Called.WithoutAnswer())];

    /// <summary>
    /// The operations for the judge, one list for each incarnation of the cluster. A call that spans a recreation may have
    /// affected either one, so its answer proves nothing.
    /// </summary>
    public IEnumerable<IReadOnlyList<KeyOperation>> Epochs => Enumerable.Range(0, _epoch + 1).Select(OperationsOf);

    /// <summary>Call when the cluster is recreated without its state.</summary>
    private void BeginEpoch()
    {
        _epoch++;
        _begins.Add(Now());
    }

    private List<KeyOperation> OperationsOf(int epoch)
    {
        var open = _open.Select(open => (Operation: open.Called.WithoutAnswer(), Called: open.Epoch, Ended: _epoch));
        return [.. _done.Concat(open).Where(done => done.Called <= epoch && epoch <= done.Ended).Select(done =>
            done.Called == done.Ended ? done.Operation
                : done.Operation.WithoutAnswer() with { Call = Math.Max(done.Operation.Call, _begins[epoch]) })];
    }

    /// <summary>Nanoseconds that strictly increase, so that they keep the order of events.</summary>
    public long Now() => _clock = Math.Max(_clock + 1, _loop.Now.Ticks * TimeSpan.NanosecondsPerTick);

    public OpenOperation Begin(Func<long, KeyOperation> call)
    {
        var open = new OpenOperation(call(Now()), _epoch);
        _open.Add(open);
        return open;
    }

    public void End(OpenOperation open, Func<KeyOperation, long, KeyOperation> answer)
    {
        _open.Remove(open);
        var ended = answer(open.Called, Now());
        _done.Add((ended, open.Epoch, _epoch));
        if (ended.Outcome == Outcome.Known) Acknowledged++;
        if (ended.Outcome == Outcome.Unknown) Unknown++;
        if (ended.Outcome == Outcome.Failed) Refused++;
    }

    internal sealed record OpenOperation(KeyOperation Called, int Epoch);
}
