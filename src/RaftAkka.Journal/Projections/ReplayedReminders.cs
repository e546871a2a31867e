using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// The reminders that a replay has changed for events that it handles for the first time. The later events
/// change those again, or the skipped event of an invoice would bring back what its payment has canceled.
/// </summary>
internal sealed class ReplayedReminders(IStateWriter state, byte[] prefix)
{
    // It has hashes, because a recipient's name may be personal data.
    private readonly OffsetSet _stored = new(state, prefix);
    private readonly HashSet<long> _added = [];

    /// <summary>Call it with the effects of an event that was not handled before.</summary>
    public void Add(IEnumerable<ProjectionEffect> effects) => _added.UnionWith(
        effects.OfType<EditReminders>().SelectMany(some => ReminderEdit.ReadAll(some.Edits.Span))
            .Where(edit => edit.Schedules || ReminderTable.Find(state, edit.Reminder.Name()) is not null)
            .Select(HashOf));

    /// <summary>What must be stored again of the effects of an event that was handled before.</summary>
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
