using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>Gives the commands whose keys are used their outcomes, without their handlers.</summary>
internal static class KeyLookup
{
    private static readonly Failed OfEntity = new(
        AggregateFailure.DoneWithoutAnswer,
        "A PersistentEntity has stored a command with this key, and has kept no answer.");

    private static readonly Failed OfOtherCommand = new(
        AggregateFailure.KeyReused,
        "Another command has used its idempotency key. Give each command a key of its own. If a member "
        + "differs between retries on purpose, mark it with [MayDifferOnRetry].");

    private static readonly Postponed Later = new("The answers of earlier retries fill its round.");

    /// <returns>The id's status at the last read.</returns>
    public static async Task<DecisionStatus> RunAsync(JournalClient journal, byte[] name, List<Work> works)
    {
        var open = works.OfType<WaitingRequest>().Where(command => command.Outcome is null).ToList();
        for (var bytes = 0; ;)
        {
            var query = new ReadOutcomes(name, open.ConvertAll(command => command.Key));
            var status = await journal.QueryAsync(query, default).ConfigureAwait(false);
            foreach (var (command, used) in open.Zip(status.Keys))
                command.Outcome = OutcomeOf(command, used, status.ExpiredThrough);
            open.RemoveRange(0, status.Keys.Count);

            // The outcomes stay in memory until the round ends, and no budget counts them.
            bytes += status.Keys.Sum(static used => used?.Outcome?.Length ?? 0);
            if (open is [] || bytes > JournalLimits.WriteBytesMax)
            {
                open.ForEach(static command => command.Outcome = Later);
                return status;
            }
        }
    }

    private static Outcome? OutcomeOf(WaitingRequest command, UsedKey? used, long expired) => used switch
    {
        null => command.Key.Expiry <= expired ? new KeyExpired(expired) : null,
        { Fingerprint: null } => OfEntity,
        _ when !used.Fingerprint.SequenceEqual(command.Fingerprint) => OfOtherCommand,
        { Outcome: null } => new AnswerExpired(),
        _ => Outcome.Decode(used.Outcome),
    };
}
