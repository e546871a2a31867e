namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The revision with which a store goes on after a restore or a recovery. It depends only on the time, and
/// runs faster than a store writes, so it is beyond all lost revisions, whichever backups are restored in
/// whichever order. Until 2040 it is below 10^14, which Lua and JavaScript keep exact.
/// </summary>
internal static class RevisionClock
{
    private const long Start = 1_735_689_600_000_000;   // 2025-01-01, in microseconds since 1970.
    private const long MicrosecondsPerRevision = 5;

    // Release 0.2.0 moved a store to the microseconds since 1970, and such a store has to keep that clock.
    private const long MovedByOldClock = 1_000_000_000_000_000;

    /// <param name="now">The time, in microseconds since 1970.</param>
    /// <param name="reached">A revision of the store since its last loss.</param>
    public static long At(long now, long reached) =>
        now <= Start || reached >= MovedByOldClock ? now : (now - Start) / MicrosecondsPerRevision;
}
