using System.Collections.Immutable;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.JournalTesting;

/// <summary>Writes with a command id, as the entities of releases 0.6.0 to 0.8.0 send them.</summary>
internal static class EntityWrites
{
    /// <summary>The request that stores events after the number <paramref name="known"/>.</summary>
    public static WriteEvents Of(
        Payloads payloads, string id, long known, string commandId, params object[] events)
    {
        var numbered = events.Select(IPersistentRepresentation (payload, index) =>
            new Persistent(payload, known + index + 1, id, writerGuid: "entity"));
        using var bytes = new Packer();
        new EventEncoder(payloads, () => DateTimeOffset.UnixEpoch).Write(bytes, numbered.ToImmutableList());
        return new WriteEvents(DirectJournal.Name(id), known, bytes.ToArray())
        {
            CommandId = CommandIdText.Encode(commandId),
        };
    }

    /// <summary>Sends such a request to the journal of an actor system.</summary>
    public static Task<JournalReply> StoreAsync(
        ActorSystem system, string id, long known, string commandId, params object[] events)
    {
        var write = Of(new Payloads((ExtendedActorSystem)system, null), id, known, commandId, events);
        var journal = JournalConnection.Of(system, RaftPersistence.JournalPluginId).Client;
        return journal.ExecuteAsync(write, default);
    }
}
