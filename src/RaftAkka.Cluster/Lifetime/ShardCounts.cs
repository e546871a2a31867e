using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.Cluster.Erasing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>
/// Notices an instance that has another number of shards for one of the application's regions. Only Akka's
/// own hash tells its number, so an extractor with a rule of its own is left out.
/// </summary>
/// <remarks>The question is a region's name. The answer is its number of shards, or is empty.</remarks>
internal sealed class ShardCounts(ExtendedActorSystem system) : IExtension
{
    private const string Name = "raft-shard-counts";

    // Akka tells nobody that a region has started.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(4);
    private static readonly ProblemCode Code = new("shard-count");

    private volatile string[] _mismatches = [];

    public IEnumerable<Problem> Problems => _mismatches.Select(text => Code.Degraded(text));

    public static ShardCounts Of(ActorSystem system) => system.WithExtension<ShardCounts, Provider>();

    public void Start()
    {
        system.SystemActorOf(Props.Create<Relay>(this).WithDeploy(Deploy.Local), Name);
        system.Scheduler.Advanced.ScheduleRepeatedly(Interval, Interval, () => Task.Run(CompareAsync));
    }

    public async Task CompareAsync()
    {
        var found = (await Task.WhenAll(FindOwn().Select(own => FindMismatchAsync(own.Region, own.Shards)))
            .ConfigureAwait(false)).OfType<string>().ToArray();
        foreach (var text in found.Except(_mismatches))
            Logging.GetLogger(system, typeof(ShardCounts)).Warning(LogId.ShardCountsDiffer, "{0}", text);
        _mismatches = found;
    }

    private async Task<string?> FindMismatchAsync(string region, string own)
    {
        var answers = await Task.WhenAll(OtherNodes.Ask(system, Name, region, Timeout)).ConfigureAwait(false);
        return Array.Find(answers, theirs => theirs is not (null or "") && theirs != own) is { } other
            ? $"The region '{MessageText.Line(region)}' has {own} shards at this instance, and {other} at "
                + "another, so an entity can run twice. Stop all instances, and start them with one number."
            : null;
    }

    private IEnumerable<(string Region, string Shards)> FindOwn() =>
        from part in ClusterPart.FindAll(system)
        where part.Region is not null
        let hash = EntityRoute.ExtractorOf(part.Region!) as HashCodeMessageExtractor
        where hash is not null && ExtractorTrial.HashesIds(hash)
        select (part.Type!, hash.MaxNumberOfShards.ToString(CultureInfo.InvariantCulture));

    private sealed class Relay(ShardCounts counts) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is string region)
                Sender.Tell(counts.FindOwn().FirstOrDefault(own => own.Region == region).Shards ?? "");
            else Unhandled(message);
        }
    }

    private sealed class Provider : ExtensionIdProvider<ShardCounts>
    {
        public override ShardCounts CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
