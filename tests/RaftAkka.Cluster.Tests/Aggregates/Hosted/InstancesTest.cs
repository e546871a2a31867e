using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Tests.Entities;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>Instances with real sharding. By default, the first one has the only servers.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public abstract class InstancesTest : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ConcurrentStack<Task<AggregateApplication>> _started = new();
    private readonly ConcurrentDictionary<ActorSystem, Recorder> _logs = new();
    private string[]? _servers;

    private protected int ServerCount { get; set; } = 1;

    private protected bool? UseRaftTransport { get; set; }

    public Task InitializeAsync() => Task.CompletedTask;

    public virtual async Task DisposeAsync()
    {
        if (ServerCount > 1) await Task.WhenAll(_started.Select(StopAsync));
        else foreach (var one in _started) await StopAsync(one);

        static async Task StopAsync(Task<AggregateApplication> one) => await (await one).DisposeAsync();
    }

    public void Dispose()
    {
        _folder.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected static void Patient(AggregateOptions options) => options.CallTimeout = Patience.Limit;

    private protected static async Task<AggregateRegion> RegionOf<TAggregate>(
        AggregateApplication application) =>
        (await application.Services.GetRequiredService<AggregateHost>().Regions)[typeof(TAggregate)];

    private protected static Task AwaitMembersAsync(AggregateApplication application, int count) =>
        Within.Eventually($"{count} members are up", () => Akka.Cluster.Cluster.Get(application.System).State
            .Members.Count(member => member.Status == Akka.Cluster.MemberStatus.Up) == count);

    /// <summary>The instances are named by the order of these calls, from "0" on.</summary>
    private protected Task<AggregateApplication> StartAsync(
        Action<IServiceCollection> add, string settings = "")
    {
        var servers = _servers ??= [.. FreePorts.Find(ServerCount).Select(port => $"127.0.0.1:{port}")];
        var number = _started.Count;
        var started = Task.Run(() => AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.UseRaftTransport = UseRaftTransport;
                cluster.Servers.Add(string.Join(',', servers));
                if (number < servers.Length)
                    (cluster.DataDirectory, cluster.Address) = (_folder[$"{number}"], servers[number]);
            },
            services => add(services.AddSingleton(new Site($"{number}"))),
            akka =>
            {
                akka.AddHocon(
                    $"akka {{ loglevel = WARNING, loggers = [] }}\n{settings}", HoconAddMode.Prepend)
                    .WithActors((system, _) =>
                        system.EventStream.Subscribe(_logs[system] = new(system), typeof(Warning)));
            }));
        _started.Push(started);
        return started;
    }

    private protected List<string> WarningsOf(AggregateApplication application) =>
        [.. _logs[application.System].Messages.Select(line => $"{((Warning)line).Message}")];
}
