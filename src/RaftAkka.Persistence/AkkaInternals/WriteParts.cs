using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Persistence.AkkaInternals;

/// <summary>
/// The parts of an actor's request to its journal. Each is an <see cref="AtomicWrite"/>, or a message of
/// <c>DeferAsync</c>, which the journal only returns.
/// </summary>
internal static class WriteParts
{
    public static IEnumerable<object> Of(WriteMessages request) => request.Messages;

    public static object PayloadOf(object part) => ((IPersistentEnvelope)part).Payload;

    public static IActorRef SenderOf(object part) => ((IPersistentEnvelope)part).Sender;

    /// <summary>Copies a request, with a replacement for each of its writes.</summary>
    public static WriteMessages Replace(WriteMessages request, Func<AtomicWrite, AtomicWrite> replace)
    {
        var parts = request.Messages.ToArray();
        for (var at = 0; at < parts.Length; at++)
            if (parts[at] is AtomicWrite write) parts[at] = replace(write);
        return new WriteMessages(parts, request.PersistentActor, request.ActorInstanceId);
    }
}
