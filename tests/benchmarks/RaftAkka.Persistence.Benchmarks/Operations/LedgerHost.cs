using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Benchmarks.Operations;

/// <summary>An instance with an embedded server and ledgers, in this process.</summary>
internal sealed class LedgerHost : IAsyncDisposable
{
    /// <summary>The ledger that has half of the events.</summary>
    public const string LongId = "long";

    private const int EventsPerCommand = 1000;
    private const int SnapshotEvents = 100;

    private readonly IHost _host;

    public LedgerHost(string directory)
    {
        var typed = new TypedValueOptions(typeof(Ledger).Assembly)
        {
            Includes = type => type.Namespace == typeof(Ledger).Namespace,
        };

        // In production, an empty server would wait for 'raftakka-journal init'.
        _host = new HostBuilder().UseEnvironment(Environments.Development).ConfigureServices(
            services => services.AddAggregate<Ledger>("ledger").AddAkka("ledgers", akka => akka
                .AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend)
                .WithTypedValues(typed)
                .WithRaftCluster(directory, servers: Address, Address))).Build();
    }

    public string Address { get; } = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    public ActorSystem System => _host.Services.GetRequiredService<ActorSystem>();

    public IAggregateClient<Ledger> Ledgers => _host.Services.GetRequiredService<IAggregateClient<Ledger>>();

    /// <summary>A quarter of the events is in ids of 5, and a quarter in ids with a snapshot.</summary>
    public async Task StartAsync(int events)
    {
        await _host.StartAsync();
        for (var left = (events / 2) - SnapshotEvents; left > 0; left -= EventsPerCommand)
            await Ledgers.ExecuteAsync(LongId, new Book(Math.Min(left, EventsPerCommand)));
        await BookEachAsync("middle", ids: events / 4 / SnapshotEvents, SnapshotEvents, inFlight: 4);
        await BookEachAsync("short", ids: events / 4 / 5, events: 5);

        // An id saves one snapshot a second at most. This one replaces the long history's earlier ones.
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Ledgers.ExecuteAsync(LongId, new Book(SnapshotEvents));
        await Task.Delay(TimeSpan.FromSeconds(1));
    }

    /// <summary>Sends a command with a key to each id that has a prefix and a number from 0 on.</summary>
    public Task BookEachAsync(string prefix, int ids, int events, int inFlight = 100)
    {
        var ledgers = Ledgers;
        return Parallel.ForAsync(
            0, ids, new ParallelOptions { MaxDegreeOfParallelism = inFlight },
            (number, stop) =>
                new(ledgers.ExecuteAsync($"{prefix}{number}", new Book(events), $"{Guid.NewGuid()}", stop)));
    }

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
