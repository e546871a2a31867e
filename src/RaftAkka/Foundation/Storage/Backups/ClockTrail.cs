namespace RaftAkka.Backups;

/// <summary>
/// Follows the times of the entries and the pieces in the order of the log, and tells where they step back. A
/// restore refuses a moment at such a step. So the leader asks the same question before it stores entries,
/// and gives both sides of each step a name: see <see cref="ClockReadings"/>.
/// </summary>
/// <param name="Latest">The latest time since the last step back.</param>
internal readonly record struct ClockTrail(DateTimeOffset Latest)
{
    /// <summary>How far the times of a piece and of the entries around its end may differ.</summary>
    public static readonly TimeSpan UploadMax = TimeSpan.FromSeconds(10);

    public bool StepsBackAtEntry(DateTimeOffset time) => Latest - time > ClockReadings.Tolerance;

    public bool StepsBackAtPiece(DateTimeOffset time) => Latest - time > UploadMax;

    public ClockTrail AfterEntry(DateTimeOffset time) =>
        time > Latest || StepsBackAtEntry(time) ? new(time) : this;

    /// <summary>An idle leader's clock shows only in its pieces.</summary>
    public ClockTrail AfterPiece(DateTimeOffset time) =>
        time - UploadMax > Latest ? new(time - UploadMax) : this;
}
