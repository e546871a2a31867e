using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Configuration;
using RaftAkka.Cluster.Entities;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>An actor system with Akka.Remote and a test region, which the tests of entities share.</summary>
public sealed class Notebooks : Akka.TestKit.Xunit2.TestKit
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static readonly Config Remote = ConfigurationFactory.ParseString(
        """
        akka {
          loglevel = OFF, stdout-loglevel = OFF, loggers = []
          test.single-expect-default = 60 s
          actor.provider = remote
          remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        }
        """);

    public Notebooks() : base(Remote.WithFallback(JournalTestKit.Config())) =>
        Region = TestRegion.Start(Sys, Notebook.Region, Notebook.Create, Notebook.Extractor);

    public IActorRef Region { get; }

    public JournalTestKit Kit => JournalTestKit.Get(Sys);

    public Task<string> AskAsync(object command) => Region.AskEntityAsync<string>(command, Timeout);

    public Task<string> NoteAsync(string id, string text) => AskAsync(new Notebook.Note(id, text));

    public Task<string> ReadAsync(string id) => AskAsync(new Notebook.Read(id));

    public async Task<IActorRef> FindAsync(string id) =>
        (await Region.Ask<ActorIdentity>(new ShardingEnvelope(id, new Identify(id)), Timeout)).Subject;

    /// <summary>Makes an entity recover, as after a passivation.</summary>
    public async Task PassivateAsync(string id) =>
        Region.Tell(new Passivate(PoisonPill.Instance), await FindAsync(id));
}

[CollectionDefinition(nameof(Notebooks))]
public sealed class NotebookUsers : ICollectionFixture<Notebooks>;
