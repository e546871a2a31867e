using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Telemetry;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The first instance has the servers, and the only shard. The second calls it.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class TwoInstancesTests : IDisposable
{
    private const string Name = "seminar";

    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly ConcurrentQueue<string> _measured = new();

    [Fact]
    public async Task A_call_and_its_message_are_one_trace_and_no_metric_has_an_id()
    {
        await using var first = await StartAsync(_folder["data"], shards: 1);
        await first.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"), "k");
        await using var second = await StartAsync(directory: null, shards: 1);
        var courses = second.ClientOf<Course>();
        Assert.Equal(1, await courses.ExecuteAsync("yoga", new Book("ann"), "k"));
        var trace = ActivityTraceId.CreateRandom();
        using var spans = ListenTo(trace);
        using var meters = ListenToMetrics();

        using (new Activity("http").SetParentId(trace, default, ActivityTraceFlags.Recorded).Start())
            await courses.ExecuteAsync("yoga", new Pass(Name, "judo", "bea"));
        await first.Kit.RunRemindersAsync();

        const string Call = "/seminar Pass", Handler = $"{Call}/handle seminar Pass";
        string[] tree =
        [
            Call, $"{Call}/wait", $"{Call}/read/raft.query", Handler, $"{Call}/write/raft.command",
            $"{Handler}/wait", $"{Handler}/read", $"{Handler}/handle seminar Arrival",
            $"{Handler}/write/raft.command",
        ];
        await Within.Eventually("all spans end", () => !tree.Except(_spans.Select(PathOf)).Any());
        Assert.True(_spans.Single(span => PathOf(span) == Handler).HasRemoteParent);
        await Within.Eventually(
            "the message is counted", () => _measured.Contains("messages studio seminar done"));
        meters.RecordObservableInstruments();
        string[] metrics =
        [
            "call.duration studio seminar command done", "count studio seminar", "live studio seminar",
            "loads studio seminar", "messages studio seminar done", "wait.duration studio seminar command",
            "wait.duration studio seminar message",
        ];
        Assert.Equal(metrics, _measured.Distinct().Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task An_instance_with_another_number_of_shards_is_refused_by_name()
    {
        await using var first = await StartAsync(_folder["data"], shards: 1);
        await first.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"));
        await using var second = await StartAsync(directory: null, shards: 100);
        var region = (await second.Services.GetRequiredService<AggregateHost>().Regions)[typeof(Course)];
        await Within.Eventually("it has asked the first", () => region.Peers.Obstacle is not null);

        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => second.ClientOf<Course>().ExecuteAsync("yoga", new Book("bea")));

        var oldest = Akka.Cluster.Cluster.Get(first.System).SelfAddress;
        Assert.Contains($"while the one at {oldest} has 1.", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(2, await first.ClientOf<Course>().ExecuteAsync("yoga", new Book("cy")));
    }

    public void Dispose() => _folder.Dispose();

    private string PathOf(Activity? span) => span is null
        ? ""
        : $"{PathOf(_spans.FirstOrDefault(parent => parent.SpanId == span.ParentSpanId))}/{span.DisplayName}";

    private ActivityListener ListenTo(ActivityTraceId trace)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.ActivitySourceName,
            Sample = (ref span) => span.Parent.TraceId == trace
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private MeterListener ListenToMetrics()
    {
        const string Prefix = "raft.aggregate.";
        var listener = new MeterListener
        {
            InstrumentPublished = (instrument, own) =>
            {
                if (instrument.Name.StartsWith(Prefix, StringComparison.Ordinal))
                    own.EnableMeasurementEvents(instrument);
            },
        };
        listener.SetMeasurementEventCallback<int>(Note);
        listener.SetMeasurementEventCallback<long>(Note);
        listener.SetMeasurementEventCallback<double>(Note);
        listener.Start();
        return listener;

        void Note<T>(
            Instrument metric, T value, ReadOnlySpan<KeyValuePair<string, object?>> tags, object? state)
        {
            var values = tags.ToArray().Select(tag => tag.Value).ToList();
            if (values.Contains(Name))
                _measured.Enqueue($"{metric.Name[Prefix.Length..]} {string.Join(' ', values)}");
        }
    }

    private Task<AggregateApplication> StartAsync(string? directory, int shards) =>
        AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(_server);
                if (directory is not null) (cluster.DataDirectory, cluster.Address) = (directory, _server);
            },
            services => services.AddSingleton<Turnstile>().AddAggregate<Course>(
                Name, options => (options.Shards, options.CallTimeout) = (shards, Patience.Limit)));
}
