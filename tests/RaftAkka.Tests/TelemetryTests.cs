using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using RaftAkka.Client;
using RaftAkka.Log;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Telemetry;
using RaftAkka.TestKit.Disks;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests;

/// <summary>The metrics and traces of a whole server and its client in one process.</summary>
[Needs(Need.RealTime)]
public sealed class TelemetryTests : PatientTestKit
{
    // Other tests of this process are observed, too. Only these have this name.
    private const string Cluster = "observed";

    private static readonly ServerId Ann = new("ann");

    private readonly ConcurrentQueue<(string Name, double Value, string Tags)> _measured = new();
    private readonly ConcurrentQueue<Activity> _activities = new();
    private readonly MeterListener _meters = new();

    public TelemetryTests() : base(ReferenceConfig.Default)
    {
        _meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == RaftTelemetry.MeterName) listener.EnableMeasurementEvents(instrument);
        };
        _meters.SetMeasurementEventCallback<long>((instrument, value, tags, _) => Take(instrument, value, tags));
        _meters.SetMeasurementEventCallback<double>((instrument, value, tags, _) => Take(instrument, value, tags));
        _meters.Start();
    }

    protected override void Dispose(bool disposing)
    {
        _meters.Dispose();
        base.Dispose(disposing);
    }

    [Fact]
    public async Task A_write_leaves_its_marks_in_the_metrics()
    {
        await using var client = StartServerWithClient();

        await client.ExecuteAsync(new byte[] { 1 });
        _meters.RecordObservableInstruments();

        var status = Assert.Single((await client.StatusAsync(Patience.Limit)).Servers).Status!;
        Assert.Equal(1, status.Clients);
        Assert.True(status.CommitDuration > TimeSpan.Zero);
        Assert.Contains(_measured, found => found is { Name: "raft.elections", Value: 1, Tags: "timeout" });
        Assert.Contains(_measured, found => found is { Name: "raft.elections", Value: 0, Tags: "transfer" });
        Assert.Contains(_measured, found => found is { Name: "raft.snapshots", Value: 0, Tags: "failed" });
        Assert.Contains(_measured, found => found is { Name: "raft.leader.changes", Value: 1 });
        Assert.Contains(_measured, found => found is { Name: "raft.clients", Value: 1 });
        Assert.Contains(_measured, found => found.Name == "raft.log.sync.duration");
        Assert.Contains(_measured, found => found.Name == "raft.commit.duration");
        Assert.Contains(_measured, found => found is { Name: "raft.request.duration", Tags: "registration done" });
        Assert.Contains(_measured, found => found is { Name: "raft.request.duration", Tags: "commands done" });
        Assert.Contains(_measured, found => found is { Name: "raft.client.call.duration", Tags: "command done" });
        Assert.Contains(_measured, found => found is { Name: "raft.role", Value: 1, Tags: "leader" });
        Assert.Contains(_measured, found => found is { Name: "raft.role", Value: 0, Tags: "pre_candidate" });
        Assert.Contains(_measured, found => found is { Name: "raft.leader.known", Value: 1 });
        Assert.Contains(_measured, found => found is { Name: "raft.log.commit_index", Value: >= 3 });   // No-op, session, command.
        Assert.Contains(_measured, found => found is { Name: "raft.sessions", Value: 1 });
        Assert.Contains(_measured, found => found is { Name: "raft.queue.limit", Value: > 0, Tags: "unsynced" });
        Assert.Contains(_measured, found => found is { Name: "raft.disk.state", Value: 1, Tags: "healthy" });
    }

    [Fact]
    public async Task A_command_is_one_trace_from_the_client_to_the_state_machine()
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _activities.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        await using var client = StartServerWithClient();
        using var caller = new Activity("caller").Start();

        await client.ExecuteAsync(new byte[] { 1 });

        Assert.Same(caller, Activity.Current);
        string[] expected = ["raft.apply", "raft.command", "raft.commit", "raft.request", "raft.sync"];
        await AwaitConditionAsync(() => Task.FromResult(Trace(caller).Count == expected.Length));
        var trace = Trace(caller);
        Assert.Equal(expected, trace.Select(activity => activity.OperationName));
        var (command, request) = (trace[1], trace[3]);
        Assert.Equal(caller.SpanId, command.ParentSpanId);
        Assert.Equal(command.SpanId, request.ParentSpanId);
        Assert.True(request.HasRemoteParent);
        Assert.All([trace[0], trace[2], trace[4]], part => Assert.Equal(request.SpanId, part.ParentSpanId));
    }

    [Fact]
    public async Task Exceptions_in_listeners_do_not_stop_the_server()
    {
        using var meters = new MeterListener
        {
            InstrumentPublished = (instrument, listener) =>
            {
                if (instrument.Meter.Name == RaftTelemetry.MeterName && !instrument.IsObservable)
                    listener.EnableMeasurementEvents(instrument);
            },
        };
        meters.SetMeasurementEventCallback<long>((_, _, tags, _) => Throw(tags));
        meters.SetMeasurementEventCallback<double>((_, _, tags, _) => Throw(tags));
        meters.Start();
        using var traces = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.ActivitySourceName,
            Sample = (ref ActivityCreationOptions<ActivityContext> _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _ => throw new InvalidOperationException("the exporter is broken"),
        };
        ActivitySource.AddActivityListener(traces);
        await using var client = StartServerWithClient();

        Assert.Equal([1], (await client.ExecuteAsync(new byte[] { 1 })).ToArray());

        static void Throw(ReadOnlySpan<KeyValuePair<string, object?>> tags)
        {
            if (tags.ToArray().Any(tag => tag is { Key: "raft.cluster", Value: Cluster }))
                throw new InvalidOperationException("the exporter is broken");
        }
    }

    private List<Activity> Trace(Activity caller) =>
    [
        .. _activities.Where(activity => activity.TraceId == caller.TraceId)
            .OrderBy(activity => activity.OperationName, StringComparer.Ordinal),
    ];

    private void Take(Instrument instrument, double value, ReadOnlySpan<KeyValuePair<string, object?>> tags)
    {
        var all = tags.ToArray();
        if (all.Any(tag => tag is { Key: "raft.cluster", Value: Cluster }))
            _measured.Enqueue((instrument.Name, value, string.Join(' ', all
                .Where(tag => tag.Key is not ("raft.cluster" or "raft.group" or "raft.server")).Select(tag => tag.Value))));
    }

    private RaftClient StartServerWithClient()
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new ClusterId(Cluster), Server = Ann, Members = [new MemberAddress(Ann, "127.0.0.1:1")], DataDirectory = "nowhere",
        };
        Sys.ActorOf(RaftNode.Props(settings, new RaftNodeParts
        {
            Log = DurableLog.Props(() => new MemoryDisk(), new LogSettings { SegmentBytes = 64 * 1024 }),
            Snapshots = () => new SnapshotStore(() => new MemoryDisk()),
            Machine = () => new Echo(),
            Peers = _ => new NoPeers(),
            Sessions = RaftAkka.Sessions.ClientSessions.Props,
            Incarnation = 1,
            Random = new Random(1),
        }), "raft");
        return RaftClient.Start(
            Sys, new RaftClientSettings { Cluster = new ClusterId(Cluster), Seeds = ["127.0.0.1:1"], Timeout = Patience.Limit },
            _ => Sys.ActorSelection("/user/raft/sessions"));
    }

    private sealed class Echo : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => command.Body;

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => query;

        public ISnapshotSource CaptureSnapshot() => throw new NotSupportedException();

        public void Restore(Stream snapshot) => throw new NotSupportedException();
    }
}
