using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

[Needs(Need.RealTime)]
public sealed class PoolExecutorTests
{
    [Theory]
    [InlineData("akka.actor.default-dispatcher.executor = fork-join-executor")]
    [InlineData("raft.machine-dispatcher.executor = fork-join-executor")]
    [InlineData("raft.machine-dispatcher.type = PinnedDispatcher")]
    public async Task A_setting_gives_the_state_machine_threads_of_its_own(string setting)
    {
        var config = ConfigurationFactory.ParseString(setting).WithFallback(ReferenceConfig.Default);
        using var system = ActorSystem.Create("executors", config.WithFallback(Patience.Akka));
        var thread = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);

        system.Dispatchers.Lookup(CallerRunsDispatcher.MachineName)
            .Schedule(() => thread.SetResult(Thread.CurrentThread.Name));

        var name = await thread.Task.WaitAsync(Patience.Limit);
        Assert.StartsWith(CallerRunsDispatcher.MachineName, name, StringComparison.Ordinal);
    }
}
