using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>A client of the journal of a <see cref="CounterService"/>.</summary>
internal sealed class ServiceJournal : IAsyncDisposable
{
    private readonly RaftClient _raft;

    private readonly ActorSystem _system = ActorSystem.Create("client", ConfigurationFactory.ParseString("""
        akka { loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        """).WithFallback(ReferenceConfig.Default));

    public ServiceJournal(string[] servers)
    {
        _raft = RaftClient.Start(_system, new RaftClientSettings
        {
            Cluster = new ClusterId("shop"),
            Seeds = [.. servers],
            Timeout = TimeSpan.FromMinutes(2),
        });
        Client = new JournalClient(_raft);
    }

    public JournalClient Client { get; }

    public async ValueTask DisposeAsync()
    {
        await _raft.DisposeAsync();
        _system.Dispose();
    }
}
