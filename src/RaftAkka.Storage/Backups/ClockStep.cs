using RaftAkka.Protocol;

namespace RaftAkka.Backups;

/// <summary>
/// A place where the log's time goes back, and the name of the empty object that notes it. Within a history,
/// one of two clocks was wrong, and nothing tells which.
/// </summary>
/// <param name="Group">The Raft group.</param>
/// <param name="History">The history.</param>
/// <param name="Last">The last entry before the step.</param>
/// <param name="From">The latest time before the step.</param>
/// <param name="Time">The time after it.</param>
internal sealed record ClockStep(
    GroupName Group, HistoryId History, EntryId Last, DateTimeOffset From, DateTimeOffset Time)
    : BackupName(Group, History, Last, Time)
{
    /// <summary>Clocks that differ by no more than this count as equal.</summary>
    public static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    public override string Path => PathOf($"clock-{Digits(From)}", "step");

    public TimeSpan Size => From - Time;

    /// <summary>
    /// The history that has the time before the step. If it is another, the step proves no wrong clock,
    /// because old objects may have been copied back.
    /// </summary>
    public HistoryId FromHistory { get; init; } = History;

    public bool IsBetweenHistories => FromHistory != History;

    /// <summary>The step in a sentence.</summary>
    public string Facts => IsBetweenHistories
        ? $"In group {Group}, history {FromHistory} ends at {BackupCatalogue.Text(From)}, and {History} "
            + $"begins at {BackupCatalogue.Text(Time)}, so the times of its backups are not in order."
        : $"A clock went back by {Size.TotalSeconds:F0} s in group {Group}, from "
            + $"{BackupCatalogue.Text(From)} to {BackupCatalogue.Text(Time)}, so the times of its backups "
            + "may be off by that or more.";

    public static bool GoesBack(DateTimeOffset from, DateTimeOffset to) => from - to > Tolerance;
}
