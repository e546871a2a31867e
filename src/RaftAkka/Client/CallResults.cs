using System.Text;
using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Client;

/// <summary>
/// Ends calls with the servers' results. A result may answer any try of a batch, so the outcome of a command depends on
/// all tries.
/// </summary>
internal sealed class CallResults(
    ClientContext context, KnownServers servers, OpenCalls calls, OpenBatches batches, CommandSession session, Backoff backoff,
    LastError error)
{
    /// <param name="batch">The batch that the results are for.</param>
    /// <param name="results">The results, in the order of the calls; those of some calls may be missing.</param>
    /// <param name="from">The sender.</param>
    public void Take(OutgoingBatch batch, BatchResults results, IActorRef from)
    {
        var isLatest = !results.Continues && batch.OnAnswered(results.Batch);
        var (wereOpen, withoutResult) = (batch.OpenCalls, batch.OpenCalls);
        List<ClientCall>? notApplied = null;
        var completed = new CompletionBatch(Math.Min(batch.OpenCalls, results.Results.Count));
        try
        {
            withoutResult -= TakeAll(batch, results.Results, from, completed, ref notApplied);
        }
        finally
        {
            // Also if this actor fails here: it has closed these calls, and would not end them.
            if (context.Settings.IsCalledOnPool) completed.DispatchToPool();
            else completed.Dispatch(context.RunsNoUserCode());
        }

        if (notApplied is not null) batch.Successors.InsertRange(0, notApplied);
        var hasAnsweredQueries = batch.Kind == ClientCallKind.Query && batch.OpenCalls < wereOpen;
        if (batch.OpenCalls == 0) batches.Remove(batch);
        else if (isLatest && hasAnsweredQueries) batches.PackAnew(batch);
        else if (!results.Continues) Retry(batch, isLatest, withoutResult > 0);
        context.ScheduleFlush();
    }

    /// <summary>Ends a long poll, which has one result.</summary>
    public void End(ClientCall poll, BatchResults results, IActorRef from)
    {
        if (results.Results.Count == 0) poll.FailQuery($"{servers.ServerOf(from)} sent an answer without a result.");
        else if (results.Results[0].Status == CommandStatus.Done) poll.Complete(results.Results[0].Result);
        else EndWithoutResult(poll, results.Results[0], from);
    }

    private void Retry(OutgoingBatch batch, bool isLatest, bool isPartial)
    {
        // If results are missing, this try may still have applied their commands.
        if (isPartial) batch.LeaveUnknown();
        if (!isLatest) return;

        batch.Payload = default;   // The next try encodes it again, with the latest acknowledgement.
        batch.RetryAt(context.Now + backoff.After(batch.Refusals));
    }

    /// <returns>The number of open calls that got a result.</returns>
    private int TakeAll(
        OutgoingBatch batch, IReadOnlyList<CommandResult> results, IActorRef from, CompletionBatch completed,
        ref List<ClientCall>? notApplied)
    {
        var taken = 0;
        var at = 0;
        foreach (var result in results)
        {
            // Both are sorted by sequence number. A result without a call belongs to a call that has ended.
            while (at < batch.Calls.Count && batch.Calls[at].Sequence < result.Sequence.Value) at++;
            if (at == batch.Calls.Count) break;

            var call = batch.Calls[at];
            if (call.Sequence != result.Sequence.Value || !call.IsOpen || call.Batch != batch) continue;

            taken++;
            if (result.Status == CommandStatus.Done)
            {
                session.OnResult();
                calls.Close(call, batch);
                call.CompleteTogether(result.Result, completed);
            }
            else if (result.Status == CommandStatus.SessionExpired)
            {
                OnSessionExpired(call, batch, ref notApplied);
            }
            else
            {
                OnFailed(call, batch, result, from);
            }
        }

        return taken;
    }

    private void OnSessionExpired(ClientCall call, OutgoingBatch batch, ref List<ClientCall>? notApplied)
    {
        session.OnExpired(batch.Session);
        if (batch.MayBeInLog)
        {
            calls.Close(call, batch);
            call.LeaveUnknown(
                $"Session {batch.Session?.Id} expired after the command had been sent in it: an earlier try may have been applied. "
                + "Query the state before you call again.");
            return;
        }

        // Only this try can have reached the log, and its answer says that the command was not applied. So the client can
        // safely send the command in another session.
        batch.OpenCalls--;
        call.Batch = null;
        call.TakeBack();
        (notApplied ??= []).Add(call);
    }

    private void OnFailed(ClientCall call, OutgoingBatch batch, in CommandResult result, IActorRef from)
    {
        switch (result.Status)
        {
            // This try did not apply the command. The batch keeps it, and is sent again when older commands are finished.
            case CommandStatus.TooManyUnacknowledged:
                error.Set("the session has more unacknowledged results than the servers keep");
                break;

            case CommandStatus.Malformed:
                batches.End(call, batch, "the server could not read it");
                break;

            case CommandStatus.QueryFailed or CommandStatus.ResultTooLarge:
                calls.Close(call, batch);
                EndWithoutResult(call, result, from);
                break;

            // The client acknowledges only commands that it does not send again. So another program has acknowledged this
            // one, and later answers in the session may be meant for that program.
            case CommandStatus.AlreadyAcknowledged:
                session.OnShared(batch.Session);
                calls.Close(call, batch);
                call.LeaveUnknown(
                    "The result of this command was acknowledged, but not by this client: another program used its session "
                    + $"{batch.Session?.Id}. Whether the command was applied is unknown. Query the state before you call again.");
                break;

            // This includes a status that this release does not know, which proves nothing.
            default:
                calls.Close(call, batch);
                call.LeaveUnknown($"The servers answered {result.Status}: they no longer know the command's result.");
                break;
        }
    }

    // All servers have the same state, so none of them has a better answer.
    private void EndWithoutResult(ClientCall call, in CommandResult result, IActorRef from)
    {
        var tooLarge = $"has more than {IStateMachine.ResultBytesMax} bytes, and is not sent";
        if (result.Status == CommandStatus.ResultTooLarge && call.Kind == ClientCallKind.Command)
            call.LeaveUnknown($"The command was applied, once; but its result {tooLarge}. Query the state to find it out.");
        else if (result.Status == CommandStatus.ResultTooLarge)
            call.FailQuery($"The query's answer {tooLarge}. Ask for less at a time, for example in pages.");
        else if (call.Kind == ClientCallKind.Query)
            call.FailQuery(
                $"{servers.ServerOf(from)}'s state machine threw when it was asked: {Encoding.UTF8.GetString(result.Result.Span)}. "
                + "The query was not sent to another server, whose state is the same, and it changed nothing. Correct the "
                + "query, or have the state machine answer it with a result that says what is wrong.");
        else
            call.LeaveUnknown($"The servers answered the command with {result.Status}, which is an answer to queries only.");
    }
}
