using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Looks up the stored outcomes of commands whose idempotency keys are already used. It runs no handlers.
/// </summary>
internal static class KeyLookup
{
    private static readonly Failed OfEntity = new(
        AggregateFailure.DoneWithoutAnswer,
        "A command with this key was stored before the aggregate took this id over, and has left no answer.");

    // The erase has removed the fingerprint, so a retry cannot be told from a different command with that
    // key. A different command has not run, so the call fails even if the command has no answer to return.
    private static readonly Failed DoneBeforeErase = new(
        AggregateFailure.DoneWithoutAnswer,
        "A command with this key was stored before the aggregate was erased, and this call has not run. If "
        + "it is no retry, give it a key of its own.");

    private static readonly Refused RefusedBeforeErase = new(
        "erased",
        "A command with this key was refused before the aggregate was erased, and the reason is erased, too. "
        + "To try again, use a new key.");

    private static readonly Failed OfOtherCommand = new(
        AggregateFailure.KeyReused,
        "Another command has used its idempotency key. Give each command a key of its own. If a member "
        + "differs between retries on purpose, mark it with [MayDifferOnRetry].");

    private static readonly Failed OfOtherCaller = new(
        AggregateFailure.KeyReused,
        "Another user or tenant has used its idempotency key. Give each command a key of its own, and retry "
        + "it with the same headers 'user' and 'tenant', or without them.");

    private static readonly Postponed Later = new("The answers of earlier retries fill its round.");

    /// <returns>The id's status at the last read, and the outcomes.</returns>
    public static async Task<(DecisionStatus Status, List<(Work, Outcome)> Found)> RunAsync(
        JournalClient journal, byte[] name, IEnumerable<Work> works)
    {
        var open = works.OfType<WaitingRequest>().ToList();
        List<(Work, Outcome)> found = [];
        for (var bytes = 0; ;)
        {
            var query = new ReadOutcomes(name, open.ConvertAll(command => command.Key));
            var status = await journal.QueryAsync(query, default).ConfigureAwait(false);
            foreach (var (command, used) in open.Zip(status.Keys))
                if (OutcomeOf(command, used, status.ExpiredThrough) is { } outcome)
                    found.Add((command, outcome));
            open.RemoveRange(0, status.Keys.Count);

            // Limit the bytes read: the outcomes stay in memory until the round ends, and no budget covers
            // them.
            bytes += status.Keys.Sum(static used => used?.Outcome?.Length ?? 0);
            if (open is [] || bytes > JournalLimits.WriteBytesMax)
            {
                found.AddRange(open.Select(static command => ((Work)command, (Outcome)Later)));
                return (status, found);
            }
        }
    }

    private static Outcome? OutcomeOf(WaitingRequest command, UsedKey? used, long expired)
    {
        if (used is null) return command.Key.Expiry <= expired ? new KeyExpired(expired) : null;
        if (used.IsErased) return used.WasRefused ? RefusedBeforeErase : DoneBeforeErase;
        if (used.Fingerprint is not { } stored) return OfEntity;

        var firstHash = Fingerprint.FirstHash(stored).Span;
        var tail = OutcomeTail.Decode(stored.AsSpan(firstHash.Length));
        var outcome = used.Outcome is { } bytes ? Outcome.Decode(bytes, out tail) : new AnswerExpired();
        if (!tail.Caller.Matches(command.CallerHashes)) return OfOtherCaller;

        var isRetry = Fingerprint.Match([.. firstHash, .. tail.SecondHash], command.Fingerprint);
        return isRetry ? outcome : OfOtherCommand;
    }
}
