using Akka.Persistence.Journal;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The state of an entity. New events are applied before they are written, and the application's
/// <c>Apply</c> may change a mutable state in place. So this knows when the state may hold more than the
/// journal does.
/// </summary>
internal sealed class EntityState<TState>(TState initial, Func<TState, object, TState> apply)
    where TState : notnull
{
    // This also holds if a part is only known by its interface.
    private static readonly bool IsMutable = !Immutability.IsImmutable(typeof(TState));

    public static readonly bool HasWritableParts = IsMutable && FindWritableParts();

    // Also where the declarations do not show what a part is, such as an object or an ignored member.
    private static readonly bool MayChangeInPlace = HasWritableParts || (IsMutable && FindHiddenParts());

    private readonly InitialState? _initial =
        HasWritableParts && initial is not null ? InitialState.Use(initial) : null;

    private readonly TState _first = initial!;

    private object? _beforeTrial;

    public TState Value { get; private set; } = initial!;

    /// <summary>The number of the event that is being applied; null outside <c>Apply</c>.</summary>
    public long? EventNumber { get; private set; }

    /// <summary>Whether it may differ from what the stored events say.</summary>
    public bool NeedsRecovery { get; private set; }

    /// <summary>
    /// Copies a value that may share objects with the state, so that later events do not reach it. A value
    /// without an exact copy, such as one with subscribers or ignored members, stays as it is.
    /// </summary>
    public static object Detach(object value) => TryDetach(value) ?? value;

    /// <returns>Null if <see cref="Detach"/> would need a copy, and has none.</returns>
    public static object? TryDetach(object? value) =>
        HasWritableParts && value is not null ? TryCopy(value) : value;

    public void Restore(TState snapshot) => Value = snapshot;

    public void Apply(object stored, long number)
    {
        EventNumber = number;
        try
        {
            Value = apply(Value, stored);
        }
        finally
        {
            EventNumber = null;
        }
    }

    /// <exception cref="InvalidOperationException">Another entity's events may be in the state.</exception>
    public void RequireOwn() => _initial?.RequireUnchanged();

    /// <summary>Tries to keep a copy, so that the next <see cref="Discard"/> needs no recovery.</summary>
    public void KeepCopy() => _beforeTrial = TryCopy(Value);

    /// <summary>Applies new events. Call <see cref="Commit"/> or <see cref="Discard"/> afterwards.</summary>
    /// <param name="events">The events, of which some may be replaced by equal copies.</param>
    /// <param name="firstNumber">The sequence number that the first will have.</param>
    /// <param name="atCall">Has the events as they are now.</param>
    /// <returns>The state after them.</returns>
    public TState Try(object[] events, long firstNumber, ValuesAtCall atCall)
    {
        var stored = Value;
        try
        {
            for (var index = 0; index < events.Length; index++)
            {
                // What the earlier events have added to a shared list is a part of this event now.
                if (index > 0) atCall.Add(events[index] = atCall.Restore(events[index]));
                Apply(events[index] is Tagged tagged ? tagged.Payload : events[index], firstNumber + index);
                events[index] = atCall.Restore(events[index]);

                // The state may now share a list with this event, to which the next one adds.
                if (index < events.Length - 1) events[index] = DetachEvent(events[index]);
            }

            // Not every event has an exact copy.
            for (var index = 0; index < events.Length - 1; index++)
                events[index] = atCall.Restore(events[index]);

            RequireOwn();
            return Value;
        }
        finally
        {
            Value = stored;
        }
    }

    public void Commit(TState next)
    {
        Value = next;
        _beforeTrial = null;
    }

    /// <summary>Call it if the trial has thrown. A handler may catch that, and keep its fields.</summary>
    public void AbandonTrial()
    {
        if (MayChangeInPlace) Discard();
        else _beforeTrial = null;
    }

    /// <summary>Call it if events that were tried will not be stored.</summary>
    public void Discard()
    {
        if (_beforeTrial is TState copy) Commit(copy);
        else NeedsRecovery |= IsMutable;
    }

    /// <summary>Makes the entity recover before its next message, whatever its state's type is.</summary>
    public void Invalidate() => NeedsRecovery = true;

    /// <summary>Returns to the initial state, for the time between an erase and its restart.</summary>
    public void Erase() => Value = _initial?.CopyOriginal() is TState copy ? copy : _first;

    private static object DetachEvent(object one) =>
        one is Tagged tagged ? new Tagged(Detach(tagged.Payload), tagged.Tags) : Detach(one);

    private static object? TryCopy(object value) => StateCopy.Of(value, ShapeOf(value.GetType()));

    private static Shape ShapeOf(Type type) => JsonStateMachineCodec.Default.ShapeOf(type);

    private static bool FindHiddenParts()
    {
        var shape = ShapeOf(typeof(TState));
        return shape.Parts.Append(shape).Any(part => !part.IsImmutable && !part.IsLive
            && (part.Kind != ShapeKind.Composite || part.HasIgnoredFields
                || part is { Type.IsAbstract: true, Container: null, Subtypes: [] }));
    }

    private static bool FindWritableParts()
    {
        var shape = ShapeOf(typeof(TState));
        return shape.Parts.Append(shape).Any(part => part.Container is null
            ? !part.Type.IsValueType && part.Members.Any(member => member.Field is { IsInitOnly: false })
            : part.HasIdentity && (!part.Type.IsInterface || CanAdd(part.Type)));

        static bool CanAdd(Type collection) => collection.ArgumentsAs(typeof(ICollection<>)) is not null;
    }
}
