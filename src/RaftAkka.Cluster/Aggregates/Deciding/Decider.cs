using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;
using static RaftAkka.Cluster.Aggregates.Deciding.WriteResult;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Runs the rounds of one aggregate, one at a time. A round runs the handlers of a batch of commands or
/// messages, and stores their decisions in one conditional write. After a conflict, the next round runs them
/// again.
/// </summary>
internal sealed class Decider(StateCache cache, Progress progress, EngineServices services)
{
    private static readonly Written AllWritten = new();

    private bool _hasMetUsedKey;

    /// <summary>The number of upcoming rounds that are limited to one command or message.</summary>
    public int SingleRounds { get; set; }

    /// <summary>The most commands or messages that the next round may have.</summary>
    public int RoundMax => SingleRounds > 0 ? 1 : JournalLimits.DecisionsMax;

    /// <summary>Never throws. Call it from a work item that may block.</summary>
    /// <param name="works">The commands or messages.</param>
    /// <param name="admit">
    /// Runs after the round's reads, right before its first handler. It returns null to let the handlers run,
    /// or else the verdict for all.
    /// </param>
    public async ValueTask<RoundOutcomes> RunAsync(List<Work> works, Func<ValueTask<Verdict?>>? admit = null)
    {
        var outcomes = new RoundOutcomes();
        SingleRounds = Math.Max(SingleRounds - 1, 0);
        try
        {
            // A handler without services has no side effects, so it may run without a prior lookup of its
            // idempotency key: the write checks the key.
            var looksUp = _hasMetUsedKey || services.Type.HasServices || works[0].IsAsync;
            var state = !looksUp && cache.Current is { } cached
                ? cached
                : await PrepareAsync(works, looksUp, outcomes).ConfigureAwait(false);
            if (state is null) return outcomes;
            if (admit is not null && await admit().ConfigureAwait(false) is { } refusal)
                return outcomes.Add(works, refusal);

            var batch = await DecideAsync(works, state, outcomes).ConfigureAwait(false);

            // Report a handler's exception only after checking that the command is not a retry and that the
            // state was current.
            if (batch.HasFailures && !looksUp
                && (!await LookUpAsync(works, state, outcomes).ConfigureAwait(false)
                    || batch.Works.Any(outcomes.Has)))
                return outcomes;

            if (!batch.NeedsWrite) return outcomes.Add(batch.Proposed);

            return await WriteAsync(batch, outcomes).ConfigureAwait(false) switch
            {
                Written => outcomes.Add(batch.Proposed),
                Conflict => outcomes.Add(batch.Works, DecideAgain.Instance),
                Rejected when batch.Count > 1 => DecideOneByOne(batch, outcomes),
                Rejected(var failure) => outcomes.Add(batch.Written, failure),
                Unsuccessful(var failure) => outcomes.Add(batch.Written, failure),
            };
        }
        catch (Exception e)
        {
            services.WarnOfFailedRead(cache.Id, e);
            return outcomes.Add(works, services.OutcomeOf(e));
        }
    }

    // Fails a command instead of retrying it: a disk stays full for a long time, and each quick retry would
    // run the handler again. Messages need no such rule, because they have a back-off.
    private static Failed OfFullDisk(Exception refusal) =>
        new(AggregateFailure.Unavailable, Outcome.ReasonOf(refusal));

    // A round of messages stays short, so that commands do not wait long behind it.
    private static TimeSpan DecidingTimeOf(Work first, TimeSpan now) =>
        first is WaitingRequest { WaitsSince: { } since } command
            ? OverloadTimes.DecidingTimeOf(waited: now - since, left: command.Deadline - now)
            : OverloadTimes.ShortRound;

    // Returns null if the state was outdated.
    private async Task<CommittedState?> PrepareAsync(List<Work> works, bool looksUp, RoundOutcomes outcomes)
    {
        using var spans = Spans.Start("read", services.Type.Name, works);
        try
        {
            var state = await cache.ReplaceAsync(outdated: null).ConfigureAwait(false);
            if (looksUp && !await LookUpAsync(works, state, outcomes).ConfigureAwait(false)) return null;

            await services.Scheduler.Switch();
            return state;
        }
        catch (Exception e)
        {
            spans?.Fail(e);
            if (e is not UnusableHistoryException) throw;

            // Look up the keys anyway: a retried command can get its stored outcome without the state.
            outcomes.Add((await FindKeysAsync(works).ConfigureAwait(false)).Found);
            throw;
        }
    }

