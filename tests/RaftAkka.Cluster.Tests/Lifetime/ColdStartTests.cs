using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Instance 1 starts a persistent actor before instance 0, whose servers it needs.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ColdStartTests : IDisposable
{
    private const string EventTimeout = "recovery-event-timeout";

    // An instance must outlive the other one.
    private const string Settings = """
        akka.loglevel = INFO
        akka.cluster.downing-provider-class = ""
        """;

    private readonly TempFolder _folder = new();
    private readonly string[] _addresses = [.. FreePorts.Find(2).Select(port => $"127.0.0.1:{port}")];

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task Akkas_default_timeout_returns_with_the_journals_first_answer()
    {
        await using var early = await StartAsync(1, servers: 1);
        var recovery = RecoverAsync(early);
        await AwaitLogAsync(early, "wait to recover until", times: 1);

        // Akka merges a plugin's section like this, and only once.
        var all = early.System.Settings.Config.GetConfig("akka.persistence");
        var section = all.GetConfig("journal.raft").WithFallback(all.GetConfig("journal-plugin-fallback"));
        Assert.Equal(TimeSpan.FromDays(20), section.GetTimeSpan(EventTimeout));

        await using var late = await StartAsync(0, servers: 1);

        await recovery.WaitAsync(Patience.Limit);
        Assert.Equal(TimeSpan.FromSeconds(30), section.GetTimeSpan(EventTimeout));
    }

    [Theory]
    [InlineData("snapshot-store.raft")]
    [InlineData("no-snapshot-store")]
    public async Task A_recovery_waits_and_the_host_still_stops(string store)
    {
        await using var early = await StartAsync(1);

        var recovery = RecoverAsync(early, $"akka.persistence.{store}");

        await AwaitLogAsync(early, "wait to recover until", times: 1);
        Assert.False(recovery.IsCompleted);
    }

    [Theory, InlineData("60 s"), InlineData("20 minutes")]
    public async Task A_recovery_also_waits_with_a_call_timeout_above_the_clients(string timeout)
    {
        await using var early = await StartAsync(1, $"""
            akka.persistence.journal.raft.circuit-breaker.call-timeout = {timeout}
            akka.persistence.snapshot-store.raft.circuit-breaker.call-timeout = {timeout}
            """);

        var recovery = RecoverAsync(early);

        await AwaitLogAsync(early, "wait to recover until", times: 1);
        Assert.False(recovery.IsCompleted);
    }

    [Fact]
    public async Task A_call_timeout_below_the_clients_ends_a_recovery()
    {
        await using var early =
            await StartAsync(1, "akka.persistence.snapshot-store.raft.circuit-breaker.call-timeout = 50 ms");

        var recovery = RecoverAsync(early);

        await Within.Eventually("the recovery fails", () => recovery.IsFaulted);
        Assert.True(recovery.Exception!.InnerException is TimeoutException or OperationCanceledException,
            $"{recovery.Exception}");
    }

    [Fact]
    public async Task The_applications_own_timeout_for_calls_ends_a_recovery()
    {
        await using var early =
            await StartAsync(1, "akka.raft-cluster.client { timeout = 100 ms, server-timeout = 50 ms }");

        await Assert.ThrowsAsync<QueryFailedException>(() => RecoverAsync(early).WaitAsync(Patience.Limit));
    }

    [Theory]
    [InlineData("journal.raft")]
    [InlineData("journal-plugin-fallback")]
    public async Task The_applications_own_timeout_ends_the_wait(string section)
    {
        await using var early = await StartAsync(1, $"akka.persistence.{section}.{EventTimeout} = 50 ms");

        await Assert.ThrowsAsync<RecoveryTimedOutException>(
            () => RecoverAsync(early).WaitAsync(Patience.Limit));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_recovery_outlasts_all_default_timeouts_at_the_start_but_not_in_a_later_outage()
    {
        await using var early = await StartAsync(1);
        var recovery = RecoverAsync(early);

        // The client's timeout has passed twice then, and Akka's once.
        await AwaitLogAsync(early, "still wait to recover", times: 1);
        await AwaitLogAsync(early, "still wait to recover", times: 2);
        await using (await StartAsync(0)) await recovery.WaitAsync(Patience.Limit);

        await Assert.ThrowsAsync<QueryFailedException>(() => RecoverAsync(early).WaitAsync(Patience.Limit));
    }

    private static Task AwaitLogAsync(HostedNode node, string text, int times) => Within.Eventually(
        $"the log has '{text}' {times} times",
        () => node.Log.Count(line => line.Contains(text, StringComparison.Ordinal)) >= times);

    private static Task RecoverAsync(HostedNode node, string snapshotStore = "")
    {
        var recovery = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        node.System.ActorOf(Props.Create(() => new Outbox(recovery, snapshotStore)));
        return recovery.Task;
    }

    private Task<HostedNode> StartAsync(int instance, string settings = "", int servers = 2) =>
        HostedNode.StartAsync(
            akka => akka
                .AddHocon($"{Patience.Akka}{Settings}\n{settings}", HoconAddMode.Prepend)
                .WithRaftCluster(
                    _folder[$"{instance}"], string.Join(',', _addresses[..servers]), _addresses[instance]),
            hasDefaultLimits: true);

    private sealed class Outbox : ReceivePersistentActor
    {
        private readonly TaskCompletionSource _recovery;

        public Outbox(TaskCompletionSource recovery, string snapshotStore)
        {
            _recovery = recovery;
            SnapshotPluginId = snapshotStore;
        }

        public override string PersistenceId => "outbox";

        protected override void OnReplaySuccess() => _recovery.SetResult();

        protected override void OnRecoveryFailure(Exception reason, object? message = null) =>
            _recovery.SetException(reason);
    }
}
