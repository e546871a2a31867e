using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using RaftAkka.Persistence;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>An actor that moves to another member would recover from another embedded journal.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EmbeddedInClusterTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_embedded_journal_fails_its_calls_beside_a_second_member_unless_it_is_local()
    {
        await using var first = await StartAsync("first", "");
        await using var local = await StartAsync("local", $"{RaftPersistence.JournalPluginId}.local = on");
        var cluster = Akka.Cluster.Cluster.Get(first.System);
        await cluster.JoinAsync(cluster.SelfAddress).WaitAsync(Patience.Limit);
        var recovered = first.System.ActorOf(Props.Create<Counter>("recovered"));
        Assert.Equal(1L, await recovered.Ask("count", Patience.Limit));

        await Akka.Cluster.Cluster.Get(local.System).JoinAsync(cluster.SelfAddress).WaitAsync(Patience.Limit);

        Assert.Contains("IsLocal", $"{await recovered.Ask("count", Patience.Limit)}");
        var stopped = await first.System.ActorOf(Props.Create<Counter>("moved")).WatchAsync()
            .WaitAsync(Patience.Limit);
        Assert.True(stopped);
        var own = local.System.ActorOf(Props.Create<Counter>("own"));
        Assert.Equal(1L, await own.Ask("count", Patience.Limit));
    }

    private Task<HostedNode> StartAsync(string name, string hocon) => HostedNode.StartAsync(akka => akka
        .AddHocon($"akka.cluster.periodic-tasks-initial-delay = 50 ms\n{hocon}", HoconAddMode.Prepend)
        .WithRemoting("127.0.0.1", port: 0).WithClustering().WithRaftPersistence(_folder[name]));

    private sealed class Counter : ReceivePersistentActor
    {
        public Counter(string id)
        {
            PersistenceId = id;
            Command<string>(text => Persist(text, _ => Sender.Tell(LastSequenceNr)));
        }

        public override string PersistenceId { get; }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            Sender.Tell(cause.Message);
    }
}
