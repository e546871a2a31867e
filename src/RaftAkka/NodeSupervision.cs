using Akka.Actor;

namespace RaftAkka;

/// <summary>
/// Supervises a node's actors. It leaves the log line about a failure that the node survives to the node,
/// because the exception's own message says that the node stops.
/// </summary>
internal sealed class NodeSupervision(Func<Exception, Directive> decide) : OneForOneStrategy(decide)
{
    protected override void LogFailure(
        IActorContext context, IActorRef child, Exception cause, Directive directive)
    {
        if (directive != Directive.Resume) base.LogFailure(context, child, cause, directive);
    }
}
