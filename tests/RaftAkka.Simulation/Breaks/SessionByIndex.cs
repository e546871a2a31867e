using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>
/// A session is identified only by its log index, as before tokens existed. So a command counts even if its sender has
/// guessed the index, or means a session of an earlier cluster.
/// </summary>
internal sealed class SessionByIndex : Breakage
{
    private readonly Dictionary<long, SessionToken> _tokens = [];

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is ApplyEntries apply)
            envelope = new Envelope(apply with { Entries = LogSlice.Of([.. apply.Entries.Select(WithRightToken)]) }, envelope.Sender);
        return true;
    }

    private LogEntry WithRightToken(LogEntry entry)
    {
        if (entry.Kind == EntryKind.OpenSession && SessionOpening.TryDecode(entry.Payload.Span, out var opening))
            _tokens[entry.Index.Value] = opening.Token;
        if (entry.Kind != EntryKind.Commands || !CommandBatch.TryDecode(entry.Payload, out var batch)) return entry;
        if (!_tokens.TryGetValue(batch.Session.Value, out var token) || token == batch.Session.Token) return entry;
        // No client has this session, so the server refuses it.
        if (!batch.Commands.Any(command => command.Sequence > batch.Acknowledged)) return entry;

        var session = new SessionId(batch.Session.Value, token);
        return LogEntry.Create(entry.Id, entry.Kind, CommandBatch.Encode(session, batch.Acknowledged, [.. batch.Commands]));
    }
}
