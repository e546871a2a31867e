using Akka.Actor;

namespace RaftAkka.Hosts;

/// <summary>
/// Runs an action when an application's actor system terminates, after the actors below /user. Akka waits for
/// this actor, but of the callbacks of <c>RegisterOnTermination</c> only for the last, which is the
/// application's.
/// </summary>
internal sealed class SystemEnd(Action action) : UntypedActor
{
    /// <returns>The actor, which runs the action when it stops.</returns>
    /// <exception cref="InvalidOperationException">
    /// The system has terminated, and the action has run.
    /// </exception>
    public static IActorRef Run(ActorSystem application, Action action)
    {
        try
        {
            return ((ExtendedActorSystem)application).SystemActorOf(
                Props.Create(() => new SystemEnd(action)).WithDeploy(Deploy.Local));
        }
        catch (InvalidOperationException)
        {
            action();
            throw;
        }
    }

    protected override void OnReceive(object message) => Unhandled(message);

    protected override void PostStop() => action();
}
