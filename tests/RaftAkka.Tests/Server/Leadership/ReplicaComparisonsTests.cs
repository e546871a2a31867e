using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class ReplicaComparisonsTests : ServerStory
{
    [Fact]
    public void A_comparison_does_not_reach_the_log()
    {
        Leads(term: 5);
        ForgetAllThatWasSaid();

        Every(Milliseconds(50), times: 20, () =>
        {
            Ann.Says(new AppendAccepted(Ann.Header(5), At(1), default) { Replica = ReplicaState.Restored });
        });

        Assert.Contains(Ann.HearsAll(), message => message is AskDigest { Index.Value: 1 });
        Disk.HearsNothing();
    }

    [Fact]
    public void A_leader_repairs_a_follower_that_has_lost_its_state()
    {
        LeadsInHarmony(term: 5);
        var lost = new AppendAccepted(Ann.Header(5), At(1), default)
        {
            Replica = ReplicaState.Outvoted,
            Need = RepairNeed.Lost,
        };

        LogsOnce("repairing the state of ann", () => ForBeats(2, () => Ann.Says(lost)));
    }
}
