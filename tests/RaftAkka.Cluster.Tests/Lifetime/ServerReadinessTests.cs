using RaftAkka.Hosting.Health;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Lifetime;

public sealed class ServerReadinessTests
{
    private const string NoLeader = "it knows no leader";

    private readonly ManualClock _clock = new();
    private readonly ServerReadiness _readiness;
    private string? _problem;

    public ServerReadinessTests() => _readiness = new((_, _) => Task.FromResult(_problem), _clock);

    [Fact]
    public async Task A_new_server_is_not_ready_before_it_has_caught_up() =>
        Assert.Equal(NoLeader, await ProbeAsync(NoLeader, afterSeconds: 0));

    [Fact]
    public async Task A_server_stays_ready_through_elections_but_not_through_an_outage()
    {
        for (var election = 0; election < 2; election++)
        {
            Assert.Null(await ProbeAsync(null, afterSeconds: 1));
            Assert.Null(await ProbeAsync(NoLeader, afterSeconds: 1));
            Assert.Null(await ProbeAsync(NoLeader, afterSeconds: 3));
        }

        Assert.Equal(NoLeader, await ProbeAsync(NoLeader, afterSeconds: 1));
        Assert.Null(await ProbeAsync(null, afterSeconds: 1));
    }

    [Fact]
    public async Task A_rare_probe_sees_a_problem_at_once()
    {
        Assert.Null(await ProbeAsync(null, afterSeconds: 0));

        Assert.Equal(NoLeader, await ProbeAsync(NoLeader, afterSeconds: 3600));
    }

    private Task<string?> ProbeAsync(string? problem, int afterSeconds)
    {
        _problem = problem;
        _clock.Advance(TimeSpan.FromSeconds(afterSeconds));
        return _readiness.FindProblemAsync(CancellationToken.None);
    }
}
