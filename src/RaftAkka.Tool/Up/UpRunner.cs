using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Http;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Up;

/// <summary><c>raftakka up</c>: node processes, a client, and a shell.</summary>
internal sealed class UpRunner(ToolConsole console, Func<ClientTarget, Task<IClusterCommands>> connect)
{
    // The nodes of a killed run notice this within a moment, and then take up to five seconds to stop.
    private static readonly TimeSpan OldNodesTimeout = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan LeaderTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public async Task<int> RunAsync(UpArguments arguments)
    {
        using var signals = new StopSignals();
        try
        {
            return await RunAsync(arguments, signals.Token);
        }
        catch (OperationCanceledException) when (signals.Token.IsCancellationRequested)
        {
            // At a terminal, a signal is a normal end, like 'exit'. A script was interrupted, and its caller
            // has to know.
            return console.InIsTerminal ? ExitCode.Done : signals.ExitStatus;
        }
    }

    private async Task<int> RunAsync(UpArguments arguments, CancellationToken stop)
    {
        if (arguments.Http is { } address) await HttpEndpoint.FindFreeAsync(address);   // Before anything is changed.
        using var directory = await UpDirectory.OpenAsync(arguments, OldNodesTimeout, stop);
        console.Error.WriteLine(
            $"starting {directory.Ids.Count} server{(directory.Ids.Count == 1 ? "" : "s")}, files and data in {directory.Path}");

        await using var nodes = new LocalNodes(directory) { Etcd = arguments.Etcd ? new EtcdAddresses() : null };
        await nodes.StartAllAsync(stop);
        await using var cluster = await connect(
            new ClientTarget([], directory.ClientFile, Cluster: null, Timeout: null));
        await ShowStatusAsync(cluster, directory, stop);
        if (nodes.Etcd is { } etcd) console.Error.WriteLine(etcd.Advice(directory));

        // In this process, so that the page outlives every server that the user kills.
        await using var page = await HttpEndpoint.StartPageAsync(arguments.Http, cluster);
        console.Error.WriteLine($"live page: {page.Url}");
        console.Error.WriteLine($"in other terminals, use --config {directory.ClientFile}");
        if (console.InIsTerminal) console.Error.WriteLine("'help' lists the commands");

        var results = new TextResults(console, valueEndsLine: true);
        var (keys, members) = (new KeyCommands(cluster, results), new MemberCommands(cluster, results, console));
        var editor = new LineEditor(words => ShellCommands.ChoicesAfter(words, directory.Ids));
        var damage = new DamageCommand(cluster, nodes, console);
        var commands = new ShellCommands(cluster, keys, members, damage, nodes, console);
        var shell = new ShellSession(LineSource.Of(console, "raftakka> ", editor), commands, console);
        return await shell.RunAsync(stop);
    }

    private async Task ShowStatusAsync(IClusterCommands cluster, UpDirectory directory, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollInterval);
        var pollsLeft = (int)(LeaderTimeout / PollInterval);
        var report = await cluster.StatusAsync(stop);
        while (!report.Quorum || report.Reachable < report.Servers.Count)
        {
            if (pollsLeft-- == 0)
                throw ToolException.Unknown(
                    $"The servers run, but elected no leader within {LeaderTimeout.TotalSeconds:0} s. "
                    + $"Their logs are in {directory.Path}.");
            await timer.WaitForNextTickAsync(stop);
            report = await cluster.StatusAsync(stop);
        }

        StatusTable.Write(report, console.Out, console.UsesColour);
    }
}
