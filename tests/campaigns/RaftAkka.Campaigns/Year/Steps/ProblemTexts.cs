namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>What the health checks say about the problems that steps cause, with wildcards.</summary>
internal static class ProblemTexts
{
    /// <summary>A new or restored cluster has this problem until its first backup is verified.</summary>
    public const string NoBackupYet = "This server finds no restorable backup of its cluster in *.";

    /// <summary>If a kill ends its coordinator, the next one needs the restarted instance's region.</summary>
    public const string ProjectionWaits =
        "The projection 'sales' waits, because the instance at * does not have it. It runs when *. "
        + "The projection 'sales' is at offset *, with a lag of ? s.";

    /// <summary>When all instances start at once, they may serve before the projection runs.</summary>
    public const string ProjectionStarts = "The projection 'sales' has not reached its coordinator yet.";

    public const string CertificateExpires = "The certificate in * expires on *. Replace the file *.";

    public const string Removed = "It was removed from the cluster*. Stop it. Its data can be deleted.";

    public const string DiskIsFull = "Its disk is nearly full: *. It takes no new data. Delete data, *.";

    public const string ClockDiffers =
        "The server *: Its clock is * that of the leader *. A wrong clock shifts *. Synchronize the clocks.";

    /// <summary>Between two clocks, each event, reminder and backup looks a minute older or newer.</summary>
    public static string[] OfWrongClock { get; } =
    [
        ClockDiffers,
        "The * is at offset *, with a lag of 6? s.",
        "The oldest overdue * is 6? s late: *. No node has tried to send it. "
            + "A wrong clock, here or at its sender, counts as lateness, too. "
            + "It is not acknowledged *. Check that a node has its recipient, *. "
            + "If its handler or its delivery fails, *. Or run *.",
        "The last restorable moment that this server finds in * is *. The loss of all volumes would cost *.",
        "The last backup in * has a time * after this server's clock. Its leader's clock was wrong, or *.",
    ];
}
