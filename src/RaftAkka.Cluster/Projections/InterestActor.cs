using System.Globalization;
using Akka.Actor;
using RaftAkka.Persistence.Calls;

namespace RaftAkka.Cluster.Projections;

/// <summary>Tells a worker of release 0.8.0 whether a projection of this instance handles a class.</summary>
/// <remarks>
/// The question is the projection's name, the serializer's id and the stored name, with spaces between them.
/// A 0.8.0 instance that uses headers becomes ready only if every member has this actor.
/// </remarks>
internal sealed class InterestActor(OwnInterests own) : UntypedActor
{
    public const string Name = "raft-event-types";

    protected override void OnReceive(object message)
    {
        if (message is string question && question.Split(' ', 3) is [var projection, var number, var name]
            && int.TryParse(number, CultureInfo.InvariantCulture, out var serializer))
            Sender.Tell(own.Answer(projection, new StoredType(serializer, name)));
        else
            Unhandled(message);
    }
}
