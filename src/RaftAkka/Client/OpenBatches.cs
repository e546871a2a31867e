using RaftAkka.Client.Connections;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Telemetry;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>
/// The batches that contain unfinished calls. A batch is resent, perhaps to another server, until each of its
/// calls has an outcome.
/// </summary>
internal sealed class OpenBatches(ClientContext context, OpenCalls calls, Backoff backoff, Witnesses witnesses)
{
    private const int PartialBatchesMax = 2;

    private readonly BatchPacker _packer = new(calls);
    private readonly List<OutgoingBatch> _toLeader = [];
    private readonly List<OutgoingBatch> _toReaders = [];

    // All unanswered tries, including earlier ones of the same batch, because a late answer counts.
    private readonly Dictionary<long, OutgoingBatch> _tries = [];

    /// <summary>The batches that any server may answer.</summary>
    public IReadOnlyList<OutgoingBatch> ToReaders => _toReaders;

    /// <summary>The batches that only the leader gets.</summary>
    public IReadOnlyList<OutgoingBatch> ToLeader => _toLeader;

    /// <summary>The batches that a leader has to answer.</summary>
    public IEnumerable<OutgoingBatch> At(ServerId leader) => _toLeader.Concat(_toReaders.Where(batch => batch.Reader == leader));

    /// <summary>Sends waiting calls to the leader, in as many batches as may be in flight.</summary>
    /// <param name="leader">The leader.</param>
    /// <param name="waiting">The calls.</param>
    /// <param name="session">The session that numbers commands; null for queries.</param>
    public void SendWaiting(Connection leader, WaitingCalls waiting, OpenSession? session)
    {
        var isUrgent = waiting == calls.UrgentCommands;
        var inFlightMax = isUrgent ? SendCommands.UrgentInFlightMax : leader.BatchesInFlightMax;
        var kind = session is null ? ClientCallKind.Query : ClientCallKind.Command;
        var inFlight = 0;
        foreach (var batch in _toLeader)
            if (batch.Kind == kind && batch.IsUrgent == isUrgent) inFlight++;

        for (; waiting.Count > 0 && inFlight < inFlightMax; inFlight++)
        {
            // For the servers, a batch's overhead equals the cost of a hundred commands. So hold back a
            // partial batch until the next reply if two batches are in flight: one being processed, and one
            // queued behind it.
            if (inFlight >= PartialBatchesMax && !_packer.HasFullBatch(leader, waiting, kind)) return;

            var batch = new OutgoingBatch(session) { IsUrgent = isUrgent };
            if (!_packer.TryFill(batch, leader, waiting)) return;

            _toLeader.Add(batch);
            Send(leader, batch, asksWitnesses: kind == ClientCallKind.Query);
        }
    }

    /// <summary>Sends one batch of waiting queries to a server that need not be the leader.</summary>
    public bool TrySendToReader(Connection reader, WaitingCalls waiting, ReadConsistency consistency)
    {
        var batch = new OutgoingBatch(session: null) { Consistency = consistency, Reader = reader.Server };
        if (!_packer.TryFill(batch, reader, waiting)) return false;

        _toReaders.Add(batch);
        Send(reader, batch);
        return true;
    }

    /// <summary>The number of unanswered batches that <c>TrySendToReader</c> has sent to a server.</summary>
    public int CountInFlight(ServerId reader)
    {
        var count = 0;
        foreach (var batch in _toReaders)
            if (batch.IsInFlight && batch.Reader == reader) count++;
        return count;
    }

    /// <summary>
    /// Resends the previous leader's batches to the new leader, except those that it reports as still in
    /// progress, which happens if it is the same server.
    /// </summary>
    public void ResendAll(Connection leader)
    {
        foreach (var batch in _toLeader.ToArray())
            if (!batch.TryConfirm(leader.InProgress, context.Now)) Resend(leader, batch);
    }