    // Returns whether the state is current.
    private async Task<bool> LookUpAsync(List<Work> works, CommittedState state, RoundOutcomes outcomes)
    {
        progress.Enter(Phase.Reading);
        var (status, found) = await FindKeysAsync(works).ConfigureAwait(false);
        outcomes.Add(found);
        if (works[0].Kind == InputKind.Command) _hasMetUsedKey = false;
        if (state.Matches(status)) return true;

        await cache.ReplaceAsync(state).ConfigureAwait(false);
        return false;
    }

    private Task<(DecisionStatus Status, List<(Work, Outcome)> Found)> FindKeysAsync(
        IEnumerable<Work> works) =>
        KeyLookup.RunAsync(services.Journal, cache.Name, works);

    private async ValueTask<DecisionBatch> DecideAsync(
        List<Work> works, CommittedState state, RoundOutcomes known)
    {
        var (batch, start) = (new DecisionBatch(state), services.Scheduler.Now);
        var decidingMax = DecidingTimeOf(works[0], start);
        foreach (var work in works)
        {
            // A request past its deadline gets no outcome here, because a later attempt may still join it.
            var now = services.Scheduler.Now;
            if (batch.Erases || (batch.Count > 0 && now - start > decidingMax)) break;
            if (known.Has(work) || (work as WaitingRequest)?.Deadline <= now) continue;
            if (work is PendingMessage message && batch.Excludes(message)) continue;

            var run = new HandlerRun(cache.Id, work, services);
            progress.Enter(Phase.Deciding, run);
            if (!batch.TryAdd(work, await run.RunAsync(batch.State).ConfigureAwait(false))) break;
        }

        return batch;
    }

    private async ValueTask<WriteResult> WriteAsync(DecisionBatch batch, RoundOutcomes outcomes)
    {
        var write = batch.ToWrite(cache.Name, services.Type.Options.AnswerRetention);
        progress.Enter(Phase.Writing);
        using var spans =
            Traces.IsListening ? Spans.Start("write", services.Type.Name, batch.Works) : null;
        try
        {
            return ResultOf(await cache.WriteAsync(write, batch.State).ConfigureAwait(false));
        }
        catch (Exception e)
        {
            spans?.Fail(e);

            // This rejection has not checked that the state is current, and a newer state may lead to another
            // decision.
            if (e is NotPermittedException or CommandNotAppliedException { Kind: FailureKind.Permanent }
                && !await LookUpAsync([.. batch.Works], batch.Before, outcomes).ConfigureAwait(false))
                return new Conflict();
            if (e is NotPermittedException) return new Rejected(services.OutcomeOf(e));
            if (e is not CommandNotAppliedException refusal)
                return new Unsuccessful(new InDoubt(Outcome.ReasonOf(e)));
            if (refusal.Kind != FailureKind.DiskReserved) return new Unsuccessful(services.OutcomeOf(e));

            // A full disk rejects the write before its keys are checked, so look them up: a retried command
            // must still get its stored outcome.
            outcomes.Add((await FindKeysAsync(batch.Works).ConfigureAwait(false)).Found);
            return new Unsuccessful(
                batch.Works.First() is WaitingRequest ? OfFullDisk(e) : services.OutcomeOf(e));
        }
    }

    private WriteResult ResultOf(JournalReply reply)
    {
        if (reply is Done) return AllWritten;
        if (reply is CommandAlreadyStored) _hasMetUsedKey = true;
        if (reply is not (UnknownRecipient or TooManyReminders)) return new Conflict();

        var cause = ReminderRefusedException.Of((JournalRefusal)reply);
        return new Rejected(new Failed(AggregateFailure.Faulted, Outcome.ReasonOf(cause)) { Cause = cause });
    }

    // The journal rejects the whole write if one decision has a bad recipient. Retry them singly, so that the
    // other decisions succeed.
    private RoundOutcomes DecideOneByOne(DecisionBatch batch, RoundOutcomes outcomes)
    {
        SingleRounds = batch.Count;
        return outcomes.Add(batch.Works, DecideAgain.Instance);
    }
}
