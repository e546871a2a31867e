using System.Net;
using System.Runtime.InteropServices;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using RaftAkka.Etcd;
using RaftAkka.Hosts;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Systems;
using RaftAkka.Inbound;
using RaftAkka.KeyValue;
using RaftAkka.Peers;
using RaftAkka.Platform;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Tls;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Http;
using RaftAkka.Tool.Live;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Node;

/// <summary><c>raftakka node</c>: hosts one server until it is stopped or fails.</summary>
/// <param name="console">The console for the ready line.</param>
/// <param name="stop">Stops the server. It may be cancelled before the start.</param>
internal sealed class NodeRunner(ToolConsole console, CancellationToken stop)
{
    // The default of the clients' setting server-system.
    private const string SystemName = "raftakka";

    // Together less than the five seconds within which a node has to stop.
    private static readonly TimeSpan HostStopTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan SystemStopTimeout = TimeSpan.FromSeconds(2);

    private volatile KeyValueMachine? _store;

    /// <summary>What the server replicates.</summary>
    public NodeMachine Machine { get; init; } = NodeMachine.Store;

    /// <summary>Runs the server. A failure is logged in the log's format, or thrown if that is text.</summary>
    public async Task<int> RunAsync(NodeArguments arguments)
    {
        var format = arguments.LogFormat ?? SystemdJournal.FormatOfProcess();
        using var heap = new HeapWatch(failure => LogFailure(format, failure), warning => console.Error.WriteLine(
            LogLine.Write(format, DateTime.UtcNow, LogLevel.WarningLevel, "raftakka", warning, LogId.FileNotOpened)));
        try
        {
            return await RunAsync(arguments, format);
        }
        catch (Exception failure) when (format != LogFormat.Text && StatusOf(failure) is { } status)
        {
            LogFailure(format, failure.Message);
            return status;
        }
    }

    private void LogFailure(LogFormat format, string failure) => console.Error.WriteLine(
        LogLine.Write(format, DateTime.UtcNow, LogLevel.ErrorLevel, "raftakka", failure, LogId.Failed));

    // Null for a bug, which must not be hidden.
    private static int? StatusOf(Exception failure) => failure switch
    {
        ToolException tool => tool.ExitCode,
        RaftConfigurationException => ExitCode.Usage,
        _ => null,
    };

    private async Task<int> RunAsync(NodeArguments arguments, LogFormat format)
    {
        var file = NodeFile.Load(arguments, Machine);
        var settings = file.Settings;
        var events = new TaskCompletionSource<(Task Ready, Task<Exception> Failed)>();
        using var host = Build(file, StandardErrorLogger.Hocon(file.LogLevel, format), events);

        if (stop.IsCancellationRequested) return ExitCode.Done;
        foreach (var warning in file.Warnings)
            console.Error.WriteLine(LogLine.Write(
                format, DateTime.UtcNow, LogLevel.WarningLevel, "raftakka", warning, LogId.SettingDoubtful));
        WarnIfOpen(file, format);
        var observers = arguments.Http is { } address ? await HttpEndpoint.FindFreeAsync(address) : null;
        if (file.Etcd?.Listen is { } etcdAddress) await EtcdEndpoint.FindFreeAsync(etcdAddress);
        using var metrics = observers is null ? null : HttpEndpoint.CollectMetrics();
        var system = await StartAsync(host, settings);
        try
        {
            var lifetime = host.Services.GetRequiredService<IHostApplicationLifetime>();
            using var stopping = stop.Register(lifetime.StopApplication);
            using var debugging = UnixSignals.User1 is not { } signal ? null : PosixSignalRegistration.Create(signal, context =>
            {
                context.Cancel = true;   // The signal would end the process.
                StandardErrorLogger.ToggleDebug(system);
            });
            if (arguments.StopOnInputEnd) StopOnInputEnd(lifetime);
            var observed = await events.Task;
            await using var http = observers is null ? null : await StartHttpAsync(observers, metrics!, system, settings, observed.Failed);
            await using var etcd = file.Etcd is null ? null : await EtcdEndpoint.StartAsync(system, settings, file.Etcd);
            return await ServeAsync(host, settings, observed);
        }
        finally
        {
            // Coordinated shutdown does not terminate the system: see node.conf.
            await Task.WhenAny(system.Terminate(), Task.Delay(SystemStopTimeout));
        }
    }