    public void ResendDue(Connection leader)
    {
        foreach (var batch in _toLeader.ToArray())
            if (batch.IsDue(context.Now)) Resend(leader, batch);
    }

    /// <summary>Sends a batch again: the same bytes as before, without the calls that have ended since.</summary>
    public void Resend(Connection to, OutgoingBatch batch)
    {
        foreach (var call in batch.Calls)
        {
            if (!call.IsOpen || !call.IsCanceled) continue;

            calls.Close(call, batch);
            call.EndCanceled();
        }

        if (batch.OpenCalls == 0)
        {
            Remove(batch);
            return;
        }

        if (batch.Calls.Exists(static call => call.AwaitsPermit))
        {
            batch.Postpone();
            return;
        }

        if (batch.Calls.RemoveAll(call => !call.IsOpen) > 0) batch.Payload = default;
        var hasSmallFrames = context.FrameBatchBytes < FrameSize.RecommendedBatchBytes;
        if (hasSmallFrames && batch is { Kind: ClientCallKind.Query, OpenCalls: > 1 }) Split(batch);
        else Send(to, batch);
    }

    /// <summary>Requeues a batch's open queries ahead of all others, to be packed into new batches.</summary>
    /// <remarks>
    /// A server truncates a reply that gets too large. If the same batch were resent, its queries would get
    /// their results a few at a time, with a pause before each try.
    /// </remarks>
    public void PackAnew(OutgoingBatch queries)
    {
        queries.Calls.RemoveAll(call => !call.IsOpen);
        foreach (var call in queries.Calls) call.Batch = null;
        calls.WaitingFor(queries.Calls[0]).PutBack(queries.Calls);
        Remove(queries);
        context.ScheduleFlush();
    }

    // Repack into smaller batches: a reply that exceeds the client's frame size breaks the connection, and
    // would do so at each retry.
    private void Split(OutgoingBatch queries)
    {
        _packer.ExpectLargeResults();
        PackAnew(queries);
    }

    public bool TimesOut(OutgoingBatch batch) => batch.TimesOut(context.Now, context.Settings.ServerTimeout);

    /// <summary>Finds the batch to which results belong; false for a duplicate.</summary>
    public bool TryTake(BatchResults results, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out OutgoingBatch? batch)
    {
        if (!_tries.TryGetValue(results.Batch, out batch)) return false;

        if (!results.Continues) _tries.Remove(results.Batch);
        if (batch.Kind == ClientCallKind.Query) _packer.OnQueryResults(results);
        return true;
    }

    /// <summary>The batch of an unanswered try; null if there is none.</summary>
    public OutgoingBatch? Find(long number) => _tries.GetValueOrDefault(number);

    /// <summary>
    /// Ignores the reply to one try of a query batch. If that was the latest try, resends the batch to the
    /// leader.
    /// </summary>
    public void Discard(long number, Connection? leader)
    {
        if (!_tries.Remove(number, out var batch) || !batch.OnAnswered(number)) return;

        if (leader is not null) Resend(leader, batch);
    }

    /// <summary>Call when a server has refused a try. The reason says whether the try can be in the log.</summary>
    public void OnRefused(BatchRefused refused, bool isBusy)
    {
        if (!_tries.Remove(refused.Batch, out var batch)) return;   // A duplicate, or another try settled the batch.

        var isLatest = batch.OnAnswered(refused.Batch);
        switch (refused.Reason)
        {
            case RefusalReason.TooLarge:
            case RefusalReason.Malformed when refused.Causes.Count == 0:
                EndAll(batch, $"the server refused the batch as {refused.Reason}: {refused.Facts}");
                return;

            case RefusalReason.Malformed or RefusalReason.NotPermitted or RefusalReason.DiskReserved:
                EndCauses(batch, refused);
                if (batch.OpenCalls > 0) break;
                Remove(batch);
                context.ScheduleFlush();
                return;

            case RefusalReason.NotLeader or RefusalReason.Busy:
                break;

            // An unknown reason also ends up here, because it does not prove that the batch is not in the
            // log.
            case RefusalReason.LeadershipLost:
            default:
                batch.LeaveUnknown();
                break;
        }

        // This refusal only concerns an earlier try. The latest one is still in flight.
        if (!isLatest) return;

        var waits = isBusy || batch.Reader is not null;
        batch.RetryAt(context.Now + (waits ? backoff.After(batch.Refusals) : TimeSpan.Zero));
    }

