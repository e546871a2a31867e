using Akka.Persistence.Journal;
using RaftAkka.Cluster.Capturing;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The events and messages of one write, as they were at the call of <c>Store</c>. They may share objects
/// with the state, and <c>Apply</c> runs before they are serialized. So a cart that clears its items would
/// store an empty checkout.
/// </summary>
/// <param name="warnings">Gets each type that has lost a part.</param>
/// <param name="runsQueries">Whether LINQ queries within them may read a state that changes in place.</param>
internal sealed class ValuesAtCall(EntityWarnings warnings, bool runsQueries)
{
    private readonly Dictionary<object, ObjectState> _states = new(ReferenceEqualityComparer.Instance);
    private RestoredObjects? _restored;

    /// <summary>Notes what a value holds now. Call it before <c>Apply</c>.</summary>
    public void Add(object? value)
    {
        // A stored part takes at least a byte, so the limit hides nothing that fits into a write.
        if (value is Tagged tagged) Add(tagged.Payload);
        else if (!ObjectParts.IsPlain(value))
            _states[value] = ObjectState.Of(value, JournalLimits.WriteBytesMax, runsQueries);
    }

    /// <returns>The value itself, unless a part of it was overwritten or removed.</returns>
    public object Restore(object value)
    {
        if (value is Tagged tagged) return new Tagged(Restore(tagged.Payload), tagged.Tags);
        if (ObjectParts.IsPlain(value) || !_states.TryGetValue(value, out var atCall)
            || !atCall.FindChange().HasFlag(ObjectChange.Overwritten))
            return value;

        try
        {
            var copy = (_restored ??= new RestoredObjects()).Restore(atCall);
            warnings.OfRestoredValue(value.GetType());

            // The next event of the write may change the copy, too.
            Add(copy);
            return copy;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The serializer may leave that part out, so the write is not proven wrong.
            warnings.OfUnrestoredValue(value.GetType(), FailureAnswers.Reason(e));
            return value;
        }
    }

    public ReminderChange RestoreMessage(ReminderChange change)
    {
        if (change is not { Message: { } message }) return change;

        change.IsUsed = true;
        return change.WithMessage(Restore(message));
    }

    /// <summary>Call it before Akka sends the write. A handler may complete an event after Store.</summary>
    public void TakeLaterAssignments() => _restored?.TakeLaterAssignments();
}
