using Akka;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Deciding;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// A further shard of one class at this instance, which takes the ids of any shard whose home is silent. Akka
/// places no shard while a member is silent, so this one is always there. Its actor exists from the
/// instance's first readiness until its stop has drained it, and so tells callers whether it may stand in.
/// </summary>
internal static class StandInShard
{
    public static string NameOf(string aggregate) => $"raft-stand-in-{aggregate}";

    public static async Task RunAsync(
        ExtendedActorSystem system, string aggregate, LocalShards shards, Task isReady)
    {
        var stop = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var drained = new TaskCompletionSource<Done>();
        var phase = CoordinatedShutdown.PhaseClusterShardingShutdownRegion;
        CoordinatedShutdown.Get(system).AddTask(phase, NameOf(aggregate), () =>
        {
            stop.SetResult();
            return drained.Task;
        });
        try
        {
            if (await Task.WhenAny(stop.Task, isReady).ConfigureAwait(false) == stop.Task) return;

            var shard = shards.Add();
            var actor = system.SystemActorOf(
                Props.Create<StandInActor>(shards, shard).WithDeploy(Deploy.Local), NameOf(aggregate));
            await Task.WhenAny(stop.Task, system.WhenTerminated).ConfigureAwait(false);
            await shard.DrainAsync().WaitAsync(LocalShards.DrainTimeout)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            shards.Remove(shard);
            system.Stop(actor);
        }
        finally
        {
            drained.SetResult(Done.Instance);
        }
    }

    private sealed class StandInActor(LocalShards shards, AggregateShard shard) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is ShardEnvelope envelope) shards.Deliver(shard, envelope, Sender);
            else Unhandled(message);
        }
    }
}
