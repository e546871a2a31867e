using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A client counts a witness whose term is later than that of the leader's answer.</summary>
internal sealed class WitnessOfAnyTerm : Breakage
{
    private readonly Dictionary<string, Term> _answeredIn = [];

    public override object Arriving(
        World world, Host to, object message, IActorRef receiver, IActorRef sender)
    {
        if (message is BatchResults { Quorum: { } quorum }) _answeredIn[to.Name] = quorum.Term;
        return message is TermReply reply && _answeredIn.TryGetValue(to.Name, out var term)
            ? reply with { Term = term }
            : message;
    }
}
