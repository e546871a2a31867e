using Akka.Actor;
using Akka.Actor.Scheduler;

namespace RaftAkka.AkkaInternals;

/// <summary>
/// A local actor gets a timer's message in an envelope, which it removes by itself. Mailboxes, routers and
/// dead letters see the envelope, and <c>serialize-messages</c> skips it.
/// </summary>
internal static class ScheduledMessages
{
    public static object Wrap(object message, ICanTell receiver) => message switch
    {
        _ when !ActorTree.IsLocalActor(receiver) => message,
        INotInfluenceReceiveTimeout => new ScheduledWithoutInfluence(message),
        _ => new Scheduled(message),
    };

    private class Scheduled(object message) : IScheduledTellMsg
    {
        public object Message => message;
    }

    private sealed class ScheduledWithoutInfluence(object message)
        : Scheduled(message), INotInfluenceReceiveTimeout;
}
