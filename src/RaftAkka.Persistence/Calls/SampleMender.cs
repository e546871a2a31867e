using Akka.Actor;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Calls;

/// <summary>Gives the event mender a sample of the test kit, as event 1 of an id with its name.</summary>
internal sealed class SampleMender : ISampleMender
{
    public object? Mend(
        ActorSystem system, string name, int serializer, string manifest, byte[] bytes, Exception error)
    {
        var mend = system.Settings.Setup.Get<EventMenderSetup>().GetOrElse(null!)?.Mend ?? throw error;
        var type = StoredType.Of(serializer, manifest, bytes);
        return mend(new UnreadableEvent(name, SequenceNr: 1, serializer, type.Name, bytes, error)
        {
            Reader = new OldClassReader((ExtendedActorSystem)system),
        });
    }
}
