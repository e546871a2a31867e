using System.Globalization;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Receives the replies from other instances, and answers their requests for an aggregate's number of shards.
/// The request (the aggregate's name) and the reply are strings; "0" means that this instance lacks it.
/// </summary>
internal sealed class InstanceActor(CallTable calls, Dictionary<string, int> shardsByName) : UntypedActor
{
    public const string Name = "raft-aggregates";

    /// <returns>0 if the instance lacks the aggregate, or does not answer in time.</returns>
    public static async Task<int> AskShardsAsync(IActorRef instance, string aggregate, TimeSpan timeout)
    {
        try
        {
            var shards = await instance.Ask<string>(aggregate, timeout).ConfigureAwait(false);
            return int.Parse(shards, CultureInfo.InvariantCulture);
        }
        catch (AskTimeoutException)
        {
            return 0;
        }
    }

    protected override void OnReceive(object message)
    {
        if (message is AggregateReply reply)
            calls.OnReply(reply);
        else if (message is string name)
            Sender.Tell(shardsByName.GetValueOrDefault(name).ToString(CultureInfo.InvariantCulture));
        else
            Unhandled(message);
    }

    // Akka's default calls PostStop, but open calls must survive a restart, e.g. after running out of memory.
    protected override void PreRestart(Exception reason, object message)
    {
    }

    protected override void PostStop() => calls.Close();
}
