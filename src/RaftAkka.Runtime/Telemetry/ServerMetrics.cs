using System.Diagnostics;
using System.Diagnostics.Metrics;
using RaftAkka.Protocol;

namespace RaftAkka.Telemetry;

/// <summary>
/// Records the events of one server. Without a listener, each method costs a comparison or two. A caller that needs a
/// clock for the value first checks whether there is a listener.
/// </summary>
/// <remarks>
/// Listeners are the application's code, and run on the server's thread. Their exceptions are discarded: they must not
/// stop the server.
/// </remarks>
internal sealed class ServerMetrics(string cluster, string group, string server)
{
    /// <summary>The attributes that identify the server. A repair does not change them.</summary>
    public KeyValuePair<string, object?>[] Tags { get; } =
    [
        new(TelemetryNames.Cluster, cluster), new(TelemetryNames.Group, group),
        new(TelemetryNames.Server, new ServerId(server).WithoutGeneration().Value),
    ];

    public static bool ObservesCommits => Instruments.CommitDuration.Enabled;

    public static bool ObservesSyncs => Instruments.SyncDuration.Enabled;

    public static bool ObservesRequests => Instruments.RequestDuration.Enabled;

    /// <summary>Adds 0 to each counter of a server. A series that starts at 1 shows no increase.</summary>
    public static void StartCounters(KeyValuePair<string, object?>[] server)
    {
        Count(Instruments.LeaderChanges, new TagList(server), 0);
        Count(Instruments.ScrubPasses, new TagList(server), 0);
        Count(Instruments.ScrubFindings, new TagList(server), 0);
        Count(Instruments.StateRepairs, new TagList(server), 0);
        foreach (var trigger in (string[])["transfer", "timeout"])
            Count(Instruments.Elections, new TagList(server) { { TelemetryNames.Trigger, trigger } }, 0);
        foreach (var what in (string[])["written", "failed", "sent", "installed"])
            Count(Instruments.Snapshots, new TagList(server) { { TelemetryNames.SnapshotEvent, what } }, 0);
    }

    public void ElectionStarted(bool isTransfer) =>
        Count(Instruments.Elections, TelemetryNames.Trigger, isTransfer ? "transfer" : "timeout");

    public void LeaderChanged()
    {
        if (Instruments.LeaderChanges.Enabled) Count(Instruments.LeaderChanges, new TagList(Tags));
    }

    public void Committed(TimeSpan duration) => Record(Instruments.CommitDuration, duration);

    public void Synced(TimeSpan duration) => Record(Instruments.SyncDuration, duration);

    public void Scrubbed() => Count(Instruments.ScrubPasses, new TagList(Tags));

    public void ScrubFound() => Count(Instruments.ScrubFindings, new TagList(Tags));

    public void StateRepaired() => Count(Instruments.StateRepairs, new TagList(Tags));

    public void SnapshotWritten() => CountSnapshot("written");

    public void SnapshotFailed() => CountSnapshot("failed");

    public void SnapshotSent() => CountSnapshot("sent");

    public void SnapshotInstalled() => CountSnapshot("installed");

    /// <param name="type">The type of the request.</param>
    /// <param name="outcome"><c>done</c>, or the reason for the refusal.</param>
    /// <param name="duration">The time from the request's arrival to the answer.</param>
    public void RequestAnswered(string type, string outcome, TimeSpan duration) => Record(
        Instruments.RequestDuration, duration,
        new TagList(Tags) { { TelemetryNames.RequestType, type }, { TelemetryNames.Outcome, outcome } });

    private void CountSnapshot(string happened) => Count(Instruments.Snapshots, TelemetryNames.SnapshotEvent, happened);

    private void Count(Counter<long> counter, string tag, string value)
    {
        if (counter.Enabled) Count(counter, new TagList(Tags) { { tag, value } });
    }

    private static void Count(Counter<long> counter, in TagList tags, long events = 1)
    {
        try
        {
            counter.Add(events, tags);
        }
        catch (Exception)
        {
            // See the class's remarks.
        }
    }

    private void Record(Histogram<double> histogram, TimeSpan duration)
    {
        if (histogram.Enabled) Record(histogram, duration, new TagList(Tags));
    }

    private static void Record(Histogram<double> histogram, TimeSpan duration, in TagList tags)
    {
        try
        {
            histogram.Record(duration.TotalSeconds, tags);
        }
        catch (Exception)
        {
            // See the class's remarks.
        }
    }
}
