using RaftAkka.Log;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>
/// Sam has just restarted, and knows neither a leader nor the commit index. Ann and Bea were removed, but are
/// still in his settings. A leader of a later term writes from Ann's address.
/// </summary>
public sealed class RestartAfterRemovalTests : ServerStory
{
    [Theory]
    [InlineData("ann")]
    [InlineData("ann.gen2")]
    public void The_old_majority_does_not_replace_the_log_of_a_regrown_cluster(string leader)
    {
        RestartsWith("sam", "cid sam tim");

        Ann.Says(Overwrite(leader));

        Assert.Equal((ServerRole.Follower, 6), Role());
        Assert.Equal(At(3), Indexes().Last);
    }

    [Fact]
    public void The_old_majority_does_not_replace_the_log_of_a_survivor_that_is_not_elected_yet()
    {
        RestartsWith("sam");

        Ann.Says(Overwrite("ann"));

        Assert.Null(Status().View.Leader);
        Assert.Equal(7, Role().Term);
    }

    [Fact]
    public void A_removed_server_cannot_vouch_for_the_old_leader()
    {
        RestartsWith("sam", "cid sam tim");
        Ann.Says(Overwrite("ann.gen2"));

        Bea.Says(new ConfigurationReply(Bea.Header(9), At(9), With("ann.gen2 bea sam", removed: [])));
        Ann.Says(Overwrite("ann.gen2"));

        Assert.Equal((ServerRole.Follower, 6), Role());
    }

    [Fact]
    public void The_successor_of_a_removed_server_is_followed_after_a_member_names_it()
    {
        RestartsWith("sam", "cid sam tim");
        Ann.Says(Heartbeat("ann.gen2"));
        Cid.Hears<AskConfiguration>();

        Cid.Says(new ConfigurationReply(Cid.Header(9), At(9), With("ann.gen2 cid sam", removed: [])));
        Ann.Says(Heartbeat("ann.gen2"));

        Assert.Equal(new ServerId("ann.gen2"), Status().View.Leader);
    }

    [Theory]
    [InlineData("ann.gen2")]
    [InlineData("ann.gen3")]   // It was repaired again while Sam was down.
    public void A_repaired_member_is_followed_at_once(string leader)
    {
        RestartsWith("cid sam", "ann.gen2 cid sam");

        Ann.Says(Heartbeat(leader));

        Assert.Equal(new ServerId(leader), Status().View.Leader);
    }

    private AppendEntries Heartbeat(string leader) => new(
        Ann.Header(9) with { Sender = new ServerId(leader) }, Id(1, 5), LogSlice.Empty, At(1),
        ReadRound.None);

    private AppendEntries Overwrite(string leader) => Heartbeat(leader) with { Entries = Entries(2, 9) };

    private static Configuration With(string members, ServerId[] removed) => Configuration.Of(
        members.Split(' ').Select(id => new Member(new ServerId(id), $"{id.Split('.')[0]}:4053")), removed);

    // The configurations are the entries from 2 on, in term 6.
    private void RestartsWith(params string[] configurations)
    {
        LogEntry[] entries =
        [
            .. configurations.Select((members, at) => LogEntry.Create(
                Id(at + 2, 6), EntryKind.Configuration,
                ConfigurationCodec.Encode(With(members, [Ann.Id, Bea.Id])))),
        ];
        Starts();
        Disk.Hears<OpenLog>();
        var log = LogSlice.Of([LogEntry.Create(Id(1, 5), EntryKind.NoOp, []), .. entries]);
        Disk.Says(Disk.Opened(6, vote: null, log, int.MaxValue) with
        {
            Configurations = [.. entries.Select(entry => (entry.Index, entry.Payload))],
        });
        OpensSnapshots(newest: null);
    }
}
