using RaftAkka.Server.Archiving;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>
/// An embedded server has compacted entries that its target lacks, as after <c>purge --data</c>, which knows
/// no target.
/// </summary>
public sealed class StopsAfterGaps
{
    private readonly BackupStory _cluster =
        new(settings: node => node with { BackupLossMax = 10 * Story.Second }, servers: 1);

    private SimulatedServer Server => _cluster.World.Servers.Single();

    [Theory, InlineData(1), InlineData(4), InlineData(7), InlineData(9)]
    public void A_stop_soon_after_the_next_start_first_begins_a_new_history(int secondsAfterStart)
    {
        LeaveGap();
        Server.Start();
        _cluster.Story.Puts("ann", "a", times: 3);
        _cluster.RunFor(secondsAfterStart);

        Stop();

        var plan = _cluster.Catalogue.PlansForLatest()[0];
        Assert.Equal(2, plan.Full.History.Number);
        Assert.Equal(_cluster.World.Protocol.CommittedIndex, plan.Pieces[^1].Last.Index);
    }

    private void LeaveGap()
    {
        _cluster.Started().IsBackedUp();
        Stop();
        _cluster.OwnTargets[Server.Name] = new MemoryTarget();
        Server.Start();
        _cluster.Story.Puts("ann", "a", times: 200);
        _cluster.RunFor(seconds: 11);
        Stop();
        _cluster.OwnTargets.Clear();
    }

    private void Stop()
    {
        Server.StopsInOrder();
        _cluster.Story.RunUntil(() => !Server.IsUp, "the server stops", BackupStop.Limit);
    }
}
