using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>
/// Applies the commands of projections. Only the owner of a worker's slices reads them and stores their
/// offset. Whatever else changes offsets or slices ends all claims, so an owner's position is never outdated.
/// </summary>
internal sealed class ProjectionCommands(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, Losses losses, Polls polls)
{
    private static readonly Result Gone = new(Status.Gone), Conflict = new(Status.Conflict);

    private readonly Dictionary<byte[], ProjectionRecord>.AlternateLookup<ReadOnlySpan<byte>> _records =
        NameComparer.NewTable<ProjectionRecord>();

    /// <summary>Reads the projections from the state. Call it before the first command.</summary>
    public void Load()
    {
        var prefix = Keys.Projection([]);
        using var all = state.Scan(prefix, Keys.EndOf(prefix));
        while (all.MoveNext()) _records[all.Key[prefix.Length..]] = ProjectionRecord.Decode(all.Value);
    }

    public ProjectionRecord? OwnedBy(ReadOnlySpan<byte> name, long worker, long token) =>
        _records.TryGetValue(name, out var record) && record.IsOwner(worker, token) ? record : null;

    public Result Apply(in JournalCall command)
    {
        _records.TryGetValue(command.Name, out var record);
        if (command.Kind == CallKind.RegisterProjection) return Register(command, record);

        return record is null ? Gone : command.Kind switch
        {
            CallKind.StoreOffset => Store(command, record),
            CallKind.ClaimSlices => Claim(command, record),
            CallKind.PauseProjection when record.IsPaused == command.To > 0 => default,
            CallKind.PauseProjection => Replace(command.Name, record with
            {
                IsPaused = !record.IsPaused,
                Owners = [.. record.Owners.Select(old => new SliceOwner(record.IsPaused ? 0 : old.Token))],
            }),
            _ => Reset(command, record),
        };
    }

    /// <param name="gap">The new gap.</param>
    /// <param name="moved">The former offsets of the events behind the gap, in ascending order.</param>
    public void OnLoss(Gap gap, List<long> moved)
    {
        foreach (var (name, record) in _records.Dictionary.ToArray())
        {
            long[] offsets = [.. record.Offsets.Select(Move)];
            Replace(name, record.WithoutOwners() with { Offsets = offsets, HasLoss = true });
        }

        // An event that was handled under its former offset must not be handled again under its new one.
        long Move(long offset) => offset <= gap.Survived
            ? offset
            : gap.Resumed + (moved.BinarySearch(offset) is var at && at >= 0 ? at + 1 : ~at);
    }

    /// <summary>Applies a delete or an erase, and counts the events that projections miss by it.</summary>
    public Result Delete(in JournalCall command, Erasures erasures)
    {
        // A step of an erase may continue that of another id.
        var (isErase, slice) = (command.Kind == CallKind.Erase, Slices.Of(command.Name));
        var missed = new MissedEvents(
            state, [.. _records.Dictionary], isErase ? new(0, Slices.Count) : new(slice, slice + 1));
        var result = isErase ? erasures.Erase(command, missed) : events.Delete(command, missed);
        foreach (var (name, record) in missed.Changed) Put(name, record);
        return result;
    }

    /// <summary>The records of skipped events name their id, and may quote the event.</summary>
    public void OnErased(ReadOnlySpan<byte> id)
    {
        foreach (var (name, record) in _records.Dictionary)
            if (record.Skipped > 0) DeleteAll(Keys.Skipped(name, id));
    }

    private Result Register(in JournalCall command, ProjectionRecord? record)
    {
        if (record is null && _records.Dictionary.Count >= JournalLimits.ProjectionsMax) return Conflict;

        record ??= new ProjectionRecord(command.Data.ToArray(), [], new long[Slices.Count]);
        if (!command.Data.SequenceEqual(record.Tag) || record.Owners.Length == command.To) return default;

        counters.HasNewKeys = true;
        return Replace(command.Name, record with { Owners = new SliceOwner[command.To] });
    }

    private Result Claim(in JournalCall claim, ProjectionRecord record)
    {
        if (claim.Earliest >= record.Owners.Length || !claim.Data.SequenceEqual(record.Tag)) return Gone;
        if (record.IsPaused)
        {
            Put(claim.Name, record.WithOwner(claim.Earliest, default));
            return Gone;
        }

        Replace(claim.Name, record.WithOwner(claim.Earliest, new(claim.Upload)) with { HasLoss = false });
        var after = record.LowestOffset(Slices.OfWorker(claim.Earliest, record.Owners.Length));
        return new Result(Status.Done, after, record.HasLoss ? 1 : 0);
    }

