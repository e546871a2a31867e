using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Shell;

/// <summary>The shell's <c>damage</c>: damages a server's log, and reports its repair.</summary>
internal sealed class DamageCommand(IClusterCommands cluster, ILocalNodes nodes, ToolConsole console)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RepairTimeout = TimeSpan.FromMinutes(1);

    public async Task<int> RunAsync(string node, CancellationToken stop)
    {
        var name = new ServerId(node);
        var call = new StatusCall(AnswerTimeout) { Until = status => CanLose(status, name) };
        var before = await cluster.ObserveAsync(call, stop);
        if (!CanLose(before, name))
            throw ToolException.Failed(
                $"Nothing was damaged: a repair needs {node} to run, and a healthy majority without it. "
                + "'status' shows the servers, 'start' starts one, and 'add' adds one.");

        await nodes.KillAsync(node);
        console.Error.WriteLine($"{node} was killed, and a bit was flipped in {nodes.Damage(node)}");
        await nodes.StartAsync(node, stop);
        console.Error.WriteLine($"{node} runs again");
        return await FollowAsync(before.Find(name)!.Server!.Value, stop);
    }

    private static bool CanLose(ClusterStatus status, ServerId name) =>
        status.Find(name) is { IsReachable: true } server
        && status.FailuresTolerated >= (server.IsVoter ? 1 : 0)
        && status.Servers.Count(other => other is { IsVoter: true, IsReachable: true } && other != server)
            >= ClusterReport.Of(status).Majority;

    private async Task<int> FollowAsync(ServerId old, CancellationToken stop)
    {
        using var timer = new PeriodicTimer(PollInterval);
        var (shown, started) = (new HashSet<string>(), TimeProvider.System.GetTimestamp());
        while (TimeProvider.System.GetElapsedTime(started) < RepairTimeout)
        {
            var status = await cluster.ObserveAsync(new StatusCall(AnswerTimeout), stop);
            if (status.Find(old) is { Server: { } id, Status: { } own })
            {
                var report = ClusterReport.Of(status);
                var server = report.Servers.First(one => one.Id == id.Value);
                if (id != old) Show($"the cluster has removed {old}, and admitted the server as {id}");
                Show(StatusTable.Healing(server, report));
                if (own.Healing != HealingStep.None)
                    foreach (var problem in server.Problems) Show($"{id}: {problem}");
                else if (id != old && own.Server == id && own.View.Leader is not null
                    && StatusTable.Strength(report) is { } strength)
                {
                    Show($"{id} has caught up, and deletes its old data; {strength}");
                    return ExitCode.Done;
                }
            }

            await timer.WaitForNextTickAsync(stop);
        }

        throw ToolException.Unknown(
            $"The repair of {old} has not finished after a minute. Run 'status' to see its progress.");

        void Show(string? line)
        {
            if (line is not null && shown.Add(line)) console.Error.WriteLine(line);
        }
    }
}
