using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client;

/// <summary>
/// Holds the answers that a leader has given without a heartbeat round, until witnesses confirm them. An
/// unconfirmed answer is discarded, and its queries are resent for the leader to confirm with a heartbeat
/// round.
/// </summary>
/// <param name="context">The objects that the client's parts share.</param>
/// <param name="batches">The open batches.</param>
/// <param name="witnesses">Chooses the witnesses.</param>
/// <param name="timer">The client's timer.</param>
/// <param name="accept">Completes the calls with a confirmed answer and its sender.</param>
internal sealed class WitnessedReads(
    ClientContext context, OpenBatches batches, Witnesses witnesses, WakeTimer timer,
    Action<BatchResults, IActorRef> accept)
{
    /// <summary>Handles a part of an answer that has a <see cref="BatchResults.Quorum"/>.</summary>
    public void OnAnswer(BatchResults part, IActorRef from)
    {
        if (Find(part.Batch) is not { Witnessed: { } attempt } batch) return;

        attempt.Held.Enqueue((part, from));
        Settle(batch, attempt);
        if (attempt.Held.Count == 0 || part.Continues) return;

        attempt.Deadline ??= witnesses.DeadlineOf(attempt);
        timer.WakeBy(attempt.Deadline.Value);
    }

    public void OnReply(TermReply reply, IActorRef from)
    {
        var batch = Find(reply.Batch);
        witnesses.OnReplied(from, isInTime: batch is not null);
        if (batch?.Witnessed is not { } attempt) return;

        attempt.Add(reply, from, context.Now);
        Settle(batch, attempt);
    }

    /// <summary>Abandons the attempts whose witnesses have not replied in time.</summary>
    public void OnTick()
    {
        foreach (var batch in batches.ToLeader.ToArray())
        {
            if (batch.Witnessed is not { Deadline: { } deadline, Held.Count: > 0 } attempt) continue;

            if (deadline <= context.Now) GiveUp(batch, attempt);
            else timer.WakeBy(deadline);
        }
    }

    // Null for a late message, or a duplicate.
    private OutgoingBatch? Find(long number) =>
        batches.Find(number) is { } batch && batch.Witnessed?.Number == number ? batch : null;

    // Accepts the held parts, or gives up if no further reply can confirm them.
    private void Settle(OutgoingBatch batch, WitnessedTry attempt)
    {
        while (attempt.Held.TryPeek(out var held) && attempt.Confirms(held.Part.Quorum!))
        {
            attempt.Held.Dequeue();
            witnesses.OnConfirmed(attempt, held.Part.Quorum!);
            accept(held.Part, held.From);
        }

        if (attempt.Held.Count > 0 && attempt.HasAllReplies) GiveUp(batch, attempt);
    }

    private void GiveUp(OutgoingBatch batch, WitnessedTry attempt)
    {
        witnesses.OnFailed(attempt, attempt.Held.Peek().Part.Quorum!);
        attempt.Held.Clear();
        batch.Witnessed = null;
        batches.Discard(attempt.Number, witnesses.Leader);
    }
}
