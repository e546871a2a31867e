using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>Its <c>Apply</c> waits for a door.</summary>
internal sealed class Foyer : Aggregate<Seats>
{
    private readonly ManualResetEventSlim _door;

    public Foyer(ManualResetEventSlim door)
        : base(new Seats([]))
    {
        _door = door;
        Handle<Book, int>((_, book) => Store(new SeatBooked(book.Guest)).ThenAnswer(_ => 0));
        HandleQuery<Look, Sight>((seats, _) => new Sight(0, string.Join(' ', seats.Guests)));
    }

    protected override Seats Apply(Seats state, object stored)
    {
        _door.Wait(Patience.Limit);
        return state.With(stored);
    }
}

/// <summary>What the health check and the metrics say about copies.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class CopyDiagnosisTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ManualResetEventSlim _door = new(initialState: true);

    // The gauge of an earlier test's instance may still be observed.
    private readonly string _name = $"foyer{Guid.NewGuid():N}";
    private AggregateApplication _application = null!;

    private IAggregateClient<Foyer> Foyers => _application.ClientOf<Foyer>();

    [Fact]
    public async Task The_health_check_names_a_copy_whose_load_hangs()
    {
        _door.Reset();

        var health = await Within.Eventually(
            "the load is named", () => AfterLookAsync(_application.HealthAsync),
            found => found.Description!.Contains($"copy of the {_name} \"main\"", StringComparison.Ordinal));

        Assert.Equal(HealthStatus.Degraded, health.Status);
        _door.Set();
        await Within.Eventually(
            "the load has ended", _application.HealthAsync, found => found.Status == HealthStatus.Healthy);
    }

    [Fact]
    public async Task A_copy_counts_as_live_because_its_load_counts_too()
    {
        Assert.Equal(1, CountLive());

        await Within.Eventually(
            "the copy counts", () => AfterLookAsync(() => Task.FromResult(CountLive())), live => live == 2);
    }

    public async Task InitializeAsync()
    {
        var server = $"127.0.0.1:{FreePorts.Find(1).Single()}";
        _application = await AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(server);
                (cluster.DataDirectory, cluster.Address) = (_folder["data"], server);
            },
            services => services.AddSingleton(_door).AddAggregate<Foyer>(
                _name, options => (options.Shards, options.CallTimeout) = (1, Patience.Limit)));
        await Foyers.ExecuteAsync("main", new Book("ann"));
    }

    public Task DisposeAsync()
    {
        _door.Set();
        return _application.DisposeAsync().AsTask();
    }

    public void Dispose()
    {
        _door.Dispose();
        _folder.Dispose();
    }

    private int CountLive()
    {
        var live = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "raft.aggregate.live") listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<int>((_, count, tags, _) =>
        {
            if (tags.ToArray().Any(tag => _name.Equals(tag.Value))) live += count;
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return live;
    }

    // An instance only loads a copy once it is ready.
    private async Task<T> AfterLookAsync<T>(Func<Task<T>> observe)
    {
        Assert.Equal("ann", (await Foyers.QueryAsync("main", new Look())).Guests);
        return await observe();
    }
}