    private Result Store(in JournalCall store, ProjectionRecord record)
    {
        if (!record.IsOwner(store.Earliest, store.Upload)) return Gone;
        if (store.To > counters.LastOffset) return Conflict;
        if (IdWithoutNumbers(store.Data) is { } usedUp) return Conflict with { Data = usedUp };

        var (skipped, failure) = (record.Skipped, Array.Empty<byte>());
        using var value = new Packer();
        for (var effects = new Unpacker(store.Data); effects.HasMore;)
        {
            var next = ProjectionEffect.Read(ref effects);
            switch (next.Kind)
            {
                case EffectType.Emit:
                    Emit(next.Name, ProjectionEffect.EventOf(next.Value), value.Clear());
                    break;
                case EffectType.Add:
                    Add(store.Name, next, value);
                    break;
                case EffectType.Skip:
                    skipped++;
                    if (ids.Find(next.Name) is not null)
                        state.Put(Keys.Skipped(store.Name, next.Name, next.SequenceNr), next.Value);
                    break;
                default:
                    failure = next.Value.ToArray();
                    break;
            }
        }

        // After a change of the workers, some of these slices may be further already.
        long[] offsets = [.. record.Offsets];
        var (first, end) = Slices.OfWorker(store.Earliest, record.Owners.Length);
        foreach (ref var offset in offsets.AsSpan(first..end)) offset = Math.Max(offset, store.To);
        record = record.WithOwner(store.Earliest, new(store.Upload, failure));
        Put(store.Name, record with { Offsets = offsets, Skipped = skipped });
        return default;
    }

    private byte[]? IdWithoutNumbers(ReadOnlySpan<byte> data)
    {
        for (var effects = new Unpacker(data); effects.HasMore;)
            if (ProjectionEffect.Read(ref effects) is { Kind: EffectType.Emit } next
                && ids.Find(next.Name)?.Highest >= long.MaxValue - JournalLimits.WriteEventsMax)
                return next.Name.ToArray();
        return null;
    }

    private void Emit(ReadOnlySpan<byte> name, EventFields emitted, Packer numbered)
    {
        var id = ids.FindOrAdd(name);
        losses.BeforeWrite(id);
        EventFields.Write(numbered, id.Highest + 1, emitted.Tags, emitted.Content);
        events.Store(name, id, ProjectionEffect.EventOf(numbered.Written), counters.LastOffset + 1);
    }

    private void Add(ReadOnlySpan<byte> name, ProjectionEffect add, Packer value)
    {
        byte[] key = [.. Keys.Totals(name), .. add.Name];
        var amount = ProjectionEffect.AmountOf(add.Value);
        if (state.Find(key) is { } total) amount += ProjectionEffect.AmountOf(total);
        amount = Math.Clamp(amount, -ProjectionEffect.TotalMax, ProjectionEffect.TotalMax);
        state.Put(key, ProjectionEffect.WriteAmount(value, amount));
    }

    private Result Reset(in JournalCall reset, ProjectionRecord record)
    {
        var offset = reset.To == long.MaxValue ? counters.LastOffset : reset.To;
        if (offset > counters.LastOffset
            || counters.Gaps.All.Any(gap => offset > gap.Survived && offset < gap.Resumed))
            return Conflict;

        DeleteAll(Keys.Totals(reset.Name));
        DeleteAll(Keys.Skipped(reset.Name));
        long[] offsets = [.. Enumerable.Repeat(offset, Slices.Count)];

        // A pause still waits for the workers that have not confirmed it.
        SliceOwner[] owners =
            [.. record.Owners.Select(old => new SliceOwner(record.IsPaused ? old.Token : 0))];
        Replace(reset.Name, new(record.Tag, owners, offsets) { IsPaused = record.IsPaused });
        if (reset.Kind == CallKind.RemoveProjection && _records.Remove(reset.Name))
            state.Delete(Keys.Projection(reset.Name));
        return default;
    }

    // The polls of former owners end at once.
    private Result Replace(ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        Put(name, record);
        polls.Wake(record.Source, record.Tag, counters.LastOffset + 1);
        return default;
    }

    private void Put(ReadOnlySpan<byte> name, ProjectionRecord record)
    {
        using var fields = new Packer();
        state.Put(Keys.Projection(name), (_records[name] = record).WriteTo(fields).Written);
    }

    private void DeleteAll(byte[] prefix) => state.DeleteRange(prefix, Keys.EndOf(prefix));
}
