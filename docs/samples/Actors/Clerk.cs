using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;

namespace Theater;

/// <summary>Serves many guests at once. The correlation value remembers who has asked.</summary>
public sealed class Clerk : ReceiveActor
{
    public Clerk(IActorRef seats)
    {
        Receive<Reserve>(reserve => seats.Tell(new RaftRequest(reserve, Correlation: Sender)));
        Receive<RaftReply>(reply => ((IActorRef)reply.Correlation!).Tell(reply.Message switch
        {
            Outcome { Reserved: true } => "yours",
            Outcome => "taken",
            Status.Failure { Cause: CommandNotAppliedException } => "try again",
            _ => "ask later",   // The outcome is unknown: it may still be applied.
        }));
    }
}
