using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Admission;

/// <summary>What a deploy may change.</summary>
internal sealed record Release(Action<IServiceCollection> Add)
{
    public string System { get; init; } = "bank";

    public string Environment { get; init; } = Environments.Production;

    /// <summary>Only then do recoveries wait for the verdict for as long as that takes.</summary>
    public bool HasDefaultTimeouts { get; init; }

    /// <summary>A class that its typed values do not have.</summary>
    public Type? Lacks { get; init; }

    public Action<AkkaConfigurationBuilder>? Configure { get; init; }

    public static Release Of<TAggregate>(string name, string? prefix = null, string? region = null)
        where TAggregate : Aggregate => new Release(_ => { }).With<TAggregate>(name, prefix, region);

    public Release With<TAggregate>(string name, string? prefix = null, string? region = null)
        where TAggregate : Aggregate => this with
        {
            Add = Add + (services => services.AddAggregate<TAggregate>(name, options =>
                (options.IdPrefix, options.Region, options.CallTimeout) =
                (prefix ?? options.IdPrefix, region ?? options.Region, Patience.Limit))),
        };
}

/// <summary>A running release.</summary>
[Needs(Need.RealTime | Need.Sockets)]
internal sealed class Instance(IHost host) : IAsyncDisposable
{
    private int _stops;

    public IHost Host => host;

    public ActorSystem System => host.Services.GetRequiredService<ActorSystem>();

    public IAggregateClient<TAggregate> Of<TAggregate>()
        where TAggregate : Aggregate => host.Services.GetRequiredService<IAggregateClient<TAggregate>>();

    /// <returns>The refusal; null if the release is admitted.</returns>
    public async Task<string?> VerdictAsync()
    {
        var gate = JournalConnection.Of(System, RaftPersistence.JournalPluginId).Release.Gate;
        await gate.Judged.WaitAsync(Patience.Limit);
        return gate.Refusal;
    }

    public async Task<CatalogContent> ReadCatalogAsync() => (await AsTool().ReadCatalogAsync(default))!;

    /// <summary>Does what the commands in a refusal do.</summary>
    public Task AcceptAsync(string refusal) => AsTool().TryChangeCatalogAsync(
        null,
        Regex.Matches(refusal, @"catalog accept (\w+)")
            .Select(one => Conflict.AcceptanceOf(one.Groups[1].Value)),
        default);

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Increment(ref _stops) > 1) return;

        await host.StopAsync();
        host.Dispose();
    }

    private JournalClient AsTool() => new(RaftPersistence.Get(System).GetClient());
}

/// <summary>Starts releases of one application. By default, each has the same embedded journal.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public abstract class ReleaseTest : IAsyncLifetime, IDisposable
{
    private const string Quiet =
        "akka { loglevel = ERROR, loggers = [], stdout-loglevel = OFF, raft-cluster.stop-delay = 0 s }";

    private static readonly Action<RaftClusterOptions> Name = cluster =>
    {
        cluster.Cluster = "bank";
        cluster.InitializeUntil = FormattableString.Invariant($"{DateTime.UtcNow.AddDays(1):yyyy-MM-dd}");
    };

    private readonly ConcurrentQueue<Instance> _started = new();

    private protected TempFolder Folder { get; } = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_started.Select(one => one.DisposeAsync().AsTask()));

    public void Dispose()
    {
        Folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected async Task<Instance> StartAsync(
        Release release, Action<RaftClusterOptions>? locate = null)
    {
        var typed = new TypedValueOptions(typeof(Purse).Assembly)
        {
            Includes = type => type.Namespace == typeof(Purse).Namespace && type != release.Lacks,
        };
        var host = new HostBuilder().UseEnvironment(release.Environment).ConfigureServices(services =>
        {
            if (release.HasDefaultTimeouts) services.AddAkka(release.System, Configure);
            else services.AddPatientAkka(release.System, Configure);
            services.AddHealthChecks();
            release.Add(services);
        }).Build();
        var instance = new Instance(host);
        _started.Enqueue(instance);
        await Task.Run(() => host.StartAsync());
        return instance;

        void Configure(AkkaConfigurationBuilder akka)
        {
            if (locate is null) akka.WithExtension<JournalTestKitProvider>();
            akka.AddHocon(Quiet, HoconAddMode.Prepend).WithTypedValues(typed)
                .WithRaftCluster(Name + (locate ?? (cluster => cluster.DataDirectory = Folder["data"])));
            release.Configure?.Invoke(akka);
        }
    }

    /// <summary>Runs a release that is admitted, and stops it.</summary>
    private protected async Task RunAsync(Release release, Func<Instance, Task>? use = null)
    {
        await using var instance = await StartAsync(release);
        Assert.Null(await instance.VerdictAsync());
        if (use is not null) await use(instance);
    }

    /// <summary>Runs a release that is refused, and stops it.</summary>
    private protected async Task<string> RefuseAsync(Release release)
    {
        await using var instance = await StartAsync(release);
        return Assert.IsType<string>(await instance.VerdictAsync());
    }
}
