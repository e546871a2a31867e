using RaftAkka.Client;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Bench;

/// <summary>Runs <c>raftakka bench</c>.</summary>
internal sealed class BenchRunner(ToolConsole console)
{
    /// <summary>Runs the load and reports the results, also if a signal ends the run early.</summary>
    /// <returns>The exit status.</returns>
    /// <exception cref="ToolException">There is no quorum to measure.</exception>
    public async Task<int> RunAsync(BenchArguments arguments)
    {
        var file = ClientFile.Load(arguments.Target);
        console.Warn(file.Warnings);
        using var signals = new StopSignals();
        await using var target = RaftTarget.Start(file, arguments.Settings, arguments.Target.Timeout);

        var status = await target.StatusAsync();
        if (!RaftTarget.CanServe(status))
        {
            StatusTable.Write(ClusterReport.Of(status), console.Error, colours: false);
            throw ToolException.Unknown("There is no quorum to measure from here: no leader with a majority answers.");
        }

        if (arguments.Settings.Operation == BenchOperation.Watch) await target.StartWatchersAsync(arguments.Settings.Keys);

        using var cpu = CpuMeter.OfNodesAt(status.Servers.Where(server => server.Address != "").Select(Named));
        var result = console.ErrorIsTerminal
            ? await ProgressDisplay.RunAsync(console, show => MeasureAsync(new ProgressLine(show)))
            : await MeasureAsync(NoProgress.Instance);

        if (arguments.Json) console.WriteBytes(BenchJson.Write(result));
        else BenchText.Write(result, console.Out);
        return StatusOf(result, console.Error, signals);

        Task<BenchResult> MeasureAsync(IBenchProgress progress) =>
            LoadGenerator.RunAsync(target, arguments.Settings, MachineClock.Instance, progress, cpu, signals.Token);
    }

    internal static int StatusOf(BenchResult result, TextWriter error, StopSignals? signals = null)
    {
        if (!result.IsIntact)
        {
            error.WriteLine("raftakka: acknowledged writes are missing from reads. Keep the cluster's data and logs.");
            return ExitCode.Failed;
        }
        if (result.ReadBack is { Unread: > 0 })
        {
            error.WriteLine("raftakka: some acknowledged writes could not be read back, because the cluster did not answer.");
            return ExitCode.Unknown;
        }
        if (signals is { ExitStatus: not 0 }) return signals.ExitStatus;
        if (result.Operations > 0) return ExitCode.Done;

        error.WriteLine("raftakka: no operation succeeded in the measured time.");
        return ExitCode.Unknown;
    }

    private static (string Name, string Address) Named(MemberStatus server) =>
        (server.Server?.Value ?? server.Address, server.Address);
}
