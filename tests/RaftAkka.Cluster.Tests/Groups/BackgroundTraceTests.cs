using System.Collections.Concurrent;
using System.Diagnostics;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.JournalTesting;
using RaftAkka.KeyValue;
using RaftAkka.Telemetry;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Groups;

[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class BackgroundTraceTests
{
    private const string Name = "traced";

    [Fact]
    public async Task In_the_life_of_an_instance_only_a_write_begins_a_trace_and_other_calls_continue_one()
    {
        var calls = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == RaftTelemetry.ActivitySourceName,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = span =>
            {
                if (span.Kind == ActivityKind.Client && span.GetTagItem("raft.cluster") is Name)
                    calls.Enqueue(span);
            },
        };
        ActivitySource.AddActivityListener(listener);
        using var folder = new TempFolder();
        var node = await HostedNode.StartAsync(akka => akka.WithRaftCluster(folder.Path), name: Name);

        await using (node)
        {
            await new DiaryApplication(node.System).WriteAsync("account", "opened");
            var (store, started) = (RaftCluster.Get(node.System).StoreClient, new TaskCompletionSource());
            Task poll;
            using (new Activity("start").Start())
                poll = Task.Run(async () =>
                {
                    await started.Task;
                    await new KeyValueClient(store).GetAsync("polled");
                });
            started.SetResult();
            await poll;

            using var request = new Activity("request").Start();
            await new KeyValueClient(store).GetAsync("key");
            await Within.Eventually("both calls have ended", () => calls.Count >= 2);
        }

        Assert.Equal(
            [("raft.command", null), ("raft.query", "request")],
            calls.Select(span => (span.OperationName, span.Parent?.OperationName)).Order());
    }
}
