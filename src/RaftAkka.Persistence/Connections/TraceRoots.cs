using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// Selects the calls that start a new trace: the writes and deletes of persistent actors. Other calls only
/// continue an existing trace, so an idle instance's polls and lease renewals create none.
/// </summary>
internal static class TraceRoots
{
    public static bool Contains(ClientCall call)
    {
        if (call.Kind != ClientCallKind.Command || !RequestFrame.IsOfJournal(call.Body.Span)) return false;

        try
        {
            // Exclude aggregates' writes: if one has no trace, its request was not sampled.
            return RequestFrame.Decode(call.Body).Kind is not (FrameKind.StoreDecisions
                    or FrameKind.StoreLargeDecision or FrameKind.EraseWithRecipients)
                && RequestDecoder.Decode(call.Body) is ActorCommand;
        }
        catch (InvalidDataException)
        {
            return false;   // The application has sent these bytes itself, and gets the server's refusal.
        }
    }
}