    /// <summary>Fails a call that an immediate retry would not help.</summary>
    public void End(
        ClientCall call, OutgoingBatch batch, string why, FailureKind kind = FailureKind.Permanent)
    {
        calls.Close(call, batch);
        if (batch.MayBeInLog)
            call.LeaveUnknown($"An earlier try of the {call.Noun} may have been applied. The last one was not: {why}.");
        else
            call.Refuse($"The {call.Noun} was not applied: {why}.", kind);
    }

    /// <summary>Forgets a batch whose calls all have their outcome. Late answers to it are ignored.</summary>
    public void Remove(OutgoingBatch batch)
    {
        (batch.Reader is null ? _toLeader : _toReaders).Remove(batch);
        foreach (var number in batch.OpenTries) _tries.Remove(number);
        if (batch.Successors.Count == 0) return;

        calls.WaitingFor(batch.Successors[0]).PutBack(batch.Successors);
        batch.Successors.Clear();
    }

    // The other calls of the batch are sent again without those that caused the refusal.
    private void EndCauses(OutgoingBatch batch, BatchRefused refused)
    {
        var causes = refused.Causes.Select(cause => cause.Value).ToHashSet();
        foreach (var call in batch.Calls)
        {
            if (!call.IsOpen || call.Batch != batch || (causes.Count > 0 && !causes.Contains(call.Sequence))) continue;

            if (refused.Reason == RefusalReason.DiskReserved)
            {
                End(call, batch, refused.Facts, FailureKind.DiskReserved);
            }
            else if (batch.MayBeInLog || refused.Reason == RefusalReason.Malformed)
            {
                End(call, batch, refused.Facts);
            }
            else
            {
                calls.Close(call, batch);
                call.Deny(refused.Facts);
            }
        }
    }

    private void EndAll(OutgoingBatch batch, string why)
    {
        foreach (var call in batch.Calls)
            if (call.IsOpen && call.Batch == batch) End(call, batch, why);
        Remove(batch);
        context.ScheduleFlush();
    }

    // The server's spans can belong to only one trace, so use the trace of the first call that has one.
    private static string TraceParentOf(OutgoingBatch batch)
    {
        if (!Traces.IsListening) return "";

        foreach (var call in batch.Calls)
            if (call.Trace?.Id is { } id) return id;
        return "";
    }

    private void Send(Connection to, OutgoingBatch batch, bool asksWitnesses = false)
    {
        var number = context.NextRequest();
        var hasWitnesses = asksWitnesses && (batch.Witnessed = witnesses.Ask(number)) is not null;
        var head = batch.Kind == ClientCallKind.Command
            ? BatchHead.OfCommands(number, TraceParentOf(batch), batch.IsUrgent)
            : BatchHead.OfQueries(number, batch.Consistency, to.AnswerPartBytes, hasWitnesses: hasWitnesses);
        if (batch.Payload.IsEmpty) batch.Payload = _packer.Encode(batch, head);

        _tries.Add(number, batch);
        batch.OnSent(number, context.Now);
        to.Tell(batch.Kind == ClientCallKind.Command
            ? new SendCommands(number, batch.Payload) { TraceParent = head.TraceParent, IsUrgent = batch.IsUrgent }
            : new SendQueries(number, batch.Payload, batch.Consistency)
            {
                AnswerPartBytes = to.AnswerPartBytes,
                HasWitnesses = hasWitnesses,
            });
    }
}
