using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A query that throws fails the actor that asks the state machine, and with it the server.</summary>
internal sealed class QueryStopsServer : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is AnswerQueries queries && queries.Reads.Any(Throws))
        {
            // A malformed query throws outside the state machine's code, where nothing catches it.
            var unreadable = queries.Reads.Select(read => read with { Payload = default });
            envelope = new Envelope(queries with { Reads = [.. unreadable] }, envelope.Sender);
        }

        return true;
    }

    private static bool Throws(QueuedRead read) => CommandBatch.TryDecode(read.Payload, out var batch)
        && batch.Commands.Any(query => query.Body.Span.SequenceEqual(TroublesomeQueries.Throws));
}
