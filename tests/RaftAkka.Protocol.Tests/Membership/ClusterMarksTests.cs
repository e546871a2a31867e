using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

public sealed class ClusterMarksTests
{
    private static readonly ClusterMarks Marks =
        new(new FoundingId(7), new RecoveryMark(new Term(12)), new TokenOffset(500));

    [Fact]
    public void The_first_mark_of_each_kind_is_found_among_the_removed_servers() =>
        Assert.Equal(Marks, ClusterMarks.FromRemoved([Id("a"), .. Marks.ToRemoved(), Id("tokens.offset.9")]));

    [Fact]
    public void A_cluster_without_marks_stores_none() => Assert.Empty(default(ClusterMarks).ToRemoved());

    [Fact]
    public void A_mark_of_any_kind_differs_from_the_id_of_a_server()
    {
        Assert.Equal(ClusterMarks.Count, Marks.ToRemoved().Count(ClusterMarks.IsMark));
        Assert.False(ClusterMarks.IsMark(Id("a")));
    }
}
