using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using Akka.Event;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.TestKit;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>
/// An actor system whose scheduler stands still, with Akka.Remote in memory. Its journal is one embedded
/// server, which has no port, and which no timer but the limit of a call can fail.
/// </summary>
internal sealed class EntityNode : IAsyncDisposable
{
    public static readonly Config Settings = $$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, loggers = [] }
        {{MemoryTransport.Hocon}}
        {{PatientApplication.Journal}}
        """;

    private readonly Recorder _log;

    public EntityNode(string hocon = "", TypedValueOptions? typed = null, bool hasJournal = true)
    {
        var config = ConfigurationFactory.ParseString($"akka.loglevel = WARNING\n{hocon}")
            .WithFallback(Settings).WithFallback(hasJournal ? JournalTestKit.Config() : Config.Empty);
        var setup = typed?.ToSetup() ?? ActorSystemSetup.Empty;
        System = TimerlessSystem.Create("node", setup.And(BootstrapSetup.Create().WithConfig(config)));
        _log = new Recorder(System);
        System.EventStream.Subscribe(_log, typeof(Warning));
        System.EventStream.Subscribe(_log, typeof(Error));
    }

    public ActorSystem System { get; }

    public TestScheduler Scheduler => (TestScheduler)System.Scheduler;

    public List<string> LinesWith(string text) =>
    [
        .. _log.Messages.Select(one => $"{((LogEvent)one).Message}")
            .Where(line => line.Contains(text, StringComparison.Ordinal)),
    ];

    public Task WaitForLinesAsync(string text, int count = 1) =>
        _log.WaitUntilAsync(() => LinesWith(text).Count >= count);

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

    public Task WaitForEventsAsync(string persistenceId, int count) => System
        .ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
        .EventsByPersistenceId(persistenceId, 0, long.MaxValue).Take(count)
        .RunWith(Sink.Ignore<EventEnvelope>(), System.Materializer()).WaitAsync(Patience.Limit);

    public async Task<List<Reminder>> PendingAsync(Recipient recipient) =>
        await RaftReminders.Get(System).ListAsync(recipient).ToListAsync();

    public async ValueTask DisposeAsync() => await System.Terminate();
}
