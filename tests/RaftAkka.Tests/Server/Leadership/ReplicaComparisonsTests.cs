using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class ReplicaComparisonsTests : ServerStory
{
    [Fact]
    public void A_comparison_reaches_neither_the_log_nor_a_follower_of_an_older_release()
    {
        Leads(term: 5);
        ForgetAllThatWasSaid();

        Every(Milliseconds(50), times: 20, () =>
        {
            Ann.Says(new AppendAccepted(Ann.Header(5), At(1), default) { Replica = ReplicaState.Restored });
            Bea.Says(new AppendAccepted(Bea.Header(5), At(1), default) { Release = ReleaseLevel.V011 });
        });

        Assert.Contains(Ann.HearsAll(), message => message is AskDigest { Index.Value: 1 });
        Assert.All(Bea.HearsAll(), message => Assert.IsType<AppendEntries>(message));
        Disk.HearsNothing();
    }
}
