using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;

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
        Timeout,
        StopApplication,
        Terminate,
        Signal,
    }

    public void Dispose() => _folder.Dispose();

    [FactOn(Systems.Linux)]
    public async Task A_timeout_ends_the_process_with_an_error()
    {
        var ended = await ChildProcess.RunAsync(LaunchOf(Ending.Timeout));

        Assert.NotEqual(0, ended.Status);
        Assert.Contains("Another service has not answered.", ended.Error, StringComparison.Ordinal);
    }

    [TheoryOn(Systems.Linux)]
    [InlineData(Ending.StopApplication)]
    [InlineData(Ending.Terminate)]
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

    internal static Task RunApplicationAsync(Ending ending, string directory)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddPatientAkka("shop", akka => Copies.Quiet(akka)
            .AddHocon("akka.raft-cluster.stop-delay = 0 s", HoconAddMode.Prepend)
            .WithRaftCluster(cluster => cluster.DataDirectory = directory));
        builder.Services.AddHostedService(services => new WarmUp(ending, services));
        return builder.Build().RunAsync();
    }

    private Launch LaunchOf(Ending ending) => new(
        Path.Combine(AppContext.BaseDirectory, "RaftAkka.Cluster.Tests"), "start", $"{ending}",
        _folder["data"])
    {
        Folder = _folder.Path,
    };

    private sealed class WarmUp(Ending ending, IServiceProvider services) : IHostedService
    {
        public async Task StartAsync(CancellationToken cancellationToken)
        {
            Console.WriteLine(Waiting);
            switch (ending)
            {
                case Ending.Timeout:
                    throw new TaskCanceledException("Another service has not answered.");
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
