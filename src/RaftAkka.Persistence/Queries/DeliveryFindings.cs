using RaftAkka.Hosting.Health;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Describes what is paused or parked, for health checks and pages. It names regions, but no id, key or
/// error. It names no actor either, because an actor's name may contain a user's id.
/// </summary>
internal static class DeliveryFindings
{
    private const string Waits = "Commands still run, and new messages wait in the journal.";

    /// <summary>All findings, each with the command that resolves it embedded in its text.</summary>
    public static IEnumerable<Finding> Of(Deliveries deliveries) =>
    [
        .. OfPauses(deliveries, (finding, line, effect) =>
            finding with { Text = $"{finding.Text} `{line}` {effect}." }),
        .. deliveries.Queues.Where(one => one.Parked > 0).GroupBy(one => RegionOf(one.Queue))
            .Select(same => OfParked(same.Key, same.Sum(one => one.Parked))),
    ];

    /// <summary>Only the pauses, each with a separate command that the live page shows in a box.</summary>
    public static IEnumerable<Finding> OfPauses(Deliveries deliveries) => OfPauses(
        deliveries, (finding, line, effect) => finding with { Commands = [new($"This {effect}", line)] });

    /// <summary>The findings as sentences; null if there is none.</summary>
    public static string? TextOf(Deliveries deliveries) =>
        string.Join(' ', Of(deliveries).Select(one => $"{one.Title}. {one.Text}")) is not "" and var text
            ? text
            : null;

    /// <summary>The shard region that a queue belongs to; empty for a named actor's queue.</summary>
    public static string RegionOf(string queue) => queue.EndsWith('/') ? queue[..^1] : "";

    private static IEnumerable<Finding> OfPauses(
        Deliveries deliveries, Func<Finding, string, string, Finding> withCommand)
    {
        var (pauses, queues) = deliveries;
        if (pauses.IsAll)
            yield return withCommand(
                new("paused", "All messages, reminders and projections are paused", CauseOf(pauses) + Waits),
                MessageAdvice.Command("messages resume"), "ends the pause");

        foreach (var name in pauses.Classes.Select(name => RegionOf(name, queues)).Distinct())
        {
            var finding = new Finding(
                $"paused/{name}", $"The messages and reminders for {Describe(name)} are paused", Waits);
            yield return name is "" ? withCommand(finding, MessageAdvice.List(""), "names the pauses")
                : withCommand(finding, MessageAdvice.Command("messages resume", name), "ends the pause");
        }
    }

    private static string CauseOf(Pauses pauses) => pauses.Cause switch
    {
        PauseCause.Copy => "The journal was restored under another cluster id, so its handlers could repeat "
            + "the payments and emails of the original. ",
        PauseCause.Restore => "The restore of the journal has asked for that. ",
        _ => "",
    };

    private static string RegionOf(string name, List<QueueCounts> queues) =>
        queues.Exists(one => one.Queue == $"{name}/") ? name : "";

    private static string Describe(string region) =>
        region is "" ? "some named actors" : $"'{MessageText.Line(region)}'";

    private static Finding OfParked(string region, long count) => new(
        $"parked/{region}",
        count == 1
            ? $"1 message for {Describe(region)} is parked"
            : $"{count} messages for {Describe(region)} are parked",
        "A parked message gets no attempt until you retry it, and its sender's later messages wait. "
        + $"`{MessageAdvice.List(region, "parked")}` lists each with its error.");
}
