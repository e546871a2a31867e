using Akka.Actor;

namespace RaftAkka.Cluster.AkkaInternals;

/// <summary>The temporary sender of a request, as in <c>Ask</c>. Its first message ends the task.</summary>
internal abstract class AskRef(TaskCompletionSource<object> reply, ActorPath path, IActorRefProvider provider)
    : FutureActorRef<object>(reply, path, provider)
{
    /// <summary>From now on, an answer from another node finds this reference by its path.</summary>
    public void Register() => Provider.RegisterTempActor(this, Path);

    protected void Unregister() => Provider.UnregisterTempActor(Path);

    /// <returns>The message that ends the task.</returns>
    protected abstract object? OnReply(object? message);

    protected sealed override void TellInternal(object? message, IActorRef sender) =>
        base.TellInternal(OnReply(message), sender);
}
