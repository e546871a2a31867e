using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Stores the effects that come with a worker's offset, outside the projection's own record.
/// </summary>
internal sealed class EffectWriter(
    IStateWriter state, Counters counters, IdTable ids, EventCommands events, Losses losses,
    ReminderCommands reminders)
{
    private readonly ProjectionMessages _messages = new(state, ids, reminders);

    /// <summary>
    /// Drops the events that an erased event emits to an id that was erased later. Had the projection not
    /// lagged, that erase would have removed them. Call it while the state still has the events.
    /// </summary>
    public IReadOnlyList<ProjectionEffect> WithoutErasedEmits(
        ReadOnlyMemory<byte> projection, IReadOnlyList<ProjectionEffect> effects)
    {
        if (!counters.HasCatalog) return effects;

        return [.. effects.Where(effect => effect is not EmitEvent emit || !IsLate(emit))];

        bool IsLate(EmitEvent emit) =>
            emit.Offset > 0 && emit.Offset < ErasedAt(emit.Id.Span)
            && ProjectionFeed.Find(state, projection.Span, emit.Offset) is { } cause
            && IsErased(new Unpacker(cause).Bytes(), emit.Offset);
    }

    /// <summary>Why the effects cannot be applied together; null if they can.</summary>
    public JournalRefusal? RefusalOf(IReadOnlyList<ProjectionEffect> effects)
    {
        foreach (var emit in effects.OfType<EmitEvent>())
            if (RefusalOf(emit) is { } refused) return refused;

        var edits = effects.OfType<EditReminders>().SelectMany(some => ReminderEdit.ReadAll(some.Edits.Span));
        return reminders.Refusal([.. edits, .. ProjectionMessages.EditsOf(effects)]);
    }

    /// <summary>
    /// Applies the effects that are stored with an offset. They must have passed the check for a refusal.
    /// </summary>
    public void Apply(
        ReadOnlySpan<byte> projection, IReadOnlyList<ProjectionEffect> effects, long offset, long now)
    {
        _messages.Store(projection, effects, now);
        using var value = new Packer();
        foreach (var effect in effects)
            switch (effect)
            {
                case EmitEvent emit:
                    Emit(emit, value.Clear());
                    break;
                case AddToTotal add:
                    Add(projection, add, value);
                    break;
                case EditReminders edit when !IsErased(edit.Id.Span, edit.Offset > 0 ? edit.Offset : offset):
                    reminders.ApplyFor(edit.Id.Span, ReminderEdit.ReadAll(edit.Edits.Span), now);
                    break;

                // The event's id is erased. Drop the reminders that it schedules, as the erase would have
                // done.
                case EditReminders edit when counters.HasCatalog:
                    var rest = ReminderEdit.ReadAll(edit.Edits.Span).FindAll(one => !one.Schedules);
                    reminders.ApplyWithoutWriter(rest, now);
                    break;
                case RecordSkip skip when !IsErased(skip.Id.Span, offset):
                    state.Put(Keys.Skipped(projection, skip.Id.Span, skip.SequenceNr), skip.Details.Span);
                    break;
            }
    }

    // Checks the erase's offset too: workers also get an erased id's events, and the id may have been reused.
    private bool IsErased(ReadOnlySpan<byte> name, long offset) =>
        ids.Find(name) is null || (counters.HasCatalog && offset <= ErasedAt(name));

    private long ErasedAt(ReadOnlySpan<byte> name) => ids.Find(name) is { } id
        ? id.ErasedAt ??= EraseMarks.OffsetOf(state, name)
        : EraseMarks.OffsetOf(state, name);

    private JournalRefusal? RefusalOf(EmitEvent emit)
    {
        if (ids.Find(emit.Id.Span) is not { } id) return null;
        if (events.BelongsToAggregate(id)) return new IdOfAggregate(emit.Id, id.Highest);

        var lacksNumbers = ids.LastUsed(id) >= long.MaxValue - JournalLimits.WriteEventsMax;
        return lacksNumbers ? new NumbersUsedUp(emit.Id) : null;
    }

    private void Emit(EmitEvent emit, Packer numbered)
    {
        var id = ids.FindOrAdd(emit.Id.Span);
        losses.BeforeWrite(id);
        var emitted = EventFields.Of(emit.Event.Span);
        EventFields.Write(numbered, ids.LastUsed(id) + 1, emitted.Tags, emitted.Content);
        events.Store(emit.Id.Span, id, EventFields.Of(numbered.Written), counters.LastOffset + 1);
    }

    private void Add(ReadOnlySpan<byte> projection, AddToTotal add, Packer value)
    {
        byte[] key = [.. Keys.Totals(projection), .. add.Key.Span];
        var total = state.Find(key) is { } stored ? add.Amount + Amounts.Read(stored) : add.Amount;
        state.Put(key, Amounts.Write(value, Math.Clamp(total, -Amounts.Max, Amounts.Max)));
    }
}
