using System.Net;
using System.Runtime.InteropServices;
using Akka.Event;
using OpenTelemetry.Metrics;
using RaftAkka.Etcd;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.KeyValue;
using RaftAkka.Platform;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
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
    // Less than the five seconds within which a node has to stop, unless its backups need longer.
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(4);

    private readonly TaskCompletionSource _stopping = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile KeyValueMachine? _store;
    private volatile Action? _refreshLivePage;

    /// <summary>What the server replicates.</summary>
    public NodeMachine Machine { get; init; } = NodeMachine.Store;

    /// <summary>
    /// Runs the server. A failure is thrown if the log format is text, and logged otherwise.
    /// </summary>
    public async Task<int> RunAsync(NodeArguments arguments)
    {
        var format = arguments.LogFormat ?? SystemdJournal.FormatOfProcess();
        using var heap = new HeapWatch(
            failure => Log(format, LogLevel.ErrorLevel, failure, LogId.Failed),
            warning => Log(format, LogLevel.WarningLevel, warning, LogId.FileNotOpened));
        try
        {
            return await RunAsync(arguments, format);
        }
        catch (OperationCanceledException stopped) when (stopped.CancellationToken == stop && stop.IsCancellationRequested)
        {
            return ExitCode.Done;   // It was waiting for its DNS record.
        }
        catch (Exception failure) when (format != LogFormat.Text && StatusOf(failure) is { } status)
        {
            Log(format, LogLevel.ErrorLevel, failure.Message, LogId.Failed);
            return status;
        }
    }

    private void Log(LogFormat format, LogLevel level, string text, LogId? id = null) =>
        console.Error.WriteLine(LogLine.Write(format, DateTime.UtcNow, level, "raftakka", text, id));

    // Null for a bug, which must not be hidden.
    private static int? StatusOf(Exception failure) => failure switch
    {
        ToolException tool => tool.ExitCode,
        RaftConfigurationException => ExitCode.Usage,
        _ => null,
    };

    private async Task<int> RunAsync(NodeArguments arguments, LogFormat format)
    {
        if (Machine == NodeMachine.Store && EtcdSetup.Warning() is { } unread)
            Log(format, LogLevel.WarningLevel, unread, LogId.SettingDoubtful);
        var search = new AddressSearch { Stop = stop, Log = text => Log(format, LogLevel.WarningLevel, text, LogId.AwaitingCluster) };
        var file = NodeFile.Load(arguments with { Search = search }, Machine);
        var settings = file.Settings;
        if (stop.IsCancellationRequested) return ExitCode.Done;
        foreach (var warning in file.Warnings) Log(format, LogLevel.WarningLevel, warning, LogId.SettingDoubtful);
        EtcdSetup.RefuseData(settings.DataDirectory);
        var observers = arguments.Http is { } address ? await HttpEndpoint.FindFreeAsync(address) : null;
        if (file.Etcd?.Listen is { } etcdAddress) await EtcdEndpoint.FindFreeAsync(etcdAddress);
        using var metrics = observers is null ? null : HttpEndpoint.CollectMetrics();
        var server = await StartAsync(file, format);
        try
        {
            using var stopping = stop.Register(() => _stopping.TrySetResult());
            using var debugging = UnixSignals.User1 is not { } signal ? null : PosixSignalRegistration.Create(signal, context =>
            {
                context.Cancel = true;   // The signal would end the process.
                StandardErrorLogger.ToggleDebug(server.System);
            });
            if (arguments.StopOnInputEnd) StopOnInputEnd();
            await using var http = observers is null ? null : await StartHttpAsync(observers, metrics!, server);
            await using var etcd = file.Etcd is null ? null : await EtcdEndpoint.StartAsync(server.System, settings, file.Etcd);
            return await ServeAsync(server);
        }
        finally
        {
            await server.LeaveAsync(handsOver: false).WaitAsync(StopTimeout / 2)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private Task<HttpEndpoint> StartHttpAsync(IReadOnlyList<IPEndPoint> addresses, MeterProvider metrics, HostedGroup server)
    {
        var (system, settings) = (server.System, server.Settings);
        var node = $"/user/{settings.Group}";
        var cluster = new LocalCluster(system.ActorSelection($"{node}/{RaftNode.SessionsName}"), () => _store);
        var feed = new LiveFeed(new ClusterHistory(settings.Cluster, settings.Server), cluster.AskAsync, TimeProvider.System)
        {
            AskLocal = cluster.AskLocalAsync,
        };
        _refreshLivePage = feed.Refresh;
        var warnings = new RemoteWarnings(Logging.GetLogger(system, "http"), () => system.Scheduler.MonotonicClock);
        return HttpEndpoint.StartAsync(addresses, metrics, server.Health, feed, warnings);
    }

    private async Task<HostedGroup> StartAsync(NodeFile file, LogFormat format)
    {
        try
        {
            await OwnAddress.EnsureIsFreeAsync(file.Settings);
            var config = file.Config.WithFallback(NodeMachine.Dispatcher);
            var started = new ServerStarter(file.Settings, config, CreateMachine, new HostOwner(this, Log: _ => { }))
            {
                Logger = StandardErrorLogger.Hocon(file.LogLevel, format),
                Memory = Machine.Memory,
                OnEvent = (server, message) =>
                {
                    Machine.OnEvent?.Invoke(server, message);
                    _refreshLivePage?.Invoke();
                },
            }.Run();
            ApplicationSystem.WarnOfMissingSettings(started.System);
            return started;
        }
        catch (Exception exception) when (NodeFailures.ExplainStart(exception, file.Settings) is { } failure)
        {
            throw failure;
        }
    }

    private IStateMachine CreateMachine()
    {
        var machine = Machine.Create();
        _store = machine as KeyValueMachine;
        return machine;
    }

    private async Task<int> ServeAsync(HostedGroup server)
    {
        if (await Task.WhenAny(server.Ready, server.Failed, _stopping.Task) == server.Ready)
        {
            SayReady(server.Settings);
            await Task.WhenAny(server.Failed, _stopping.Task);
        }
        if (server.Failure is { } failure) throw NodeFailures.Explain(failure);

        // Step down before the endpoints are disposed, so that they keep serving until another server leads.
        await server.StepDownAsync(handOverLimit: StopTimeout / 2);
        return ExitCode.Done;
    }

    private void SayReady(RaftNodeSettings settings)
    {
        try
        {
            console.Out.WriteLine(ReadyLine(settings));
        }
        catch (IOException)
        {
            // Standard output may be redirected to a full disk. The server does not need it.
        }
    }

    private static string ReadyLine(RaftNodeSettings settings)
    {
        var listens = settings.Listen is null ? "" : $"listens on {settings.Listen}, ";
        return $"raft node {settings.Server} is ready: cluster {settings.Cluster}, {OwnAddress.Of(settings)}, {listens}"
            + $"data {Path.GetFullPath(settings.DataDirectory)}";
    }

    // Standard input reaches its end when the parent process exits, even if the parent was killed.
    private void StopOnInputEnd() =>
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

            _stopping.TrySetResult();
        })
        { IsBackground = true, Name = "end of input" }.Start();
}
