using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>The value of <c>--to</c> or <c>backup.restore</c>.</summary>
internal abstract record RestoreGoal
{
    /// <summary>The end of each group's newest log.</summary>
    public sealed record Latest : RestoreGoal;

    /// <summary>In each group, the position before the first write that its leader dated later.</summary>
    public sealed record Time(DateTimeOffset Moment) : RestoreGoal;

    /// <summary>One position for each group.</summary>
    public sealed record Position(IReadOnlyList<BackupPosition> Parts) : RestoreGoal
    {
        /// <summary>The reverse of <see cref="BackupPosition.Join"/>; null for any other text.</summary>
        public static Position? Parse(string text)
        {
            // Messages end their sentences with a position, and people copy the full stop with it.
            if (text.TrimEnd() is [.. var position, '.']) text = position;
            var texts = text.Split(',', StringSplitOptions.TrimEntries);
            var parts = texts.Select(BackupPosition.Parse).OfType<BackupPosition>()
                .DistinctBy(part => part.Group).ToList();
            return parts.Count == texts.Length ? new Position(parts) : null;
        }

        public BackupPosition? Of(GroupName group) => Parts.FirstOrDefault(part => part.Group == group);
    }
}
