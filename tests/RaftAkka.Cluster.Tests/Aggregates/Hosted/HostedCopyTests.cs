using System.Collections.Concurrent;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Hosting.Systems;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record Place(int Instance);

internal sealed record Look : IQuery<Sight>;

internal sealed record Sight(int Instance, string Guests);

/// <summary>Its answers name the instance that has run the handler.</summary>
internal sealed class Hall : Aggregate<Seats>
{
    public Hall(Place place)
        : base(new Seats([]))
    {
        Handle<Book, int>((_, book) => Store(new SeatBooked(book.Guest)).ThenAnswer(_ => place.Instance));
        HandleQuery<Look, Sight>((seats, _) => new Sight(place.Instance, string.Join(' ', seats.Guests)));
    }

    protected override Seats Apply(Seats state, object stored) => state.With(stored);
}

/// <summary>Copies beside real servers.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedCopyTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string[] _servers = [.. FreePorts.Find(3).Select(port => $"127.0.0.1:{port}")];
    private readonly ConcurrentDictionary<int, AggregateApplication> _instances = new();

    [Fact]
    public async Task Each_instance_answers_with_all_writes_through_erases_a_restart_and_a_repair()
    {
        await Task.WhenAll(Enumerable.Range(0, 3).Select(at => StartAsync(at, _servers, $"data{at}")));
        await StartAsync(3, _servers, directory: null);
        var home = await BookAsync("ann");
        var away = (home + 1) % 3;
        await RequireEverywhereAsync("ann");
        Assert.Equal(new Sight(home, "ann"), await LookAsync(3));

        await BookAsync("bea");
        await RequireEverywhereAsync("ann bea");
        await Halls(3).EraseAsync("main");
        await BookAsync("cy");
        await RequireEverywhereAsync("cy");

        await ServerOf(away).StopAsync();
        await Halls(3).EraseAsync("main");
        await BookAsync("dee");
        Assert.Equal(new Sight(home, "dee"), await LookAsync(away));
        await ServerOf(away).StartAsync();
        await RequireEverywhereAsync("dee");

        await ServerOf(away).StopAsync();
        Directory.Delete(ServerOf(away).Settings.DataDirectory, recursive: true);
        await Halls(3).EraseAsync("main");
        await BookAsync("eli");
        await ServerOf(away).StartAsync();
        await RequireEverywhereAsync("eli");
    }

    [Fact]
    public async Task A_restore_under_a_running_instance_leaves_no_copy_of_the_lost_events()
    {
        var (server, file) = (_servers[0], _folder["friday.backup"]);
        await StartAsync(0, [server], "data");
        await BookAsync("ann");
        await JournalTool.Patient("--seed", server).LinesAsync("backup", file);
        await BookAsync("lost");
        var regions = await _instances[0].Services.GetRequiredService<AggregateHost>().Regions;
        var copies = regions[typeof(Hall)].Caller.Local!.Table;
        await LookUntilAsync(0, "ann lost", "the instance has a copy", _ => copies.Bytes > 0);

        await ServerOf(0).StopAsync();
        await new JournalTool().LinesAsync(
            "restore", file, "--data", _folder["restored"], "--id", server.Replace(':', '-'));
        var journal = ServerOf(0).Settings.DataDirectory;
        Directory.Delete(journal, recursive: true);
        var name = Path.GetRelativePath(_folder["data"], journal);
        Directory.Move(Path.Join(_folder["restored"], name), journal);
        await ServerOf(0).StartAsync();

        await Within.Eventually("the copy is dropped", () => copies.Bytes == 0);

        // A client refuses a restored cluster until its own restart.
        await _instances[0].DisposeAsync();
        await StartAsync(0, [server], "data");
        Assert.Equal("ann", (await LookAsync(0)).Guests);
    }

    [Fact]
    public async Task A_real_replica_serves_loads_and_a_purge_ends_among_them()
    {
        await StartAsync(0, [_servers[0]], "data");
        await BookAsync("ann");
        await Halls(0).ExecuteAsync("side", new Book("bea"));
        await Halls(0).EraseAsync("side");
        var services = (await _instances[0].Services.GetRequiredService<AggregateHost>().Regions)
            [typeof(Hall)].Services;
        await LoadLocallyAsync();

        var purge = RaftPersistence.Get(_instances[0].System).PurgeAsync();
        await Within.Eventually("the purge ends", LoadLocallyAsync, _ => purge.IsCompleted);

        await purge;
        var loaded = await LoadLocallyAsync();
        Assert.Equal((1, 1), (loaded!.Value.State.Revision, loaded.Value.State.Highest));

        Task<LoadedState?> LoadLocallyAsync() => Within.Eventually(
            "the replica serves a load",
            () => services.Loader.TryLoadLocalAsync("main", new(services.Instance.Loads), true).AsTask(),
            state => state is { IsLocal: true });
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_instances.Values.Select(one => one.DisposeAsync().AsTask()));

    public void Dispose() => _folder.Dispose();

    private IAggregateClient<Hall> Halls(int at) => _instances[at].ClientOf<Hall>();

    private Task<int> BookAsync(string guest) => Halls(0).ExecuteAsync("main", new Book(guest));

    private Task<Sight> LookAsync(int at) => Halls(at).QueryAsync("main", new Look());

    private HostedGroup ServerOf(int at)
    {
        var system = _instances[at].System;
        return (HostedGroup)JournalConnection.Of(system, RaftReminders.Get(system).Settings.Journal).Server!;
    }

    // On a busy machine the home may answer at first. No answer may be stale.
    private async Task RequireEverywhereAsync(string guests)
    {
        foreach (var at in (int[])[0, 1, 2])
            await LookUntilAsync(at, guests, $"instance {at} answers itself", sight => sight.Instance == at);
    }

    private Task<Sight> LookUntilAsync(int at, string guests, string what, Func<Sight, bool> holds) =>
        Within.Eventually(what, () => LookAsync(at), sight =>
        {
            Assert.Equal(guests, sight.Guests);
            return holds(sight);
        });

    private async Task StartAsync(int at, string[] servers, string? directory) =>
        _instances[at] = await AggregateApplication.StartAsync(
            cluster =>
            {
                Array.ForEach(servers, cluster.Servers.Add);
                if (directory is null) return;

                (cluster.DataDirectory, cluster.Address) = (_folder[directory], servers[at]);
            },
            services => services.AddSingleton(new Place(at)).AddAggregate<Hall>(
                "hall", options => (options.Shards, options.CallTimeout) = (1, Patience.Limit)),
            akka => akka.AddHocon("akka.raft-cluster.healing.replace-empty = on", HoconAddMode.Prepend));
}
