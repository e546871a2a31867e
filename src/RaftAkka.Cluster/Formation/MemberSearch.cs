using Akka.Actor;
using RaftAkka.KeyValue;

namespace RaftAkka.Cluster.Formation;

/// <summary>Finds the members of the Akka cluster for a node that never joins it. Thread-safe.</summary>
internal sealed class MemberSearch(Roster roster, LeaseKeeper keeper)
{
    private const int ReadsMax = 20;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan TimeToLive = TimeSpan.FromSeconds(10);

    private readonly Lock _starting = new();
    private Task<List<Address>>? _running;

    /// <summary>The members that use this store, oldest first. Concurrent calls share one search.</summary>
    public Task<List<Address>> FindAsync()
    {
        lock (_starting) return _running is { IsCompleted: false } ? _running : _running = SearchAsync();
    }

    // A restored or copied store also lists the original's members, which must get no commands from here. So
    // this node registers for a moment, like a joining node, and keeps only the members that answer.
    private async Task<List<Address>> SearchAsync()
    {
        var lease = await keeper.GrantAsync(TimeToLive, TimeToLive / 2).ConfigureAwait(false);
        await using (lease.ConfigureAwait(false))
        {
            await roster.RegisterAsync(lease.Id).ConfigureAwait(false);
            for (var reads = 1; ; reads++)
            {
                var view = await roster.ReadAsync().ConfigureAwait(false);
                var answering = view.Links.Select(one => one.Name).Where(view.Answering.Contains).ToList();
                if (answering.Count == view.Links.Count || reads == ReadsMax)
                    return answering.ConvertAll(AkkaNode.AddressOf);

                await Task.Delay(Interval).ConfigureAwait(false);
            }
        }
    }
}
