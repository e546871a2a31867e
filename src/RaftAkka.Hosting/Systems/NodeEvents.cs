using Akka.Actor;

namespace RaftAkka.Hosting.Systems;

/// <summary>Passes a node's events to the host.</summary>
internal static class NodeEvents
{
    /// <summary>Call this before the node starts, so that no event is missed.</summary>
    public static void Subscribe(ActorSystem system, Action<object> onEvent)
    {
        var listener = system.ActorOf(Props.Create(() => new NodeListener(onEvent)));
        system.EventStream.Subscribe(listener, typeof(RaftNodeReady));
        system.EventStream.Subscribe(listener, typeof(RaftNodeFailed));
        system.EventStream.Subscribe(listener, typeof(RaftLeaderChanged));
    }
}

/// <summary>The subscriber of <see cref="NodeEvents"/>.</summary>
internal sealed class NodeListener(Action<object> onEvent) : UntypedActor
{
    protected override void OnReceive(object message) => onEvent(message);
}
