using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>Which copies of views belong to a removed server.</summary>
public sealed class RemovedCopyTests
{
    private const string Long = "a-name-that-is-so-long-that-its-generations-have-to-be-cut";

    [Theory]
    [InlineData("n4", "n1", "n4", true)]
    [InlineData("n4.gen2", "n1", "n4.gen3", true)]
    [InlineData("n4", "n4.gen2", "n4", false)]
    [InlineData("n4", "n1", "n44", false)]
    [InlineData("a.n4", "n1", "n4", false)]
    [InlineData(null, "n1", "n4", false)]
    [InlineData(Long, "n1", Long, true)]
    [InlineData(Long, "a-name-that-is-so-long-that-its-generations-have-to-be-.gen2", Long, false)]
    public void Only_a_removed_server_without_a_successor_counts(
        string? beside, string member, string removed, bool isRemoved)
    {
        var id = new CopyId("5f0c9a17e2d3.former").Beside(beside is null ? null : new ServerId(beside));
        ClusterMember only = new(new(member), "127.0.0.1:1", MemberRole.Voter, 0);
        var members = new ClusterMembers(only.Server, new(7), true, [only]) { Removed = [new(removed)] };

        var found = RemovedCopy.Among([new("sums", id.Value, new CopyReport("a folder", default))], members);

        Assert.Equal(isRemoved ? 1 : 0, found.Count);
        Assert.InRange(id.Value.Length, 1, 64);
    }

    [Fact]
    public void A_copy_has_stopped_only_if_it_is_removed_and_has_missed_its_reports()
    {
        var clock = new ManualClock();
        var (gone, member) = (Reported("a.n4", second: 100), Reported("b.n1", second: 100));
        var watch = new RemovedCopyWatch([new(gone, new("n4"))], clock);

        Assert.False(watch.HasStopped(gone, [gone, Reported("b.n1", second: 110)]));
        Assert.True(watch.HasStopped(gone, [gone, Reported("b.n1", second: 130)]));

        clock.Advance(CopyReport.Lifetime + TimeSpan.FromSeconds(1));
        Assert.True(watch.HasStopped(gone, [gone]));
        Assert.False(watch.HasStopped(member, [member]));
        Assert.False(watch.HasStopped(Reported("a.n4", second: 101), [member]));
    }

    private static ListedCopy Reported(string id, int second) =>
        new("sums", id, new CopyReport("a folder", default) { Time = second * TimeSpan.TicksPerSecond });
}
