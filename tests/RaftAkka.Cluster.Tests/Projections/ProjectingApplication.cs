using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>An actor system with plain HOCON, whose actors persist every message.</summary>
internal sealed class ProjectingApplication(ActorSystem system) : IAsyncDisposable
{
    public ProjectingApplication(Config config)
        : this(ActorSystem.Create("shop", config))
    {
    }

    public ProjectingApplication(string journal, string more = "")
        : this(ConfigOf(journal, more))
    {
    }

    public ActorSystem System => system;

    public RaftProjections Projections => RaftProjections.Get(System);

    public static Config ConfigOf(string journal, string more) => ConfigurationFactory.ParseString($$"""
        akka.loglevel = {{Environment.GetEnvironmentVariable("JOURNAL_LOG") ?? "OFF"}}
        akka.stdout-loglevel = OFF
        akka.extensions = ["RaftAkka.Cluster.Projections.RaftProjectionsProvider, RaftAkka.Cluster"]
        akka.persistence.journal.plugin = "akka.persistence.journal.raft"
        akka.persistence.journal.raft {
          {{journal}}
        }
        {{more}}
        """).WithFallback(PatientApplication.Journal);

    public static string At(string directory) => $"data-directory = {HoconPath.Quoted(directory)}\n";

    /// <summary>Emits each event to the id with "copy-" before its own, and counts it.</summary>
    public static Task Copy(EventEnvelope envelope, ProjectionContext context)
    {
        context.Emit($"copy-{envelope.PersistenceId}", envelope.Event);
        context.Add("count", 1);
        return Task.CompletedTask;
    }

    public IActorRef Open(string id) => System.ActorOf(Props.Create(() => new Scribe(id)));

    public async Task WriteAsync(string id, string tag, params object[] events)
    {
        var actor = Open(id);
        foreach (var next in events)
            Assert.IsType<long>(await actor.Ask<object>(new Tagged(next, [tag]), Patience.Limit));
    }

    /// <summary>Gives each of the ids from "tag0" on the same numbers as events.</summary>
    public Task WriteNumbersAsync(string tag, int ids, int first, int count) => Task.WhenAll(
        Enumerable.Range(0, ids).Select(id => WriteAsync($"{tag}{id}", tag, Numbers(first, count))));

    public async Task AssertCopiedAsync(string tag, int ids, int count)
    {
        await Projections.WaitForEndAsync(tag, Patience.Limit);
        Assert.Equal(ids * count, await Projections.GetTotalAsync(tag, "count"));
        for (var id = 0; id < ids; id++)
            Assert.Equal(Numbers(1, count), await EventsAsync($"copy-{tag}{id}"));
    }

    public async Task<object[]> EventsAsync(string id) =>
    [
        .. await System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .CurrentEventsByPersistenceId(id, 0, long.MaxValue).Select(stored => stored.Event)
            .RunWith(Sink.Seq<object>(), System.Materializer()),
    ];

    public async ValueTask DisposeAsync() => await System.Terminate();

    private static object[] Numbers(int first, int count) =>
        [.. Enumerable.Range(first, count).Cast<object>()];

    private sealed class Scribe(string id) : UntypedPersistentActor
    {
        public override string PersistenceId => id;

        protected override void OnRecover(object message)
        {
        }

        protected override void OnCommand(object message) =>
            Persist(message, _ => Sender.Tell(LastSequenceNr));

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(cause);
    }
}
