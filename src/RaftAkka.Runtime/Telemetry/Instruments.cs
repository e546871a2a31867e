using System.Diagnostics.Metrics;
using RaftAkka.Platform;

namespace RaftAkka.Telemetry;

/// <summary>
/// The instruments of all servers and clients in this process. Names and units follow OpenTelemetry's conventions.
/// </summary>
internal static class Instruments
{
    // In seconds: from a sync of a fast disk to the timeout of a call.
    private static readonly InstrumentAdvice<double> Durations = new()
    {
        HistogramBucketBoundaries =
            [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
    };

    private static readonly Meter Meter = new(RaftTelemetry.MeterName, ProgramVersion.Current);

    public static readonly Counter<long> Elections = Meter.CreateCounter<long>(
        "raft.elections", "{election}", "Elections that the server has started.");

    public static readonly Counter<long> LeaderChanges = Meter.CreateCounter<long>(
        "raft.leader.changes", "{change}", "New leaders that the server has learned of.");

    public static readonly Histogram<double> CommitDuration = Duration(
        "raft.commit.duration", "Time from the append of entries on the leader until a majority has stored them.");

    public static readonly Histogram<double> SyncDuration = Duration(
        "raft.log.sync.duration", "Time to write and sync the queued entries to the server's disk.");

    public static readonly Histogram<double> RequestDuration = Duration(
        "raft.request.duration", "Time in which the server answered a client's batch of commands or queries.");

    public static readonly Histogram<double> CallDuration = Duration(
        "raft.client.call.duration", "Time of a client's call, including all retries.");

    public static readonly Counter<long> Snapshots = Meter.CreateCounter<long>(
        "raft.snapshots", "{snapshot}", "Snapshots that the server has written, failed to write, sent or installed.");

    public static readonly Counter<long> ScrubPasses = Meter.CreateCounter<long>(
        "raft.scrub.passes", "{pass}", "Complete passes of the scrub over the server's files.");

    public static readonly Counter<long> ScrubFindings = Meter.CreateCounter<long>(
        "raft.scrub.findings", "{file}", "Files that the scrub has found damaged, missing or unreadable.");

    public static readonly Counter<long> StateRepairs = Meter.CreateCounter<long>(
        "raft.healing.state_repairs", "{repair}", "Lost or outvoted states that the server has replaced.");

    static Instruments()
    {
        Meter.CreateObservableGauge(
            "raft.clients", ObservedClients.Measure, "{client}", "Clients that are connected to the server.");
        Meter.CreateObservableGauge(
            "raft.certificate.expiry", ObservedCertificates.Measure, "s",
            "With TLS, the Unix time at which the first of the server's certificates and CAs expires.");
        Meter.CreateObservableGauge("raft.term", MeasureTerms, "{term}", "The server's current term.");
        Observe("raft.leader.known", "{leader}", "Leaders that the server knows: 1 or 0.", sample => sample.KnowsLeader ? 1 : 0);
        Observe("raft.log.last_index", "{entry}", "The index of the last entry in the server's log.", sample => sample.LastIndex);
        Observe("raft.log.commit_index", "{entry}", "The server's commit index.", sample => sample.CommitIndex);
        Observe(
            "raft.log.applied_index", "{entry}", "The last entry that the state machine has applied.", sample => sample.AppliedIndex);
        Observe("raft.sessions", "{session}", "Client sessions in the replicated state.", sample => sample.Sessions);
        Observe("raft.snapshot.size", "By", "The size of the server's newest snapshot.", sample => sample.SnapshotBytes);
        Observe(
            "raft.state.diverged", "{state}", "1 if the server's state differs from another server's, else 0.",
            sample => sample.HasDiverged ? 1 : 0);
        Observe(
            "raft.state.compared_index", "{entry}", "The index at which the server's state was last compared.",
            sample => sample.ComparedIndex);
        Observe("raft.store.keys", "{key}", "Keys in the key-value store.", sample => sample.Usage?.Keys);
        Observe("raft.store.size", "By", "The store's size, as its limit counts it.", sample => sample.StateQuota?.Used);
        Observe("raft.store.limit", "By", "The size at which the store refuses new data.", sample => sample.StateQuota?.Limit);
        Observe("raft.store.history.size", "By", "The size of the store's history.", sample => sample.Usage?.HistoryBytes);
        Observe(
            "raft.journal.last_offset", "{offset}", "The journal's last offset.", sample => sample.LastOffset);
        Observe(
            "raft.disk.free", "By", "The free space of the file system with the server's data.",
            sample => sample.DataDirectory is { } directory ? DiskSpace.FreeBytesIn(directory) : null);
        ObserveBacklog();
        Observe(
            "raft.backup.age", "s", "The age of the last restorable moment that the server knows of.",
            sample => sample.BackupAge);
        Observe(
            "raft.backup.full.age", "s", "The age of the last verified full backup that the server knows of.",
            sample => sample.FullBackupAge);
        Observe(
            "raft.failures.tolerated", "{failure}",
            "How many servers may stop. Only the leader reports it, and ignores broken links between "
            + "followers.",
            sample => sample.FailuresTolerated);
        Observe(
            "raft.healing.rejoins", "{repair}", "How often in its life the server has lost its log and rejoined.",
            sample => sample.Rejoins);
        ObserveMany(
            "raft.healing.step", "{step}", "1 for the current step of the server's joining or repair, 0 for the others.",
            sample => sample.Healing);
        ObserveMany("raft.role", "{role}", "1 for the server's current role, 0 for the others.", sample => sample.Roles);
        ObserveMany("raft.disk.state", "{state}", "1 for the current state of the server's disk, 0 for the others.", sample => sample.Disk);
        ObserveMany(
            "raft.peer.lag", "{entry}", "Entries of the leader's log that the peer has not stored yet.", sample => sample.PeerLags);
        ObserveMany(
            "raft.peer.clock.offset", "s", "With backups, how far the peer's clock is ahead of the leader's.",
            sample => sample.PeerClocks);
        ObserveMany("raft.queue.size", "By", "Bytes of entries that wait for the disk or for the commit.", sample => sample.Queues);
        ObserveMany(
            "raft.queue.limit", "By", "The size from which on the server refuses commands as busy.", sample => sample.QueueLimits);
    }

    private static void ObserveBacklog()
    {
        Observe(
            "raft.storage.backlog", "%",
            "Flushes and compaction that the state on disk waits for. From 100 on, writes may be slowed.",
            sample => sample.BacklogPercent);
        Observe(
            "raft.writes.slowed", "{state}", "1 if the server leads and slows writes for a backlog, else 0.",
            sample => sample.SlowsWrites ? 1 : 0);
    }

    // Each collection also starts the counters, because a collector may start later than the server.
    private static IEnumerable<Measurement<long>> MeasureTerms()
    {
        foreach (var (tags, sample) in ObservedServers.Sample())
        {
            ServerMetrics.StartCounters(tags);
            yield return new(sample.Term, tags);
        }
    }

    private static Histogram<double> Duration(string name, string description) =>
        Meter.CreateHistogram(name, "s", description, tags: null, Durations);

    private static void Observe(string name, string unit, string description, Func<ServerSample, long?> value) =>
        Meter.CreateObservableGauge(
            name,
            () => ObservedServers.Sample().Select(server => (Value: value(server.Sample), server.Tags))
                .Where(server => server.Value is not null)
                .Select(server => new Measurement<long>(server.Value!.Value, server.Tags)),
            unit, description);

    private static void ObserveMany(
        string name, string unit, string description, Func<ServerSample, TaggedValues> values) =>
        Meter.CreateObservableGauge(name, () => Measure(values), unit, description);

    private static IEnumerable<Measurement<long>> Measure(Func<ServerSample, TaggedValues> values)
    {
        foreach (var (tags, sample) in ObservedServers.Sample())
        {
            var tagged = values(sample);
            foreach (var (name, value) in tagged.Values) yield return new(value, [.. tags, new(tagged.Tag, name)]);
        }
    }
}
