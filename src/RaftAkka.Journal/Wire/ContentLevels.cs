using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Wire;

/// <summary>The feature level that the edits or the effects in a command need.</summary>
internal static class ContentLevels
{
    public static byte OfEdits(ReadOnlySpan<byte> edits) =>
        ReminderEdit.ReadAll(edits) is var all && all.Exists(edit => edit.Reminder.NeedsLevelOfCatalog)
            ? RequestFrame.LevelOfCatalog
            : LevelIf(all.Exists(edit => edit.KeepsExisting));

    public static byte OfEffects(IReadOnlyList<ProjectionEffect> effects) =>
        effects.Any(effect => effect is SendMessages)
            ? RequestFrame.LevelOfCatalog
            : LevelIf(effects.Any(effect => effect is EditReminders));

    private static byte LevelIf(bool isNew) => isNew ? (byte)2 : (byte)1;
}
