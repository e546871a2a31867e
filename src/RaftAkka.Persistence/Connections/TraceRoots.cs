using RaftAkka.Client;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Wire;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The calls of an application's groups that begin a trace: the writes and deletes of persistent actors.
/// Other calls only continue one, so the polls and renewals of an idle instance make none.
/// </summary>
internal static class TraceRoots
{
    public static bool Contains(ClientCall call)
    {
        if (call.Kind != ClientCallKind.Command || !RequestFrame.IsOfJournal(call.Body.Span)) return false;

        try
        {
            // An aggregate's write without a trace belongs to a request that was not sampled.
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
