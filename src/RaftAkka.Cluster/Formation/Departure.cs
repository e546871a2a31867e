using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using RaftAkka.Coordination.Store;
using RaftAkka.Hosting.Runtime;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Orders the shutdown of nodes that stop at the same time. Each node has a key in the store from the start
/// of its shutdown until it releases its leases. The ordering only saves time, so every wait is short, and
/// ends at the first failure.
/// </summary>
internal sealed class Departure(Address self, LeaseStore store, TimeSpan timeToLive)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    // Must fit in the 10 s timeout of the shutdown phase in which the oldest node waits.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(6);

    private readonly string _folder = $"{store.Prefix}#stopping/{self.System}/";
    private volatile bool _isAnnounced;

    public void AddToShutdown(Akka.Cluster.Cluster cluster, Func<bool> isMember)
    {
        var runtime = NodeRuntime.Of(cluster.System);
        runtime.OnStop(
            StopSteps.AnnounceDeparture,
            () => isMember() && OthersIn(cluster).Any() ? AnnounceAsync() : Task.CompletedTask);
        runtime.OnStop(StopSteps.AwaitYoungerNodes, () => LetYoungerOnesLeaveAsync(cluster));
        runtime.OnStop(StopSteps.AwaitOlderNodes, () => ExitWait.AwaitSeenAsync(cluster, store.Time));
    }

    /// <summary>Completes when no other stopping node needs this node's Raft servers any more.</summary>
    public Task WaitForOthersAsync() => WaitWhileAsync(stopping => stopping.Count > 0);

    public async Task AnnounceAsync()
    {
        try
        {
            var lease = await store.Keeper.GrantAsync(timeToLive, CallTimeout).ConfigureAwait(false);
            Operation[] puts =
                [Operation.Put(_folder + self, "", lease.Id), .. store.Succession.Mark(lease.Id)];
            await store.Client.TransactAsync(new() { Then = puts }, CallTimeout).ConfigureAwait(false);
            _isAnnounced = true;
        }
        catch (Exception e)
        {
            store.Log.Debug("This node stops without regard to others that do: {0}", e.Message);
        }
    }

    // The oldest node leaves last. Otherwise it would spend 10 s offering its singletons to a successor that
    // has already gone.
    private async Task LetYoungerOnesLeaveAsync(Akka.Cluster.Cluster cluster)
    {
        if (!_isAnnounced || !OthersIn(cluster).All(cluster.SelfMember.IsOlderThan)) return;

        // Give the others time to announce, because one command does not stop all processes at the same
        // instant.
        await Task.Delay(Interval).ConfigureAwait(false);
        await WaitWhileAsync(stopping => OthersIn(cluster).Any(node => stopping.Contains($"{node.Address}")))
            .ConfigureAwait(false);
    }

    private IEnumerable<Member> OthersIn(Akka.Cluster.Cluster cluster) => cluster.State.Members
        .Where(member => member.Status is MemberStatus.Up or MemberStatus.Leaving && member.Address != self);

    private async Task WaitWhileAsync(Func<HashSet<string>, bool> waits)
    {
        var started = store.Time.GetTimestamp();
        while (_isAnnounced && store.Time.GetElapsedTime(started) < WaitMax)
        {
            var read = store.Client.ListAsync(_folder, timeout: CallTimeout)
                .Select(entry => entry.KeyText[_folder.Length..])
                .Where(node => node != $"{self}").ToHashSetAsync().AsTask();
            await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!read.IsCompletedSuccessfully || !waits(await read.ConfigureAwait(false))) return;

            await Task.Delay(Interval).ConfigureAwait(false);
        }
    }
}
