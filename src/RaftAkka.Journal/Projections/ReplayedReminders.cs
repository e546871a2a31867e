using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// The reminders that a replay has changed while handling an event for the first time. Later events must
/// apply their changes to these reminders again. Otherwise a formerly skipped invoice event would restore a
/// reminder that the payment event has canceled.
/// </summary>
internal sealed class ReplayedReminders(IStateWriter state, byte[] prefix)
{
    // Stores hashes, because a recipient's name may be personal data.
    private readonly OffsetSet _stored = new(state, prefix);
    private readonly HashSet<long> _added = [];

    /// <summary>Call it with the effects of an event that was not handled before.</summary>
    public void Add(IEnumerable<ProjectionEffect> effects) => _added.UnionWith(
        effects.OfType<EditReminders>().SelectMany(some => ReminderEdit.ReadAll(some.Edits.Span))
            .Where(edit => edit.Schedules || ReminderTable.Find(state, edit.Reminder.Name()) is not null)
            .Select(HashOf));

    /// <summary>The effects of an already handled event that must be stored again.</summary>
    public IEnumerable<ProjectionEffect> Filter(IEnumerable<ProjectionEffect> effects)
    {
        foreach (var some in effects.OfType<EditReminders>())
            if (ReminderEdit.ReadAll(some.Edits.Span).FindAll(IsChanged) is [_, ..] again)
                yield return some with { Edits = ReminderEdit.Encode(again) };
    }

    public void Store() => _stored.Add(_added.Order());

    public void Clear() => state.DeleteRange(prefix, Keys.EndOf(prefix));

    private static long HashOf(ReminderEdit edit) =>
        BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(edit.Reminder.Name())) & long.MaxValue;

    private bool IsChanged(ReminderEdit edit) =>
        HashOf(edit) is var hash && (_added.Contains(hash) || _stored.Contains(hash));
}
