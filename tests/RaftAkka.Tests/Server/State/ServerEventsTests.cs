using Akka.Actor;
using RaftAkka.Server.State;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.State;

/// <summary>What an operator reads at the default level.</summary>
public sealed class ServerEventsTests
{
    private static readonly ServerId N1 = new("n1");
    private static readonly ServerId N2 = new("n2");

    private readonly OperatorLog _log = new();
    private readonly ServerEvents _events;
    private TimeSpan _now;

    public ServerEventsTests() => _events = new ServerEvents(
        _log, N1, () => (ServerRole.Follower, new Term(3)), () => _now);

    [Fact]
    public void A_leader_is_named_when_it_is_elected_and_when_it_is_lost()
    {
        _events.LeaderChanged(N2);
        _events.LeaderChanged(null);
        _events.LeaderChanged(null);   // The next role has no leader either.
        _events.LeaderChanged(N1);

        Assert.Equal(
            [
                "raft n1 (Follower, term 3): the leader is n2",
                "raft n1 (Follower, term 3): lost the leader, n2",
                "raft n1 (Follower, term 3): elected leader",
            ],
            _log.Written);
    }

    [Fact]
    public void A_server_that_starts_has_lost_no_leader()
    {
        _events.LeaderChanged(null);

        Assert.Empty(_log.Written);
    }

    [Fact]
    public void Throttled_clients_are_one_line_in_ten_minutes()
    {
        _now = TimeSpan.FromMinutes(1);
        _events.RefusesAsBusy("the disk is slow.");
        _now = TimeSpan.FromMinutes(10.9);
        _events.RefusesAsBusy("the disk is slow.");
        Assert.Contains("refusing clients' requests as busy: the disk is slow. The", Assert.Single(_log.Written), StringComparison.Ordinal);

        _now = TimeSpan.FromMinutes(11);
        _events.RefusesAsBusy("the disk is slow.");
        Assert.Equal(2, _log.Written.Count);
    }

    [Fact]
    public void Warnings_that_other_servers_cause_are_limited_for_an_hour()
    {
        Repeat.Times(100, n => Ignores($"n{n}"));
        Assert.Equal(61, _log.Written.Count);
        Assert.Contains("further warnings about messages from other servers are suppressed", _log.Written[^1], StringComparison.Ordinal);

        _now = TimeSpan.FromHours(1);
        Ignores("n0");
        Ignores("n0");
        Assert.Equal(62, _log.Written.Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_refusal_tells_a_rolled_back_disk_from_an_exchanged_one(bool isRolledBack)
    {
        var header = new MessageHeader(new ClusterId("orders"), new GroupName("raft"), N2, new Term(3)) { Disk = new DiskId(21) };

        _events.RefusesDisk(header, known: isRolledBack ? DiskId.RolledBack : new DiskId(22));

        Assert.Equal(isRolledBack, Assert.Single(_log.Written).Contains("has lost acknowledged entries", StringComparison.Ordinal));
    }

    [Fact]
    public void A_snapshot_that_cannot_be_sent_is_one_warning()
    {
        Repeat.Times(2, _ => _events.CannotSendSnapshot(new SnapshotNotSent(Logs.Snapshot(9, 3), N2, "there is no such file.")));

        Assert.Contains("to n2: there is no such file.", Assert.Single(_log.Written), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_from_another_backup_is_one_line_with_both_checksums()
    {
        Repeat.Times(2, _ => _events.RefusesBackup(N2, restoredFrom: 0xab, own: 0xcd));

        Assert.Matches("n2 was restored from another .* 000000ab and 000000cd", Assert.Single(_log.Written));
    }

    [Fact]
    public void A_problem_that_lasts_is_logged_once()
    {
        Repeat.Times(2, _ =>
        {
            _events.AwaitsCluster("It waits for a leader.");
            _events.SeesSecondCluster("There are two clusters.");
            _events.KindsDiffer("The kinds differ.");
        });

        Assert.Equal(
            [
                "raft n1 (Follower, term 3): It waits for a leader.",
                "raft n1 (Follower, term 3): There are two clusters.",
                "raft n1 (Follower, term 3): The kinds differ.",
            ],
            _log.Written);
    }

    [Fact]
    public void A_step_of_the_first_start_is_logged_again_when_it_becomes_a_warning()
    {
        Repeat.Times(2, _ => _events.AwaitsFirstStart("It has found no cluster."));
        Assert.Single(_log.Written);

        _events.AwaitsCluster("It has found no cluster.");
        Assert.Equal(2, _log.Written.Count);
    }

    // The address is the sender's own statement.
    [Fact]
    public void A_logged_address_has_printable_characters_and_a_limited_length()
    {
        Ignores("n2", host: "h2\r\nforged line");
        Ignores("n3", host: new string('h', 10_000));

        Assert.Contains(" at akka.tcp://app@h2forgedline:1: neither", _log.Written[0], StringComparison.Ordinal);
        Assert.Contains("hhh...: neither", _log.Written[1], StringComparison.Ordinal);
        Assert.InRange(_log.Written[1].Length, 300, 1000);
    }

    private void Ignores(string sender, string host = "h2") => _events.IgnoresUnknown(
        new MessageHeader(new ClusterId("orders"), new GroupName("raft"), new ServerId(sender), new Term(3)),
        new Address("akka.tcp", "app", host, 1));
}
