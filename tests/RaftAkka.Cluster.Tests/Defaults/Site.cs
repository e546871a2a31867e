using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>Where a <see cref="Way"/> starts: an empty directory, an address, and further settings.</summary>
internal sealed class Site(string host = OwnNetwork.Host, int port = 4051) : IAsyncDisposable
{
    private const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }";

    private readonly TempFolder _folder = new();
    private readonly Stack<Func<Task>> _stops = new();

    public string Host => host;

    public int Port => port;

    /// <summary>The address of the only server.</summary>
    public string Address => $"{host}:{port}";

    public string EtcdAddress => $"{host}:{port + 1000}";

    public string Data => _folder["data"];

    public string Environment { get; init; } = Environments.Production;

    /// <summary>The host's configuration, such as <c>Raft:Secret=…</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    /// <summary>More HOCON for the application's actor system, or for the file of a tool.</summary>
    public string Hocon { get; init; } = "";

    /// <summary>The application's services, once it has started; null if it has no host.</summary>
    public IServiceProvider? Services { get; private set; }

    /// <summary>The section <c>raft</c> of the only server.</summary>
    public string Server => $$"""
        raft {
          cluster-id = shop, id = n1, data-directory = {{HoconPath.Quoted(Data)}}
          members = [{ id = n1, address = "{{Address}}" }]
        }
        """;

    /// <summary>Writes the file of the only server, and returns its path.</summary>
    /// <param name="hasHocon">False if an actor system of the application gets <see cref="Hocon"/>.</param>
    public string WriteFile(bool hasHocon = true)
    {
        File.WriteAllText(_folder["node.conf"], $"{Server}\n{(hasHocon ? Hocon : "")}");
        return _folder["node.conf"];
    }

    /// <summary><see cref="Settings"/> over those that a way needs.</summary>
    public IConfigurationRoot Configuration(params string[] needed) =>
        new ConfigurationBuilder().AddCommandLine([.. needed, .. Settings]).Build();

    public async Task StartHostAsync(Action<IServiceCollection> add)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { EnvironmentName = Environment });
        builder.Configuration.AddConfiguration(Configuration());
        add(builder.Services);
        var application = builder.Build();
        OnStop(async () =>
        {
            await application.StopAsync().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            application.Dispose();
        });
        await application.StartAsync();
        Services = application.Services;
    }

    public Task StartAkkaAsync(Action<AkkaConfigurationBuilder> add) => StartHostAsync(services => services
        .AddPatientAkka("shop", akka => add(akka.AddHocon($"{Quiet}\n{Hocon}", HoconAddMode.Prepend))));

    /// <summary>Creates an actor system without a host.</summary>
    public ActorSystem CreateSystem(string name, string hocon, Config defaults)
    {
        var config = ConfigurationFactory.ParseString($"{Quiet}\n{hocon}\n{Hocon}").WithFallback(defaults);
        var system = ActorSystem.Create(name, config);
        OnStop(system.Terminate);
        return system;
    }

    public void OnStop(Func<Task> stop) => _stops.Push(stop);

    public async ValueTask DisposeAsync()
    {
        while (_stops.TryPop(out var stop)) await stop();
        try
        {
            _folder.Dispose();
        }
        catch (DirectoryNotFoundException)
        {
            // A server without a host removes its working copy just after its actor system has ended.
        }
    }
}
