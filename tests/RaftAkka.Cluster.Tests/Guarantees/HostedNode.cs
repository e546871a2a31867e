using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>An application in this process, with the warnings and errors of its actor system.</summary>
internal sealed class HostedNode(IHost host) : IAsyncDisposable
{
    public ActorSystem System => host.Services.GetRequiredService<ActorSystem>();

    public IEnumerable<LogEvent> Events => System.WithExtension<Lines, LinesProvider>();

    public IEnumerable<string> Log => Events.Select(line => $"{line.Message}");

    public static async Task<HostedNode> StartAsync(
        Action<AkkaConfigurationBuilder> configure, string environment = "Development", string name = "shop",
        bool hasDefaultLimits = false)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = environment });
        if (hasDefaultLimits) builder.Services.AddAkka(name, Configure);
        else builder.Services.AddPatientAkka(name, Configure);
        var host = builder.Build();
        await host.StartAsync();
        return new HostedNode(host);

        void Configure(AkkaConfigurationBuilder akka) => configure(akka.AddHocon(
            $$"""
            akka { loglevel = WARNING, stdout-loglevel = OFF }
            akka.loggers = ["{{typeof(Logger).AssemblyQualifiedName}}"]
            akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
            akka.cluster.sharding.retry-interval = 200 ms
            akka.cluster.sharded-daemon-process.sharding.retry-interval = 200 ms
            """,
            HoconAddMode.Prepend));
    }

    public IActorRef Actor<TKey>() => ActorRegistry.For(System).Get<TKey>();

    /// <summary>The log, after the logger has got all earlier lines.</summary>
    public async Task<string> ReadLogAsync()
    {
        var mark = $"{Guid.NewGuid()}";
        System.Log.Warning(mark);
        await Testing.Within.Eventually("the mark is logged", () => Log.Contains(mark));
        return string.Join('\n', Log);
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
    }

    private sealed class Lines : ConcurrentQueue<LogEvent>, IExtension;

    private sealed class LinesProvider : ExtensionIdProvider<Lines>
    {
        public override Lines CreateExtension(ExtendedActorSystem system) => new();
    }

    private sealed class Logger : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is InitializeLogger) Sender.Tell(new LoggerInitialized());
            if (message is LogEvent line) Context.System.WithExtension<Lines, LinesProvider>().Enqueue(line);
        }
    }
}

/// <summary>Answers each message with itself.</summary>
internal sealed class Echo : UntypedActor
{
    public static Props Props { get; } = Props.Create<Echo>();

    protected override void OnReceive(object message) => Sender.Tell(message);
}
