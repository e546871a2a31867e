using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

public sealed class CompactedContradictionTests : ServerStory
{
    [Fact]
    public void A_leader_also_contradicts_entries_that_are_only_in_a_snapshot()
    {
        FollowsFrom(StoredSnapshot.StandIn(Id(9, 4)), term: 4, Id(9, 4), log: []);

        Bea.Appends(term: 5, previous: Id(1, 4), Entries(2, [5]));

        Assert.True(Status().IsContradicted);
    }
}
