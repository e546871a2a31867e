using System.Globalization;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Routing;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Connections;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// One class of aggregates in a process that is only a client. Its requests enter the sharding at a member's
/// region, and the shards reply directly. <see cref="OpenCall"/> resends lost requests. Thread-safe.
/// </summary>
internal sealed class RemoteRegion : IAggregateAccess, ICallRouter
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private readonly CallTable _calls;
    private readonly IActorRef _replies;
    private readonly string _path;
    private volatile Entry? _entry;
    private volatile Postponed _obstacle = new("This client has not found a running instance yet.");
    private bool _isWatching;

    public RemoteRegion(ActorSystem system, EngineServices services, CallTable calls, IActorRef replies)
    {
        (System, Services, _calls, _replies) = (system, services, calls, replies);
        _path = AkkaRegion.PathOf(system, services.Type.Name);
        Caller = new AggregateCaller(services, calls, this);

        var reminders = RaftReminders.Get(system);
        JournalConnection.Of(system, reminders.Settings.Journal).AggregateErases
            .Add(new AggregateErase(services, reminders.Store).OptionsOf);
    }

    public ActorSystem System { get; }

    public EngineServices Services { get; }

    public AggregateCaller Caller { get; }

    public void Send(OpenCall call)
    {
        if (!Interlocked.Exchange(ref _isWatching, true)) _ = Task.Run(WatchAsync);
        if (_entry is not { } entry)
        {
            call.OnReply(new(call.Request.CallId, Attempts: 1, _obstacle));
            return;
        }

        var shard = ShardRouter.ShardOf(call.Request.Id, entry.Shards).ToString(CultureInfo.InvariantCulture);
        entry.Region.Tell(new RequestEnvelope(shard, call.Request), _replies);
    }

    // Runs while calls are open. A later attempt restarts it.
    private async Task WatchAsync()
    {
        do
        {
            try
            {
                if (_entry is { } entry && !await IsAliveAsync(entry.Region).ConfigureAwait(false))
                    _entry = null;
                _entry ??= await SearchAsync().ConfigureAwait(false);
            }
            catch (Exception e)
            {
                _obstacle = new($"This client cannot look for a running instance: {Outcome.ReasonOf(e)}");
            }

            await Task.Delay(Interval).ConfigureAwait(false);
        }
        while (!_calls.IsClosed && _calls.Open.Any(call => call.Router == this));

        Volatile.Write(ref _isWatching, false);
    }

    private async Task<bool> IsAliveAsync(IActorRef region) =>
        region.Equals(await FindAsync(region.Path.Address, _path).ConfigureAwait(false));

    // The oldest instance decides the number of shards, as it does for the other instances.
    private async Task<Entry?> SearchAsync()
    {
        var members = await RaftFormation.Get(System).Search.FindAsync().ConfigureAwait(false);
        foreach (var asked in members.ConvertAll(AskAsync))
            if (await asked.ConfigureAwait(false) is { } entry) return entry;

        _obstacle = new(members is []
            ? $"No instance of the actor system '{System.Name}' runs, and a client runs no handlers. Start "
                + "the application, and give the client the same name in AddAkka."
            : $"No instance at {string.Join(", ", members)} has answered that it has the aggregate "
                + $"'{Services.Type.Name}'. Deploy that class, and let this client reach those addresses.");
        return null;
    }

    private async Task<Entry?> AskAsync(Address member)
    {
        if (await FindAsync(member, _path).ConfigureAwait(false) is not { } region
            || await FindAsync(member, InstanceActor.Name).ConfigureAwait(false) is not { } instance)
            return null;

        return await InstanceActor.AskShardsAsync(instance, Services.Type.Name, AnswerTimeout)
            .ConfigureAwait(false) is > 0 and var shards
            ? new Entry(region, shards)
            : null;
    }

    private async Task<IActorRef?> FindAsync(Address member, string path) =>
        (await new MemberActors(System, member, AnswerTimeout).IdentifyAsync(path).ConfigureAwait(false))
        ?.Subject;

    private sealed record Entry(IActorRef Region, int Shards);
}
