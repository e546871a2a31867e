using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Persistence.AkkaInternals;

/// <summary>Creates events of the class that Akka's own journals return.</summary>
internal static class PersistentEvents
{
    public static IPersistentRepresentation Create(
        object payload, long sequenceNr, string id, string manifest, string writer, long timestamp = 0) =>
        new Persistent(
            payload, sequenceNr, id, manifest, isDeleted: false, ActorRefs.NoSender, writer, timestamp);
}
