using RaftAkka.Simulation.Releasing;

namespace RaftAkka.Simulation.Tests;

public sealed class ChangedRuleTests
{
    private const int DeploysOfSeed = 3;

    [Fact]
    public void An_acknowledged_result_stands_or_the_servers_refuse_by_name()
    {
        var met = new SortedSet<string>(StringComparer.Ordinal);

        for (var seed = 1; seed <= Sweep.Of(whole: 300, part: 12); seed++)
        {
            var history = new ReleaseHistory((ulong)seed);
            for (var count = 0; count < DeploysOfSeed; count++) history.DeployOnce();
            met.UnionWith(history.Events);
        }

        Assert.Equal(
            [
                "accept", "crash, new rule", "crash, same rule", "restore, new rule", "restore, same rule",
                "return", "rolling, new rule", "rolling, same rule", "stop, new rule", "stop, same rule",
            ],
            met);
    }
}
