using Akka.Actor;
using Akka.Event;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// The parts of a running actor system. No walk of a value enters them: their fields lead to every actor, and
/// the constructor of an actor replaces the behaviour of the actor on whose thread it runs.
/// </summary>
internal static class LiveTypes
{
    private static readonly Type[] All =
    [
        typeof(IActorRef), typeof(ActorSelection), typeof(ActorBase), typeof(IActorContext),
        typeof(ActorSystem), typeof(IActorRefProvider), typeof(IScheduler), typeof(ITimerScheduler),
        typeof(IStash), typeof(LoggingBus),
    ];

    public static bool Include(Type type)
    {
        // It belongs to no actor system, and logs may hold it as a static instance.
        if (type == typeof(Nobody)) return false;

        foreach (var live in All)
            if (live.IsAssignableFrom(type)) return true;
        return false;
    }

    public static Loss LossOf(Type type)
    {
        var kind = All.First(type.IsAssignableTo);
        var instead = kind.IsAssignableTo(typeof(ICanTell))
            ? "A client actor replies to the Sender of a request. To name another actor, keep its "
                + "ActorPath as a string."
            : "Use plain data, such as an ActorPath as a string.";
        return new Loss(
            $"holds Akka's {kind.Name}, which only works in its running actor system. {instead} Or give the "
            + "member a JsonConverter, or [JsonIgnore] if it is not part of the value.");
    }
}
