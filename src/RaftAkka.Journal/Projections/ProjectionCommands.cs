using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Applies the commands of projections. Only the owner of a worker's slices reads them and stores their
/// offset. Any other change of offsets or slices ends all claims, so an owner's position is never outdated.
/// </summary>
internal sealed class ProjectionCommands(
    IStateWriter state, Counters counters, ProjectionTable table, EffectWriter effects, ProjectionFeed feed)
{
    public JournalReply Apply(ProjectionCommand command, long now)
    {
        var record = table.Find(command.Name.Span);
        if (command is RegisterProjection register) return Register(register, record);

        return record is null ? new UnknownProjection() : command switch
        {
            StoreOffset store => Store(store, record, now),
            SkipEvent skip => Skip(skip, record, now),
            ClaimSlices claim => Claim(claim, record),
            PauseProjection => SetPaused(command.Name.Span, record, isPaused: true),
            ResumeProjection => Resume(command.Name.Span, record),
            ResetProjection reset => Reset(reset, record),
            _ => throw new ArgumentException($"{command.GetType().Name} has no handler.", nameof(command)),
        };
    }

    /// <summary>
    /// Ends a pause. Unlike <see cref="ResumeProjection"/>, it does not acknowledge a data loss.
    /// </summary>
    public void Unpause(ReadOnlySpan<byte> name)
    {
        if (table.Find(name) is { } record) SetPaused(name, record, isPaused: false);
    }

    /// <param name="gap">The new gap.</param>
    /// <param name="moved">The former offsets of the events that moved past the gap, in ascending
    /// order.</param>
    public void OnLoss(Gap gap, List<long> moved)
    {
        feed.Move(gap.Survived, Move);
        foreach (var (name, record) in table.ToArray())
        {
            long[] offsets = [.. record.Offsets.Select(Move)];
            table.PutAndWake(name, record.WithoutOwners() with { Offsets = offsets, HasLoss = true });
            HandledHistory.Find(state, name)?.OnLoss(moved, Move);
        }

        // An event that was handled under its former offset must not be handled again under its new one.
        long Move(long offset) => offset <= gap.Survived
            ? offset
            : gap.Resumed + (moved.BinarySearch(offset) is var at && at >= 0 ? at + 1 : ~at);
    }

    private JournalReply Register(RegisterProjection register, ProjectionRecord? record)
    {
        if (record is null && table.Count >= JournalLimits.ProjectionsMax) return new TooManyProjections();

        if (record is null) feed.Begin(register.Name.Span, after: 0, before: null);
        record ??= new ProjectionRecord(register.Tag.ToArray(), [], new long[Slices.Count]);
        if (!register.Tag.Span.SequenceEqual(record.Tag) && counters.HasCatalog)
        {
            // Wake and end the polls for the old tag.
            table.PutAndWake(register.Name.Span, record.WithoutOwners());
            record = record with { Tag = register.Tag.ToArray(), Owners = [] };
        }

        if (!register.Tag.Span.SequenceEqual(record.Tag) || record.Owners.Length == register.Workers)
            return Done.Instance;

        counters.RaiseLevel(1);
        table.PutAndWake(register.Name.Span, record with { Owners = new SliceOwner[register.Workers] });
        return Done.Instance;
    }

    private JournalReply Claim(ClaimSlices claim, ProjectionRecord record)
    {
        if (claim.Worker >= record.Owners.Length || !claim.Tag.Span.SequenceEqual(record.Tag))
            return new NotOwner();

        var owner = new SliceOwner(claim.Token)
        {
            HasStrayHandler = claim.HasStrayHandler && counters.HasStrictRules,
        };
        if (record.IsPaused)
        {
            if (!owner.HasStrayHandler) owner = default;
            table.Put(claim.Name.Span, record.WithOwner(claim.Worker, owner));
            return new NotOwner();
        }

        var claimed = record.WithOwner(claim.Worker, owner);
        var takesLoss = record.HasLoss && !counters.HasCatalog;
        table.PutAndWake(claim.Name.Span, takesLoss ? claimed with { HasLoss = false } : claimed);
        return new SlicesClaimed(record.LowestOffset(record.SlicesOf(claim.Worker)), takesLoss)
        {
            WantsList = counters.HasCatalog,
        };
    }

    private JournalReply Store(StoreOffset store, ProjectionRecord record, long now)
    {
        if (!record.IsOwner(store.Worker, store.Token)) return new NotOwner();
        if (store.Offset > counters.LastOffset) return new UnknownOffset();

        var slices = record.SlicesOf(store.Worker);
        var history = counters.HasCatalog ? HandledHistory.Open(state, store.Name.Span, record) : null;
        if (history?.NeedsList(store, record.LowestOffset(slices)) == true) return new ListMissing();

        var fresh = effects.WithoutErasedEmits(store.Name, history?.NewEffectsOf(store) ?? store.Effects);
        if (effects.RefusalOf(fresh) is { } refusal) return refusal;

        feed.Pass(store.Name.Span, record, slices, store.Offset);
        effects.Apply(store.Name.Span, fresh, store.Offset, now);
        history?.OnStored(store, slices);

        // Never lower an offset: after the number of workers has changed, some slices may already be ahead.
        long[] offsets = [.. record.Offsets];
        var (first, end) = slices;
        foreach (ref var offset in offsets.AsSpan(first..end)) offset = Math.Max(offset, store.Offset);

        var failure = store.Effects.OfType<RecordFailure>().LastOrDefault()?.Text.ToArray();

        // Drop the failure text if the event was deleted while its handler ran, because the text may quote
        // it.
        if (failure is not null && counters.HasStrictRules
            && ProjectionFeed.Find(state, store.Name.Span, store.Offset + 1) is null)
            failure = null;

        var owner = record.Owners[store.Worker] with { Failure = failure };
        table.Put(store.Name.Span, record.WithOwner(store.Worker, owner) with
        {
            Offsets = offsets,
            Skipped = record.Skipped + store.Effects.Count(effect => effect is RecordSkip),
        });
        return history is not null && store.Handled is null ? new StoredUnlisted() : Done.Instance;
    }

    private JournalReply Skip(SkipEvent skip, ProjectionRecord record, long now)
    {
        var name = skip.Name.Span;
        if (ProjectionFeed.Find(state, name, skip.Offset) is not { } stored) return new NotPending();

        var skipped = EventFields.OfRecord(stored, out var id);
        var slice = Slices.OfId(id);
        if ((record.Tag is not [] && !skipped.HasTag(record.Tag) && !skipped.IsNotice)
            || !new PendingEvents(name, record, slice).Selects(skip.Offset, stored))
            return new NotPending();

        var reached = ProjectionReads.ProgressOf(name, record, slice, state, skip.Offset).Offset;
        if (reached < skip.Offset - 1) return new NotReached(reached);

        var details = new SkipDetails(skip.Offset, now, "An operator has skipped it.").Encode();
        feed.Pass(name, record, slice, skip.Offset);
        if (!skipped.IsNotice)
            effects.Apply(
                name, [new RecordSkip(id.ToArray(), skipped.SequenceNr, details)], skip.Offset, now);
        long[] offsets = [.. record.Offsets];
        offsets[slice.First] = skip.Offset;
        var ended = record.WithOwnerOf(
            slice.First, owner => owner.EndClaim(record.IsPaused) with { HasStrayHandler = owner.MayRun });
        table.PutAndWake(name, ended with { Offsets = offsets, Skipped = record.Skipped + 1 });
        return Done.Instance;
    }

    private Done Resume(ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        if (record.HasLoss && counters.HasCatalog) table.Put(name, record = record with { HasLoss = false });
        return SetPaused(name, record, isPaused: false);
    }

    // A pause keeps the tokens until their workers confirm it.
    private Done SetPaused(ReadOnlySpan<byte> name, ProjectionRecord record, bool isPaused)
    {
        if (record.IsPaused == isPaused) return Done.Instance;

        SliceOwner[] owners = [.. record.Owners.Select(old => old.EndClaim(isPaused))];
        table.PutAndWake(name, record with { IsPaused = isPaused, Owners = owners });
        return Done.Instance;
    }

    private JournalReply Reset(ResetProjection reset, ProjectionRecord record)
    {
        var offset = reset.AfterOffset == long.MaxValue ? counters.LastOffset : reset.AfterOffset;
        if (offset > counters.LastOffset || counters.Gaps.Around(offset, Source.All) is not null)
            return new UnknownOffset();

        var name = reset.Name.Span;
        if (counters.HasCatalog && reset is RemoveProjection)
            DeleteAll(Keys.Handled(name));
        else if (counters.HasCatalog)
            HandledHistory.Open(state, name, record).OnReset(reset.DropsRepeats ? counters.LastOffset : 0);

        DeleteAll(Keys.Totals(name));
        DeleteAll(Keys.Skipped(name));
        feed.Begin(name, after: reset is RemoveProjection ? long.MaxValue : offset, before: record);
        long[] offsets = [.. Enumerable.Repeat(offset, Slices.Count)];

        // A pause still waits for the workers that have not confirmed it.
        SliceOwner[] owners = [.. record.Owners.Select(old => old.EndClaim(record.IsPaused))];
        table.PutAndWake(name, new(record.Tag, owners, offsets) { IsPaused = record.IsPaused });
        if (reset is RemoveProjection) table.Remove(name);
        return Done.Instance;
    }

    private void DeleteAll(byte[] prefix) => state.DeleteRange(prefix, Keys.EndOf(prefix));
}
