using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An actor system with Akka.Remote. Its journal starts with its first region.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class EntityNode : IAsyncDisposable
{
    private readonly Recorder _log;

    public EntityNode(string hocon = "", TypedValueOptions? typed = null, bool hasJournal = true)
    {
        var config = ConfigurationFactory.ParseString($"akka.loglevel = WARNING\n{hocon}")
            .WithFallback(Notepads.Remote).WithFallback(hasJournal ? JournalTestKit.Config() : Config.Empty);
        var setup = typed?.ToSetup() ?? ActorSystemSetup.Empty;
        System = ActorSystem.Create("node", setup.And(BootstrapSetup.Create().WithConfig(config)));
        _log = new Recorder(System);
        System.EventStream.Subscribe(_log, typeof(Warning));
        System.EventStream.Subscribe(_log, typeof(Error));
    }

    public ActorSystem System { get; }

    public List<string> LinesWith(string text) =>
    [
        .. _log.Messages.Select(one => $"{((LogEvent)one).Message}")
            .Where(line => line.Contains(text, StringComparison.Ordinal)),
    ];

    /// <summary>Starts a region, which takes its commands in a <see cref="ShardingEnvelope"/>.</summary>
    public IActorRef StartRegion(string name, Func<string, Props> create) =>
        TestRegion.Start(System, name, create, HashCodeMessageExtractor.Create(1, _ => null));

    public Task<IActorRef> ReachAsync(EntityNode owner, IActorRef actor)
    {
        var address = ((ExtendedActorSystem)owner.System).Provider.DefaultAddress;
        return System.ActorSelection(actor.Path.ToStringWithAddress(address)).ResolveOne(Patience.Limit);
    }

    public async Task<IReadOnlyList<EventEnvelope>> EventsAsync(string persistenceId) => await System
        .ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
        .CurrentEventsByPersistenceId(persistenceId, 0, long.MaxValue)
        .RunWith(Sink.Seq<EventEnvelope>(), System.Materializer());

    public async Task<List<Reminder>> PendingAsync(Recipient recipient) =>
        await RaftReminders.Get(System).ListAsync(recipient).ToListAsync();

    public async ValueTask DisposeAsync() => await System.Terminate();
}

/// <summary>A sender or subscriber that keeps its messages, and has them when <c>Tell</c> returns.</summary>
internal sealed class Recorder(ActorSystem system) : MinimalActorRef
{
    private readonly TaskCompletionSource<object> _first =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)system).Provider;

    public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath() / "recorder";

    public ConcurrentQueue<object> Messages { get; } = new();

    public Task<object> FirstAsync() => _first.Task.WaitAsync(Patience.Limit);

    protected override void TellInternal(object message, IActorRef sender)
    {
        Messages.Enqueue(message);
        _first.TrySetResult(message);
    }
}
