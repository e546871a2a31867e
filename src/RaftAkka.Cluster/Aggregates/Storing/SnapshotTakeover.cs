using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Checks an id's newest snapshot against its events, if an actor or an import wrote the snapshot. An actor
/// trusts its snapshots, so they may contain data that is in no event, such as an opening balance. The
/// journal records the verdict, because after a change of <c>Apply</c> even a sound snapshot contradicts the
/// replay.
/// </summary>
/// <param name="services">The services of the aggregate's class.</param>
/// <param name="history">A history from which no event was deleted.</param>
/// <param name="snapshot">A snapshot without a label or a verdict.</param>
internal sealed class SnapshotTakeover(StoringServices services, History history, StoredSnapshot snapshot)
{
    private const string Choose = $"let the option {nameof(AggregateOptions.OnSnapshotConflict)} return";
    private const string ToKeep = $"{Choose} {nameof(SnapshotChoice.KeepSnapshot)}";
    private const string ToTakeReplay =
        $"To take the replay's state, {Choose} {nameof(SnapshotChoice.TakeReplay)}.";

    /// <summary>Whether the snapshot is still in doubt after the run, so no newer one may hide it.</summary>
    public bool IsUndecided { get; private set; }

    private long Number => snapshot.SequenceNr;

    /// <returns>The state after the events up to the snapshot's number.</returns>
    /// <exception cref="UnusableHistoryException">The application has to choose.</exception>
    public async Task<ReplayStart> RunAsync()
    {
        if (await TryReplayAsync().ConfigureAwait(false) is not { } replayed)
            return await KeepAsync().ConfigureAwait(false);

        var doubt = await FindDoubtAsync(replayed).ConfigureAwait(false);
        if (doubt is null)
        {
            await ConfirmAsync().ConfigureAwait(false);
            return new ReplayStart(replayed, Number);
        }

        switch (await ChooseAsync().ConfigureAwait(false), doubt)
        {
            case (SnapshotChoice.KeepSnapshot, _):
                return await KeepAsync().ConfigureAwait(false);
            case (SnapshotChoice.TakeReplay, _):
                await RecordAsync(SnapshotVerdict.Superseded).ConfigureAwait(false);
                break;
            case (_, Contradiction contradiction):
                throw new UnusableHistoryException(
                    $"An actor or an import has left snapshot {Number}, which differs from the replay of the "
                    + $"events in {contradiction.Member}.",
                    $"Nothing is changed. To keep the snapshot's state, {ToKeep}. {ToTakeReplay} Either "
                    + "choice is final.",
                    cause: null);
            case (_, NotComparable other):
                IsUndecided = true;
                services.Warnings.Add(
                    LogId.AggregateSnapshotProblem,
                    $"The {services.Type.Describe(history.Id)} replays all events at each load, as it cannot "
                    + $"compare snapshot {Number} of an actor or an import with them: {other.Reason} To have "
                    + $"it compared, deploy a state that reads it. {ToTakeReplay}");
                break;
        }

        return new ReplayStart(replayed, Number);
    }

    /// <returns>Null if the replay has failed, and the application keeps the snapshot.</returns>
    private async Task<object?> TryReplayAsync()
    {
        try
        {
            var start = await history.FindStartAsync().ConfigureAwait(false);
            return await history.ReplayAsync(start.Value, start.After, Math.Min(Number, history.Highest))
                .ConfigureAwait(false);
        }
        catch (UnusableHistoryException e) when (!e.IsOfConstructor)
        {
            if (await ChooseAsync().ConfigureAwait(false) == SnapshotChoice.KeepSnapshot) return null;

            throw new UnusableHistoryException(
                e.Message, $"To begin with snapshot {Number} instead, {ToKeep}.", e.InnerException);
        }
    }

    private async Task<Doubt?> FindDoubtAsync(object replayed)
    {
        // Skip the comparison if an aggregate wrote the event: the snapshot is then its own cache, whose
        // label an export has dropped.
        if (await services.HasAggregateWrittenAsync(history.Id, Number).ConfigureAwait(false)) return null;

        await services.Scheduler.Switch();
        object stored;
        string? member;
        try
        {
            stored = snapshot.ReadActorsState(services);
            member = SnapshotComparison.FindDifference(snapshot.Open(services), stored, replayed);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return new NotComparable(Outcome.ReasonOf(e));
        }

        return member is null || await EndAlikeAsync(stored, replayed).ConfigureAwait(false)
            ? null
            : new Contradiction(member);
    }

    // A later event may have overwritten the difference, so compare the two final states as well.
    private async Task<bool> EndAlikeAsync(object stored, object replayed)
    {
        if (Number >= history.Highest) return false;

        try
        {
            stored = await history.ReplayAsync(stored, Number, history.Highest).ConfigureAwait(false);
            replayed = await history.ReplayAsync(replayed, Number, history.Highest).ConfigureAwait(false);
            return services.Codec.Payloads.TypedValues!.DifferenceOf(replayed, stored) is null;
        }
        catch (UnusableHistoryException e) when (!e.IsOfConstructor)
        {
            return false;   // The later events may fit only one of the two states.
        }
    }

    private async Task<SnapshotChoice> ChooseAsync()
    {
        await services.Scheduler.Switch();
        try
        {
            return services.Type.Options.OnSnapshotConflict(history.Id);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            throw new UnusableHistoryException(
                $"The option {nameof(AggregateOptions.OnSnapshotConflict)} has thrown {e.GetType().Name}: "
                + Outcome.ReasonOf(e),
                $"Let it return a choice for snapshot {Number}.", e);
        }
    }

    // Record the verdict before answering any call, because the aggregate's next snapshot hides this one.
    private async Task<ReplayStart> KeepAsync()
    {
        var start = history.StartAtKept(snapshot);
        await RecordAsync(SnapshotVerdict.Kept).ConfigureAwait(false);
        return start;
    }

    private async Task ConfirmAsync()
    {
        try
        {
            await RecordAsync(SnapshotVerdict.Superseded).ConfigureAwait(false);
        }
        catch (Exception e) when (e is RaftClientException or TimeoutException)
        {
            // Ignore the failure, because a full disk must not fail a query. The next load reaches the same
            // verdict.
        }
    }

    private Task RecordAsync(SnapshotVerdict verdict) => SnapshotCalls.SaveBytesAsync(
        services.Journal,
        new SnapshotMetadata(
            services.Type.PersistenceIdOf(history.Id), Number, new DateTime((long)verdict, DateTimeKind.Utc)),
        snapshot.Bytes.ToArray(), default, history.Gaps.LastOffset);

    private abstract record Doubt;

    private sealed record Contradiction(string Member) : Doubt;

    /// <summary>The state's class cannot hold the snapshot, which proves nothing about the events.</summary>
    private sealed record NotComparable(string Reason) : Doubt;
}
