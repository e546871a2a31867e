using Akka.Actor;

namespace RaftAkka.Testing;

/// <summary>Gets the events of nodes from an event stream, as an application would.</summary>
internal sealed class NodeEvents(Action<object> onEvent) : UntypedActor
{
    /// <summary>Call this before the node starts, so that no event is missed.</summary>
    public static void Subscribe(ActorSystem system, Action<object> onEvent)
    {
        var listener = system.ActorOf(Props.Create(() => new NodeEvents(onEvent)));
        system.EventStream.Subscribe(listener, typeof(RaftNodeReady));
        system.EventStream.Subscribe(listener, typeof(RaftNodeFailed));
        system.EventStream.Subscribe(listener, typeof(RaftLeaderChanged));
    }

    protected override void OnReceive(object message) => onEvent(message);
}
