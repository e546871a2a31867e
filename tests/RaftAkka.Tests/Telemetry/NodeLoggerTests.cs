using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Telemetry;

[Needs(Need.RealTime)]
public sealed class NodeLoggerTests
{
    [Theory, InlineData("INFO", "The last line."), InlineData("DEBUG", "Tried to associate")]
    public async Task A_node_without_a_host_prints_attempts_to_reach_a_dead_peer_only_for_debugging(
        string level, string first)
    {
        Config config = $$"""
            raft { cluster-id = theater, members = [{ id = n1, address = "127.0.0.1:4051" }] }
            akka { loglevel = {{level}}, actor.provider = local }
            akka.stdout-logger-class = "{{typeof(Printer).FullName}}, RaftAkka.Tests"
            """;
        var node = RaftConfiguration.NodeSettings(config, "cluster.conf", new("n1"), "nowhere");
        using var system = ActorSystem.Create("raftakka", config.WithFallback(ReferenceConfig.ForNode(node)));
        var log = Logging.GetLogger(system, typeof(Akka.Remote.RemoteActorRefProvider));

        log.Warning("Tried to associate with unreachable remote address [n2].");
        log.Warning("The last line.");

        var printed = await ((Printer)system.Settings.StdoutLogger).Warnings.Reader.ReadAsync();
        Assert.StartsWith(first, printed, StringComparison.Ordinal);
    }

    public sealed class Printer : MinimalLogger
    {
        public Channel<string> Warnings { get; } = Channel.CreateUnbounded<string>();

        protected override void Log(object message)
        {
            if (message is Warning warning) Warnings.Writer.TryWrite($"{warning.Message}");
        }
    }
}
