using System.Globalization;
using RaftAkka.Client.Connections;

namespace RaftAkka.Client;

/// <summary>
/// Ends calls without a result: at their deadline, when their caller cancels them, when the servers are known
/// to have failed, and when the client stops.
/// </summary>
internal sealed class CallExpiry(ClientContext context, OpenCalls calls, OpenBatches batches, LastError error)
{
    private const string CheckServers =
        "Check that a majority of the servers is up, and reachable from here. A new cluster needs all of its "
        + "servers for the first election; the status of each server names the missing ones.";

    private readonly List<ClientCall> _found = [];

    /// <summary>Ends the calls whose permit has ended, or whose deadline and grace have passed.</summary>
    public void EndExpired(TimeSpan grace = default)
    {
        calls.TakeExpired(context.Now - grace, _found);
        foreach (var call in _found) Expire(call);
        _found.Clear();
        foreach (var permit in calls.Permits)
            if (permit is { HasEnded: true, Obstacle: { } obstacle }) EndCallsOf(permit, obstacle);
    }

    /// <summary>Call when a caller has canceled its call. The call is not sent again, and makes room for another one.</summary>
    public void OnCanceled(ClientCall call)
    {
        if (call.IsOpen)
        {
            Close(call);
            context.ScheduleFlush();
        }

        call.EndCanceled();
    }

    /// <summary>Ends a call or a long poll that failed servers cannot answer.</summary>
    public void EndWith(ServerFailure failure, ClientCall call)
    {
        var mayBeInLog = call.Batch is { MayBeInLog: true };
        if (call.IsOpen) Close(call);
        context.ScheduleFlush();

        var (facts, cause) = failure;
        if (call.Kind == ClientCallKind.Query)
            call.Fail(new QueryFailedException($"The query has no answer. {facts}", cause));
        else if (mayBeInLog)
            call.Fail(new OutcomeUnknownException($"The command may be applied or not. {facts}", cause));
        else
            call.Fail(new CommandNotAppliedException($"The command was not applied. {facts}", cause));
    }

    /// <summary>Ends every call, because the client stops.</summary>
    /// <param name="hasFailed">
    /// Whether the client stops because of an internal error. Its batches may then lack some tries, so they prove nothing.
    /// </param>
    public void EndAll(bool hasFailed)
    {
        _found.Clear();
        calls.TakeAll(_found);
        if (_found.Count > 0) context.Events.StopsWithCalls(_found.Count);
        foreach (var call in _found)
        {
            call.IsOpen = false;
            if (call.Batch is { } batch && (batch.MayBeInLog || hasFailed))
                call.LeaveUnknown($"The client was stopped after it had sent the {call.Noun}.");
            else
                call.Refuse($"The client was stopped before a server accepted the {call.Noun}.");
        }

        _found.Clear();
    }

    private void EndCallsOf(ISendPermit permit, string obstacle)
    {
        calls.Permits.Remove(permit);   // A set allows this during its enumeration.
        foreach (var call in calls.All.Where(call => call.Queueing?.Permit == permit).ToList())
        {
            var mayBeInLog = call.Batch is { MayBeInLog: true };
            Close(call);
            call.EndWithoutPermit(obstacle, mayBeInLog);
        }
    }

    private void Close(ClientCall call)
    {
        if (call.Batch is not { } batch)
        {
            calls.Close(call);
            return;
        }

        calls.Close(call, batch);
        if (batch.OpenCalls == 0) batches.Remove(batch);
    }

    private void Expire(ClientCall call)
    {
        var mayBeInLog = call.Batch is { MayBeInLog: true };
        Close(call);

        var within = $"within {call.Timeout.TotalSeconds.ToString("0.###", CultureInfo.InvariantCulture)} s";
        var asked = string.Join(", ", context.Map.AllAddresses);
        if (call.Queueing?.Permit?.Obstacle is { } obstacle)
            call.EndWithoutPermit($"It had no result {within}. {obstacle} Last error: {error}.", mayBeInLog);
        else if (call.IsInBacklog)
            call.Refuse(
                $"The {call.Noun} was not sent {within}: it waited behind earlier calls. Last error: {error}. "
                + "Check that the cluster has a leader, or send fewer requests at a time.");
        else if (call.Kind == ClientCallKind.Query)
            call.Refuse($"No server answered the query {within}. Asked: {asked}. Last error: {error}. Asking again is safe.");
        else if (mayBeInLog)
            call.LeaveUnknown(
                $"The command was sent, and its result did not come {within}: it may be applied or not. Last error: {error}. "
                + "It can still be applied after a query has missed it, so call again only if the command is safe to repeat.");
        else
            call.Refuse(
                $"No leader accepted the command {within}, so it was not applied and never will be. Asked: {asked}. Last error: "
                + (error.IsOfTls || error.AwaitedLeader is not null ? $"{error}." : $"{error}. {CheckServers}"));
    }
}
