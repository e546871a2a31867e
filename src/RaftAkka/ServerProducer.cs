using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Server;

namespace RaftAkka;

/// <summary>
/// Lets a node replace its server behind one actor reference. Akka.Remote caches the reference for a path, so
/// the other servers would never reach a new actor with the same name.
/// </summary>
internal sealed class ServerProducer : IIndirectActorProducer
{
    // One for each start of the actor, because Run can be called again before the last start has happened.
    private readonly ConcurrentQueue<Props?> _servers = [];

    public Type ActorType => typeof(RaftServer);

    /// <summary>The server's actor; nobody before the first call of <see cref="Run"/>.</summary>
    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    /// <summary>Stops the current server, if there is one, and starts the next.</summary>
    /// <param name="server">The next one. With null, the node gets <see cref="Paused"/>.</param>
    /// <param name="start">Creates the actor, the first time.</param>
    public void Run(Props? server, Func<Props, IActorRef>? start = null)
    {
        _servers.Enqueue(server);
        if (Actor.IsNobody())
        {
            Actor = start!(Props.CreateBy(this));
            return;
        }

        ActorAccess.Restart(Actor, new OperationCanceledException("the node restarts its server"));
    }

    /// <summary>
    /// Returns a message to the node when the paused server has dropped all earlier ones. A restart overtakes
    /// the mailbox, so the next server would get them.
    /// </summary>
    public void Drain(object message) => Actor.Tell(new Echo(message));

    public ActorBase Produce() =>
        _servers.TryDequeue(out var server) && server is not null ? server.NewActor() : new Pause();

    public void Release(ActorBase actor)
    {
    }

    /// <summary>The server has stopped.</summary>
    internal sealed record Paused : INoSerializationVerificationNeeded;

    private sealed record Echo(object Message) : INoSerializationVerificationNeeded;

    // Drops the peers' messages, and the late ones of the node's other actors.
    private sealed class Pause : UntypedActor
    {
        protected override void PreStart() => Context.Parent.Tell(new Paused());

        protected override void OnReceive(object message)
        {
            if (message is Echo echo) Context.Parent.Tell(echo.Message);
        }
    }
}
