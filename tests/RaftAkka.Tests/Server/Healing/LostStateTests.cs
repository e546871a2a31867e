using RaftAkka.Log;
using RaftAkka.Server.Healing;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>Whether a server whose log begins after entry 5 starts without its snapshot.</summary>
public sealed class LostStateTests
{
    private static readonly RaftNodeSettings OfThree = new ServerFixture().Server.Settings;
    private static readonly RaftNodeSettings Alone = OfThree with { Members = [OfThree.Members[^1]] };
    private static readonly SnapshotsOpened None = new(Newest: null);
    private static readonly LogOpened Log = Disk.Opened(5, vote: null, LogSlice.Empty, cached: 0, Id(5, 5));

    [Theory, InlineData(4, true), InlineData(5, false), InlineData(6, false)]
    public void The_state_is_lost_only_if_the_newest_snapshot_ends_before_the_log(int newest, bool isLost) =>
        Assert.Equal(isLost, LostState.Find(OfThree, Log, new(Snapshot(newest, 5))) is not null);

    [Fact]
    public void A_snapshot_that_could_not_be_read_is_not_lost() =>
        Assert.Null(LostState.Find(OfThree, Log, None with { HasReadErrors = true }));

    [Fact]
    public void A_new_log_and_a_server_without_healing_fetch_no_state()
    {
        Assert.Null(LostState.Find(OfThree, Log with { IsNew = true }, None));
        Assert.Null(LostState.Find(OfThree with { Heals = false }, Log, None));
    }

    [Fact]
    public void Without_members_in_the_log_the_settings_must_suggest_another_server()
    {
        Assert.False(LostState.MayFetch(Alone, Log));
        Assert.True(LostState.MayFetch(Alone with { Joins = true }, Log));
        Assert.True(LostState.MayFetch(Alone with { Servers = ["ann:4053"] }, Log));
    }

    [Theory, InlineData("sam", false), InlineData("ann+ sam", false), InlineData("ann sam", true)]
    public void The_members_in_the_log_or_beside_it_must_have_another_voter(string members, bool mayFetch)
    {
        var bytes = ConfigurationCodec.Encode(Members(members));
        var settings = mayFetch ? Alone : OfThree;

        Assert.Equal(mayFetch, LostState.MayFetch(settings, Log with { Configurations = [(At(6), bytes)] }));
        Assert.Equal(mayFetch, LostState.MayFetch(settings, Log with { Members = new(At(5), bytes) }));
    }

    [Theory, InlineData(4, false), InlineData(5, true)]
    public void Members_from_an_older_snapshot_may_be_outdated_and_are_not_used(int snapshot, bool areUsed)
    {
        var kept = new KeptMembers(At(snapshot), ConfigurationCodec.Encode(Members("ann sam")));

        var lost = LostState.Find(OfThree, Log with { Members = kept }, None)!;

        Assert.True(ConfigurationCodec.TryDecode(lost.Head.Configuration.Span, out var members));
        Assert.Equal(areUsed, !members.IsEmpty);
    }
}
