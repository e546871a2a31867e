using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A sender or subscriber that keeps its messages, and has them when <c>Tell</c> returns.</summary>
internal sealed class Recorder(ActorSystem system) : MinimalActorRef
{
    private TaskCompletionSource _arrival = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)system).Provider;

    public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath() / "recorder";

    public ConcurrentQueue<object> Messages { get; } = new();

    public async Task<object> FirstAsync()
    {
        await WaitForAsync(1);
        return Messages.First();
    }

    public Task WaitForAsync(int count) => WaitUntilAsync(() => Messages.Count >= count);

    /// <summary>Checks a condition now, and after each message.</summary>
    public async Task WaitUntilAsync(Func<bool> holds)
    {
        while (Volatile.Read(ref _arrival) is var next && !holds()) await next.Task.WaitAsync(Patience.Limit);
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        Messages.Enqueue(message);
        Interlocked.Exchange(ref _arrival, new(TaskCreationOptions.RunContinuationsAsynchronously))
            .SetResult();
    }
}
