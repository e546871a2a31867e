using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Processes;

/// <summary>
/// One copy of the service in <c>tests/campaigns/wallets</c>, which is the only server of its list.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class ApplicationSignalTests : IDisposable
{
    // No lease expires during a test.
    private const string LongLeases = """
        akka.coordination.lease.raft.heartbeat-timeout = 3600 s
        akka.cluster.split-brain-resolver.stable-after = 3600 s
        """;

    private const string EndlessDelay = "akka.raft-cluster.stop-delay = 3600 s";

    private readonly TempFolder _folder = new();
    private readonly DeploySetup _setup;

    public ApplicationSignalTests() =>
        _setup = new DeploySetup(_folder.Path, DeploySetup.OnLoopback()[..1]) { Hocon = LongLeases };

    public void Dispose() => _folder.Dispose();

    [FactOn(Systems.Linux)]
    public async Task After_a_kill_the_next_process_takes_over_its_predecessors_leases()
    {
        using (var first = Start())
        {
            await first.SaysAsync("Singleton manager started singleton actor");
            await first.KillAsync();
        }

        using var second = Start();

        await second.SaysAsync("Singleton manager started singleton actor");
        Assert.Contains("leases of a dead process", second.Out, StringComparison.Ordinal);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.LongRun)]
    public async Task Sigterm_during_the_start_ends_the_process_cleanly()
    {
        using var copy = Start(_setup with { Hocon = EndlessDelay });
        await copy.SaysAsync("This node hosts Raft servers");

        copy.Signal(Signals.Terminate);

        await copy.EndedAsync();
        Assert.DoesNotContain("Unhandled exception", copy.Out + copy.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("failed to start", copy.Out + copy.Error, StringComparison.Ordinal);
        Assert.Equal(0, copy.ExitCode);
    }

    [FactOn(Systems.Linux)]
    public async Task The_last_copy_does_not_wait_for_the_load_balancer()
    {
        using var copy = Start(_setup with { Hocon = EndlessDelay });
        await copy.SaysAsync("Now listening on");
        await AwaitReadinessAsync();

        copy.Signal(Signals.Terminate);

        await copy.EndedAsync();
        Assert.Equal(0, copy.ExitCode);
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.LongRun)]
    public async Task Sighup_stops_the_copy_in_order_as_it_does_in_Akka()
    {
        using var copy = Start();
        await copy.SaysAsync("Application started");

        copy.Signal(Signals.HangUp);

        await copy.EndedAsync();
        Assert.Equal(0, copy.ExitCode);
    }

    [FactOn(Systems.Linux)]
    public async Task A_copy_with_its_own_handler_for_sighup_goes_on()
    {
        using var copy = Start(_setup, "--Reloads=true");
        await copy.SaysAsync("Application started");

        copy.Signal(Signals.HangUp);

        // The application's handler is the last to run.
        await copy.SaysAsync("has reloaded");
        await AwaitReadinessAsync();
    }

    private ChildProcess Start() => Start(_setup);

    // Under nohup, a copy would inherit that SIGHUP is ignored.
    private ChildProcess Start(DeploySetup setup, params string[] flags) => new(
        new Launch(["env", "--default-signal=HUP", .. setup.CommandOf(0, release: 1), .. flags])
        {
            Folder = _folder.Path,
        });

    private async Task AwaitReadinessAsync()
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        http.Timeout = Patience.Limit;
        await Within.Eventually(
            "it is ready", () => http.GetAsync($"http://{_setup.Hosts[0].Http}/ready"),
            answer => answer.IsSuccessStatusCode);
    }
}
