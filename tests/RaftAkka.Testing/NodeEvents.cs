using Akka.Actor;

namespace RaftAkka.Testing;

/// <summary>Gets the events of nodes from an event stream, as an application would.</summary>
internal static class NodeEvents
{
    /// <summary>Call this before the node starts, so that no event is missed.</summary>
    public static void Subscribe(ActorSystem system, Action<object> onEvent)
    {
        var listener = system.ActorOf(Props.Create(() => new Listener(onEvent)));
        system.EventStream.Subscribe(listener, typeof(RaftNodeReady));
        system.EventStream.Subscribe(listener, typeof(RaftNodeFailed));
        system.EventStream.Subscribe(listener, typeof(RaftLeaderChanged));
    }

    private sealed class Listener(Action<object> onEvent) : UntypedActor
    {
        protected override void OnReceive(object message) => onEvent(message);
    }
}
