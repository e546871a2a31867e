using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>A follower keeps the cluster's limits that a heartbeat has told it.</summary>
public sealed class LearnedLimitsTests
{
    private readonly ServerFixture _sam = new();
    private readonly RoleFixture _follower;
    private readonly AppendEntries _beat;

    public LearnedLimitsTests()
    {
        _follower = new RoleFixture(_sam, Disk.Opened(5, vote: null, LogSlice.Empty, cached: 0));
        var ann = _sam.Server.Header with { Sender = ServerFixture.Ann };
        _beat = new AppendEntries(ann, EntryId.Zero, LogSlice.Empty, LogIndex.Zero, ReadRound.None);
        _follower.Role.Receive(_beat with { MemoryLimit = 900, SharedLevel = 3 });
    }

    [Fact]
    public void The_announcement_of_a_commit_changes_none()
    {
        _follower.Role.Receive(_beat with { IsAnnouncement = true });

        Assert.Equal(900, _sam.Server.Capacity.Smallest);
        Assert.Equal(3, _sam.Server.View.SharedLevel);
    }
}