    private Task<HttpEndpoint> StartHttpAsync(
        IReadOnlyList<IPEndPoint> addresses, MeterProvider metrics, ActorSystem system, RaftNodeSettings settings, Task<Exception> failed)
    {
        var node = $"/user/{settings.Group}";
        var health = new NodeHealth(
            system.ActorSelection($"{node}/{MemberAddresses.ServerName}"), failed, RaftHost.Of(system).Certificates);
        var cluster = new LocalCluster(system.ActorSelection($"{node}/{RaftNode.SessionsName}"), () => _store);
        var feed = new LiveFeed(new ClusterHistory(settings.Cluster, settings.Server), cluster.AskAsync, TimeProvider.System)
        {
            AskLocal = cluster.AskLocalAsync,
        };
        NodeEvents.Subscribe(system, _ => feed.Refresh());
        var warnings = new RemoteWarnings(Logging.GetLogger(system, "http"), () => system.Scheduler.MonotonicClock);
        return HttpEndpoint.StartAsync(addresses, metrics, health, feed, warnings);
    }

    private IHost Build(
        NodeFile file, string logger, TaskCompletionSource<(Task Ready, Task<Exception> Failed)> events)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = HostStopTimeout);
        builder.Services.AddSingleton<IHostLifetime, OwnLifetime>();
        builder.Services.AddAkka(SystemName, akka => akka
            .AddHocon(logger, HoconAddMode.Prepend)
            .AddHocon(file.Config, HoconAddMode.Append)
            .AddHocon(OwnSystem.TrustedPaths(file.Settings.Group), HoconAddMode.Append)
            .AddHocon(Machine.Dispatcher, HoconAddMode.Append)
            .AddHocon(ReferenceConfig.Node, HoconAddMode.Append)
            .WithActors((system, _) =>
            {
                Machine.OnStarting?.Invoke(system, file.Settings);
                events.SetResult(NodeWatch.Start(system));
            })
            .WithRaftInSharedSystem(file.Settings, () =>
            {
                var machine = Machine.Create();
                _store = machine as KeyValueMachine;
                return machine;
            }));
        return builder.Build();
    }

    private static async Task<ActorSystem> StartAsync(IHost host, RaftNodeSettings settings)
    {
        try
        {
            await OwnAddress.EnsureIsFreeAsync(settings);
            // Created here because the hosted service would write an exception to standard output.
            var system = host.Services.GetRequiredService<ActorSystem>();
            await host.StartAsync();
            return system;
        }
        catch (Exception exception) when (NodeFailures.ExplainStart(exception, settings) is { } failure)
        {
            throw failure;
        }
    }

    private async Task<int> ServeAsync(IHost host, RaftNodeSettings settings, (Task Ready, Task<Exception> Failed) events)
    {
        var shutdown = host.WaitForShutdownAsync();
        if (await Task.WhenAny(events.Ready, events.Failed, shutdown) == events.Ready)
        {
            SayReady(settings);
            await Task.WhenAny(events.Failed, shutdown);
        }
        if (!events.Failed.IsCompleted)
        {
            await shutdown;
            return ExitCode.Done;
        }

        var failure = NodeFailures.Explain(await events.Failed);
        await host.StopAsync();
        throw failure;
    }

    private void WarnIfOpen(NodeFile file, LogFormat format)
    {
        string?[] addresses = [file.Settings.Listen ?? OwnAddress.Of(file.Settings), file.Settings.ListenClients];
        var open = string.Join(" and ", addresses.Where(address => address is not null && !OwnAddress.IsLoopback(address)));
        if (file.UsesTls || open.Length == 0) return;

        console.Error.WriteLine(LogLine.Write(
            format, DateTime.UtcNow, LogLevel.WarningLevel, "raftakka",
            $"Server {file.Settings.Server} listens on {open} without TLS, so everyone who can connect may read and change all data. "
            + "Turn on raft.tls, or let only trusted machines reach the port."));
    }

    private void SayReady(RaftNodeSettings settings)
    {
        try
        {
            console.Out.WriteLine(ReadyLine(settings));
        }
        catch (IOException)
        {
            // The server works without its output, which may go to a full disk.
        }
    }

    private static string ReadyLine(RaftNodeSettings settings)
    {
        var listens = settings.Listen is null ? "" : $"listens on {settings.Listen}, ";
        return $"raft node {settings.Server} is ready: cluster {settings.Cluster}, {OwnAddress.Of(settings)}, {listens}"
            + $"data {Path.GetFullPath(settings.DataDirectory)}";
    }

    // The input ends when the parent process ends, even if it was killed.
    private void StopOnInputEnd(IHostApplicationLifetime lifetime) =>
        new Thread(() =>
        {
            try
            {
                while (console.In.ReadByte() >= 0)
                {
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // An input that cannot be read has ended, too.
            }

            lifetime.StopApplication();
        })
        { IsBackground = true, Name = "end of input" }.Start();
}
