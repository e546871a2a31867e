using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Tests.Formation;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class ReleaseCheckTests
{
    private static readonly UniqueAddress Newer = new(new Address("akka.tcp", "shop", "newer", 1), 1);
    private static readonly UniqueAddress Older = new(new Address("akka.tcp", "shop", "older", 1), 2);

    private readonly HeaderGate _gate = new(new RecordedLog());
    private readonly ScriptedPeers _peers = new();
    private readonly ReleaseCheck _check;

    public ReleaseCheckTests() => _check = new(_peers, _gate);

    [Theory]
    [InlineData(0)]
    [InlineData(ReleaseCheck.RepeatTicks + 1)]
    public async Task An_older_instance_that_joins_during_an_outage_closes_the_gate_before_its_end(
        int ticksBeforeJoin)
    {
        await _check.OnTickAsync([Newer]);
        var outage = new TaskCompletionSource<bool>();
        _peers.HasHeaders = outage.Task;
        for (var tick = 0; tick < ticksBeforeJoin; tick++) await _check.OnTickAsync([Newer]);
        Assert.Null(_gate.Obstacle);

        await _check.OnTickAsync([Newer, Older]);
        await _check.OnTickAsync([Newer, Older]);

        Assert.Equal(ProblemSeverity.NotReady, _gate.Problem?.Severity);
        outage.SetException(new TimeoutException());
        await _check.OnTickAsync([Newer, Older]);
        Assert.Equal(ProblemSeverity.NotReady, _gate.Problem?.Severity);
    }

    [Fact]
    public async Task An_older_instance_that_joins_after_the_first_use_elsewhere_leaves_the_gate_open()
    {
        await _check.OnTickAsync([Newer]);
        var answer = new TaskCompletionSource<bool>();
        _peers.HasHeaders = answer.Task;

        await _check.OnTickAsync([Newer, Older]);
        Assert.Null(_gate.Problem);
        answer.SetResult(true);
        await _check.OnTickAsync([Newer, Older]);

        Assert.Equal(ProblemSeverity.Degraded, _gate.Problem?.Severity);
    }

    [Fact]
    public async Task A_failed_check_is_repeated_after_a_pause()
    {
        _peers.HasHeaders = Task.FromException<bool>(new TimeoutException());
        await _check.OnTickAsync([Newer]);
        _peers.HasHeaders = Task.FromResult(false);

        for (var tick = 1; tick < ReleaseCheck.RetryTicks; tick++) await _check.OnTickAsync([Newer]);
        Assert.Contains("Its last check has failed", _gate.Obstacle, StringComparison.Ordinal);
        await _check.OnTickAsync([Newer]);

        Assert.Null(_gate.Obstacle);
    }

    private sealed class ScriptedPeers : IPeerReleases
    {
        public Task<bool> HasHeaders { get; set; } = Task.FromResult(false);

        public Task<IReadOnlyList<PeerRelease>> AskInstancesAsync(IReadOnlyList<UniqueAddress> members) =>
            Task.FromResult<IReadOnlyList<PeerRelease>>(
                [.. members.Select(member => new PeerRelease($"{member.Address}", member == Newer))]);

        public Task<bool> HasHeadersAsync() => HasHeaders;

        public Task<IReadOnlyList<PeerRelease>> AskServersAsync() =>
            Task.FromResult<IReadOnlyList<PeerRelease>>([new("n1", ReadsHeaders: true)]);
    }
}
