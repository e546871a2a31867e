using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Util;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.Rollout;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>One class of aggregates at this instance: its shard region, its shards and its caller.</summary>
internal sealed class AggregateRegion : IShardRoute
{
    private static readonly Postponed Joining = new("This instance has not joined its cluster yet.");

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    // The coordinator sends each step of a move once, so a lost one closes the shard until this timeout. The
    // shards drop idle aggregates themselves, and the journal's reminders wake them.
    private static readonly Config Settings = ConfigurationFactory.ParseString("""
        handoff-timeout = 15 s
        buffer-size = 5000
        passivate-idle-entity-after = off
        remember-entities = off
        state-store-mode = ddata
        """);

    private readonly ConcurrentDictionary<AggregateShard, bool> _shards = new();
    private readonly IActorRef _replies;
    private readonly Action<AggregateReply> _replyHere;
    private readonly IActorRef _region;

    public AggregateRegion(ActorSystem system, EngineServices services, CallTable calls, IActorRef replies)
    {
        (System, Services, _replies, _replyHere) = (system, services, replies, calls.OnReply);
        var sharding = ClusterSharding.Get(system);
        Peers = new PeerCheck(system, services);

        var config = Settings.WithFallback(system.Settings.Config.GetConfig("akka.cluster.sharding"));
        var settings = ClusterShardingSettings.Create(
            config, system.Settings.Config.GetConfig(config.GetString("coordinator-singleton")));
        var hasRole = string.IsNullOrEmpty(settings.Role)
            || Akka.Cluster.Cluster.Get(system).SelfRoles.Contains(settings.Role);
        Caller = new AggregateCaller(services, calls, Send) { MayHost = () => hasRole && IsOpen };
        _region = sharding.Start(
            ClusterPart.AggregatePrefix + services.Type.Name,
            Props.Create<ShardActor>(this).WithDeploy(Deploy.Local), settings, new ActorPerShard(),
            sharding.DefaultShardAllocationStrategy(settings), ShardActor.HandOff);
        var (reminders, options) = (RaftReminders.Get(system), services.Type.Options);
        reminders.Recipients.Add(
            new AggregateDelivery(services, route: this, reminders.Store, reminders.Settings), _region);
        JournalConnection.Of(system, reminders.Settings.Journal).Aggregates.Add(
            new(options.IdPrefix, options.Region)
            {
                NewEraseWait = id =>
                    new EraseWait(id, services, reminders.Store, reminders.Recipients.FindDelivery),
            });
        services.Metrics.ObserveLive(() => Shards.Sum(shard => shard.Count));
    }

    public ActorSystem System { get; }

    public EngineServices Services { get; }

    public PeerCheck Peers { get; }

    public AggregateCaller Caller { get; }

    public IEnumerable<AggregateShard> Shards => _shards.Select(shard => shard.Key);

    public bool IsOpen => Peers.First.IsCompleted && Peers.Obstacle is null;

    public void Notify(DueNotice notice) => _ = NotifyAsync(notice);

    public async Task<bool> AwaitsRetryAsync(DueNotice message)
    {
        if (!IsOpen) return false;

        try
        {
            var question = new RetryQuestion(ShardOf(message.Id), message);
            var answer = await _region.Ask<RetryAnswer>(question, AnswerTimeout).ConfigureAwait(false);
            return answer.AwaitsRetry;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    public AggregateShard AddShard()
    {
        var shard = new AggregateShard(Services);
        _shards[shard] = true;
        return shard;
    }

    public void RemoveShard(AggregateShard shard)
    {
        shard.Stop();
        _shards.TryRemove(shard, out _);
    }

    public Action<AggregateReply> ReplyTo(IActorRef caller) =>
        ReferenceEquals(caller, _replies) ? _replyHere : reply => caller.Tell(reply, ActorRefs.NoSender);

    // Akka's own extractor throws for an id whose hash is the lowest number.
    private string ShardOf(string id) =>
        ((uint)MurmurHash.StringHash(id) % (uint)Services.Type.Options.Shards)
        .ToString(CultureInfo.InvariantCulture);

    private void Send(AggregateRequest request)
    {
        if (!Peers.First.IsCompleted)
            _replyHere(new(request.CallId, Attempts: 1, Joining));
        else if (Peers.Obstacle is { } obstacle)
            _replyHere(new(request.CallId, Attempts: 1, new Failed(AggregateFailure.Unavailable, obstacle)));
        else
            _region.Tell(new RequestEnvelope(ShardOf(request.Id), request), _replies);
    }

    // The test kit claims messages also before this instance has joined its cluster.
    private async Task NotifyAsync(DueNotice notice)
    {
        await Peers.First.ConfigureAwait(false);
        if (Peers.Obstacle is null)
            _region.Tell(new NoticeEnvelope(ShardOf(notice.Id), notice), ActorRefs.NoSender);
    }
}
