using Akka;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Client;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Testing;

namespace RaftAkka.JournalTesting;

/// <summary>An actor system with diaries.</summary>
internal sealed class DiaryApplication(ActorSystem system) : IAsyncDisposable
{
    /// <summary>The limits of Akka, of a recovery and of the journal's calls.</summary>
    public static readonly Config Limits = ConfigurationFactory.ParseString($$"""
        akka.persistence {
          journal-plugin-fallback.recovery-event-timeout = {{Patience.Limit.TotalSeconds}} s
          journal.raft { {{Patience.Calls}} }
        }
        """).WithFallback(Patience.Akka);

    public ActorSystem System => system;

    public RaftClient Client => RaftPersistence.Get(system).GetClient();

    public RaftReadJournal Queries => system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    /// <summary>Starts a system with plain HOCON.</summary>
    /// <param name="journal">The keys of the journal's section.</param>
    /// <param name="more">Other settings.</param>
    /// <param name="setup">A further setup of the actor system.</param>
    public static DiaryApplication Start(string journal, string more = "", Setup? setup = null)
    {
        Config config =
            $$"""
            akka.loglevel = {{Environment.GetEnvironmentVariable("JOURNAL_LOG") ?? "OFF"}}
            akka.stdout-loglevel = OFF
            akka.persistence {
              journal.plugin = "akka.persistence.journal.raft"
              snapshot-store.plugin = "akka.persistence.snapshot-store.raft"
              journal.raft {
                {{journal}}
              }
            }
            {{more}}
            """;
        config = config.WithFallback(Limits).WithFallback(RaftPersistence.DefaultConfiguration());
        var setups = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        return new(ActorSystem.Create("diaries", setup is null ? setups : setups.And(setup)));
    }

    public static string At(string directory) => $"data-directory = {HoconPath.Quoted(directory)}\n";

    /// <summary>From now on, actors that recover outlive their erase, as if its news were late.</summary>
    public void MissErases()
    {
        var empty = new DirectJournal();
        system.RegisterOnTermination(empty.Dispose);
        var connection = JournalConnection.Of(system, RaftPersistence.JournalPluginId);
        connection.Erases = new(system, () => empty.Client);
    }

    public IActorRef Open(string id) => system.ActorOf(Props.Create(() => new Diary(id)));

    public Task<object> WriteAsync(string id, params object[] messages) => SendAsync(Open(id), messages);

    public Task<object[]> RecoverAsync(string id) =>
        Open(id).Ask<object[]>(new Diary.Show(), Patience.Limit);

    /// <summary>Sends messages one after the other, and returns the last answer.</summary>
    public static async Task<object> SendAsync(IActorRef diary, params object[] messages)
    {
        var answer = new object();
        foreach (var message in messages) answer = await diary.Ask<object>(message, Patience.Limit);
        return answer;
    }

    public async Task<T[]> AllAsync<T>(Source<T, NotUsed> source) =>
        [.. await source.RunWith(Sink.Seq<T>(), system.Materializer()).WaitAsync(Patience.Limit)];

    public async ValueTask DisposeAsync() => await system.Terminate();
}
