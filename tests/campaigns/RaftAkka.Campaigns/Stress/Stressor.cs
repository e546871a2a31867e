using RaftAkka.Campaigns.Fleet;

namespace RaftAkka.Campaigns.Stress;

/// <summary>An external load that could exhaust three servers.</summary>
/// <param name="name">What <c>--only</c> calls it.</param>
/// <param name="about">What it is, for the table.</param>
internal abstract class Stressor(string name, string about) : IDisposable
{
    public static readonly IReadOnlyList<Func<Stressor>> All =
    [
        () => new SlowDisk(), () => new HungDisk(), () => new FullDisk(), () => new SilentReaders(), () => new Visitors(),
        () => new ManyClients(), () => new IdleConnections(), () => new HeavyQueries(), () => new LargeLists(), () => new RemovedIds(),
    ];

    public string Name { get; } = name;

    public string About { get; } = about;

    /// <summary>Settings of all servers, below <c>raft</c>.</summary>
    public virtual string Settings => "";

    /// <summary>Whether servers and clients have certificates.</summary>
    public virtual bool UsesTls => false;

    /// <summary>Why this machine cannot run the stressor; null if it can.</summary>
    public virtual string? Obstacle() => null;

    /// <summary>Where a node's data is; null for the usual place.</summary>
    public virtual string? DataOf(int node) => null;

    /// <summary>Brings the cluster into the state that the memory is compared with.</summary>
    public virtual Task PrepareAsync(StateFleet cluster) => Task.CompletedTask;

    /// <summary>Runs until it is stopped, and then leaves the cluster alone.</summary>
    /// <returns>What it has done, for the table.</returns>
    public abstract Task<string> RunAsync(StateFleet cluster, CancellationToken stop);

    public virtual void Dispose()
    {
    }

    /// <summary>Does something over and over, several times at once. Servers may refuse any of it.</summary>
    /// <returns>How often it was done, and how often refused.</returns>
    protected static async Task<(long Done, long Refused)> RepeatAsync(int atOnce, Func<long, Task> act, CancellationToken stop)
    {
        var (done, refused, next) = (0L, 0L, 0L);
        await Task.WhenAll(Enumerable.Range(0, atOnce).Select(_ => Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                try
                {
                    await act(Interlocked.Increment(ref next));
                    Interlocked.Increment(ref done);
                }
                catch (Exception refusal) when (Refusals.Are(refusal))
                {
                    Interlocked.Increment(ref refused);
                }
            }
        }, CancellationToken.None)));
        return (done, refused);
    }
}
