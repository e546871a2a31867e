using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Telemetry;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Operating;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class AdviceTests
{
    [Fact]
    public async Task The_log_and_the_health_of_an_application_name_its_tool()
    {
        using var folder = new TempFolder();
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var node = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(folder["data"], address, address));
        var server = NodeRuntime.Of(node.System).Servers.First();

        // As its host logs it, once a voter has been silent for ten seconds.
        var advice = Server.State.ServerProblems.SilentVoterStillCounts(new("n2"));
        Akka.Event.Logging.GetLogger(server.System, typeof(RaftNode)).Warning(
            LogId.VoterSilent, "{0}", advice);

        await Within.Eventually("it is logged", () => node.Events.Any(IsAdvice));
        Assert.EndsWith("'raftakka-journal member remove n2'.", $"{node.Events.Single(IsAdvice).Message}");
        Assert.All(
            NodeRuntime.Of(node.System).Servers,
            one => Assert.EndsWith("'raftakka-journal member remove n2'.", one.Health.Reword(advice)));

        static bool IsAdvice(Akka.Event.LogEvent line) => LogIds.Of(line) == LogId.VoterSilent;
    }
}
