using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Hosting;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class DeadRemotingTests
{
    [Fact]
    public async Task A_server_fails_when_its_remoting_dies()
    {
        using var server = new OneServer();
        var config = ConfigurationFactory.ParseString($$"""
            akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{server.Port}} }
            akka.remote.shutdown-timeout = 100 ms
            {{Patience.Akka}}
            """);
        using var system = ActorSystem.Create("raftakka", config.WithFallback(ReferenceConfig.Default));
        var (ready, failed) = (
            new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously),
            new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously));
        NodeEvents.Subscribe(system, message =>
        {
            if (message is RaftNodeReady) ready.TrySetResult();
            if (message is RaftNodeFailed failure) failed.TrySetResult(failure.Cause);
        });
        var settings = RaftConfigFile.Load(server.NodeFile).NodeSettings();
        system.ActorOf(RaftNode.Props(settings, () => new KeyValueMachine()), "raft");
        await ready.Task.WaitAsync(Patience.Limit);

        system.ActorSelection("/system/endpointManager").Tell(Kill.Instance);

        var cause = await failed.Task.WaitAsync(Patience.Limit);
        Assert.StartsWith("Akka.Remote has stopped", cause.Message, StringComparison.Ordinal);
        await system.Terminate();
    }
}
