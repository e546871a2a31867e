using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Tests.Aggregates.Routing;
using RaftAkka.Hosting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>
/// A hosted service never finishes its start. The host throws the same exception for a timeout as for a
/// requested stop, but a supervisor must restart only after the first.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class UnfinishedStartTests : IDisposable
{
    private const string Waiting = "The service waits.";

    private readonly TempFolder _folder = new();

    public enum Ending
    {
        HttpTimeout,
        OwnTokenBesideAggregates,
        StartupTimeout,
        StartupTimeoutBesideWorker,
        WorkerFailure,
        WorkerTimeout,
        CanceledToken,
        CanceledTokenBesideAggregates,
        StopApplication,
        Terminate,
        Signal,
    }

    public void Dispose() => _folder.Dispose();

    [TheoryOn(Systems.Linux)]
    [InlineData(Ending.HttpTimeout)]
    [InlineData(Ending.OwnTokenBesideAggregates)]
    [InlineData(Ending.StartupTimeout)]
    [InlineData(Ending.StartupTimeoutBesideWorker)]
    [InlineData(Ending.WorkerFailure)]
    [InlineData(Ending.WorkerTimeout)]
    public async Task A_failure_ends_the_process_with_an_error(Ending ending)
    {
        var ended = await ChildProcess.RunAsync(LaunchOf(ending));

        Assert.NotEqual(0, ended.Status);
        Assert.Contains("CanceledException", ended.Error, StringComparison.Ordinal);
    }

    [TheoryOn(Systems.Linux)]
    [InlineData(Ending.StopApplication)]
    [InlineData(Ending.Terminate)]
    [InlineData(Ending.CanceledToken)]
    [InlineData(Ending.CanceledTokenBesideAggregates)]
    public async Task The_applications_own_stop_ends_the_process_with_0(Ending ending)
    {
        var ended = await ChildProcess.RunAsync(LaunchOf(ending));

        Assert.Equal((0, ""), (ended.Status, ended.Error));
    }

    [FactOn(Systems.Linux)]
    public async Task Sigterm_ends_the_process_with_0()
    {
        using var application = new ChildProcess(LaunchOf(Ending.Signal));
        await application.SaysAsync(Waiting);

        application.Signal(Signals.Terminate);

        var ended = await application.EndedAsync();
        Assert.Equal((0, ""), (ended.Status, ended.Error));
    }

    internal static async Task RunApplicationAsync(Ending ending, string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new() { EnvironmentName = "Development" });
        builder.Services.AddPatientAkka("shop", akka => Copies.Quiet(akka)
            .AddHocon("akka.raft-cluster.stop-delay = 0 s", HoconAddMode.Prepend)
            .WithTypedValues(new TypedValueOptions(typeof(Logbook).Assembly)
            {
                Includes = type => type.Namespace == typeof(Logbook).Namespace,
            })
            .WithRaftCluster(cluster => cluster.DataDirectory = directory));
        if (ending is Ending.OwnTokenBesideAggregates or Ending.CanceledTokenBesideAggregates)
            builder.Services.AddAggregate<Logbook>("log");
        if (ending is not Ending.StartupTimeout) builder.Services.AddHostedService(_ => new Worker(ending));
        var isOverdue = ending is Ending.StartupTimeout or Ending.StartupTimeoutBesideWorker;
        builder.Services.Configure<HostOptions>(
            host => host.StartupTimeout = TimeSpan.FromSeconds(isOverdue ? 3 : 3_600));

        using var run = new CancellationTokenSource();
        builder.Services.AddHostedService(services => new WarmUp(ending, services, run));
        await builder.Build().RunAsync(run.Token);
    }

    private Launch LaunchOf(Ending ending) => new(
        Path.Combine(AppContext.BaseDirectory, "RaftAkka.Cluster.Tests"), "start", $"{ending}",
        _folder["data"])
    {
        Folder = _folder.Path,
    };

    private static TaskCanceledException NewHttpTimeout() =>
        new("", new TimeoutException(), new CancellationToken(canceled: true));

    private sealed class Worker(Ending ending) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            if (ending is Ending.WorkerFailure) throw new IOException();
            if (ending is Ending.WorkerTimeout) throw NewHttpTimeout();

            await new TaskCompletionSource().Task.WaitAsync(stoppingToken);
        }
    }

    private sealed class WarmUp(Ending ending, IServiceProvider services, CancellationTokenSource run)
        : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            Console.WriteLine(Waiting);
            switch (ending)
            {
                case Ending.HttpTimeout:
                    throw NewHttpTimeout();
                case Ending.OwnTokenBesideAggregates:
                    throw new OperationCanceledException(new CancellationToken(canceled: true));
                case Ending.CanceledToken or Ending.CanceledTokenBesideAggregates:
                    await run.CancelAsync();
                    break;
                case Ending.StopApplication:
                    services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
                    break;
                case Ending.Terminate:
                    await services.GetRequiredService<ActorSystem>().Terminate();
                    break;
            }

            await new TaskCompletionSource().Task.WaitAsync(cancellationToken);
        }

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
