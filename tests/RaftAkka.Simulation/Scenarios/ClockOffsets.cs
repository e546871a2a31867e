using System.Diagnostics.Metrics;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>A wrong clock shows before its server leads and dates any backup.</summary>
public sealed class ClockOffsets
{
    [Fact]
    public void The_leader_of_an_idle_cluster_has_a_gauge_of_each_followers_clock()
    {
        var cluster = new BackupStory(settings: node => node with { BackupTarget = "/backups" }).Started();
        var (slow, right) = (cluster.Story.Followers[0], cluster.Story.Followers[1]);
        List<(object? Peer, long Seconds)> offsets = [];
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Name == "raft.peer.clock.offset") listener.EnableMeasurementEvents(instrument);
        };
        meters.SetMeasurementEventCallback<long>((_, seconds, tags, _) =>
            offsets.Add((tags.ToArray().Single(tag => tag.Key == "raft.peer").Value, seconds)));
        meters.Start();

        slow.Host!.CalendarOffset = TimeSpan.FromSeconds(-15);
        cluster.RunFor(seconds: 1);
        meters.RecordObservableInstruments();

        Assert.Contains((slow.Name, -15), offsets);
        Assert.Contains((right.Name, 0), offsets);
        cluster.Story.EndsWell();
    }
}
