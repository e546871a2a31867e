using System.Text.Json;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Tests;

public sealed class StatusVerbTests
{
    private static readonly ServerReport Leader =
        new("n1", "127.0.0.1:4051", new ServerState("leader", 3, "n1", 9, 9, 9) { Disk = "healthy", Version = "0.1.0" });

    private static readonly ServerReport Follower =
        new("n2", "127.0.0.1:4052", new ServerState("follower", 3, "n1", 7, 6, 6));   // Of an older release.

    private static readonly ServerReport Gone = new("n10", "127.0.0.1:4053", null, "It did not answer within 2 s.");

    private readonly Calling _call = new();

    [Fact]
    public void A_repair_shows_its_step_its_progress_and_the_failures_that_remain()
    {
        var healing = Follower with { State = Follower.State! with { Healing = "catching-up" }, SnapshotPercent = 40 };
        var spare = Follower with { Id = "n4", State = Follower.State! with { IsSpare = true } };
        var report = new ClusterReport("n1", 3, true, [Leader, healing, spare]) { FailuresTolerated = 0 };

        Assert.EndsWith(
            "\nfailures tolerated: 0, spare n4\nn2: healing: catching-up, 40 % of the snapshot\n",
            Status(report).Out, StringComparison.Ordinal);
        var json = StatusJson.Of(report);
        Assert.Equal(
            (0, "catching-up", 40),
            ((int)json["failuresTolerated"]!, (string?)json["servers"]![1]!["healing"],
                (int)json["servers"]![1]!["snapshotPercent"]!));
    }

    [Theory]
    [InlineData(true, "", "feature level 7: adopted")]
    [InlineData(false, "", "feature level 7: not adopted, until an instance of an application asks for it")]
    [InlineData(false, "n2 holds it back", "feature level 7: not adopted, because n2 holds it back.")]
    public void The_feature_level_is_shown_with_its_obstacle(bool isAdopted, string obstacle, string line)
    {
        var leader = Leader with { State = Leader.State! with { Level = new(7, isAdopted, obstacle) } };
        var report = new ClusterReport("n1", 3, true, [Follower, leader]);
        using var text = new StringWriter();

        StatusTable.Write(report, text, colours: false);

        Assert.Contains(line, text.ToString().Split(Environment.NewLine));
        var json = StatusJson.Of(report)["featureLevel"]!;
        Assert.Equal((isAdopted, obstacle), ((bool)json["adopted"]!, (string?)json["obstacle"] ?? ""));
    }

    [Fact]
    public void The_last_verified_full_backup_is_shown()
    {
        const string Time = "2030-01-01T03:00:00.000Z";
        var leader = Leader with { State = Leader.State! with { LastFullBackup = Time } };
        var report = new ClusterReport("n1", 3, true, [Follower, leader]);
        using var text = new StringWriter();

        StatusTable.Write(report, text, colours: false);

        Assert.Contains($"last verified full backup: {Time}", text.ToString(), StringComparison.Ordinal);
        Assert.Equal(Time, (string?)StatusJson.Of(report)["lastFullBackup"]);
    }

    [Theory]
    [InlineData(true, null, true), InlineData(false, null, false)]
    [InlineData(true, "2030-01-01T12:00:05.000Z", false)]
    public void A_leader_with_a_target_says_why_it_has_no_position(bool hasTarget, string? until, bool says)
    {
        var state = Leader.State! with { HasBackupTarget = hasTarget, LastRestorable = until };
        var report = new ClusterReport("n1", 3, true, [Follower, Leader with { State = state }]);

        Assert.Equal(says, Status(report).Out.Contains("backups: no position", StringComparison.Ordinal));
    }

    [Fact]
    public void The_last_restorable_moment_is_the_leaders()
    {
        var leader = Leader with { State = Leader.State! with { LastRestorable = "2030-01-01T12:00:05.000Z" } };
        var follower = Follower with { State = Follower.State! with { LastRestorable = "2030-01-01T11:59:00.000Z" } };
        var report = new ClusterReport("n1", 3, true, [follower, leader]);

        Assert.EndsWith(
            "\nbackups: restorable until 2030-01-01T12:00:05.000Z\n", Status(report).Out, StringComparison.Ordinal);
        Assert.Equal("2030-01-01T12:00:05.000Z", (string?)StatusJson.Of(report)["lastRestorable"]);
    }

    [Fact]
    public void The_table_shows_every_server_even_unreachable_ones()
    {
        var called = Status(new ClusterReport("n1", 3, true, [Leader, Follower, Gone]));

        Assert.Equal(
            """
            leader n1, term 3, 2 of 3 servers answer
            SERVER  ADDRESS         ROLE         TERM  LEADER  LAST  COMMIT  APPLIED  LAG  DISK     VERSION
            n1      127.0.0.1:4051  leader       3     n1      9     9       9        0    healthy  0.1.0
            n2      127.0.0.1:4052  follower     3     n1      7     6       6        3    -        -
            n10     127.0.0.1:4053  unreachable  -     -       -     -       -        -    -        -
            failures tolerated: unknown
            n10: It did not answer within 2 s.

            """, called.Out);
        Assert.Equal(0, called.Status);
    }

    [Theory]
    [InlineData(9, 2, 7), InlineData(5, 5, 4), InlineData(12, 12, 0)]
    public void A_server_lags_by_the_entries_that_it_has_not_applied(long last, long applied, long lag)
    {
        var state = Follower.State! with { LastIndex = last, CommitIndex = last, AppliedIndex = applied };
        var follower = Follower with { State = state };

        Assert.Equal(lag, new ClusterReport("n1", 3, true, [Leader, follower]).LagOf(follower));
    }

    [Fact]
    public void Without_a_majority_there_is_no_quorum_and_the_status_is_3()
    {
        var called = Status(new ClusterReport(null, 3, false, [Follower, Gone, Gone with { IsRefused = true }]));

        Assert.StartsWith("NO QUORUM: 1 of 3 servers answer, 2 are needed.", called.Out, StringComparison.Ordinal);
        Assert.Equal(3, called.Status);
    }

    [Fact]
    public void A_silent_majority_may_serve_so_nothing_is_concluded()
    {
        var report = new ClusterReport(null, 3, false, [Follower, Gone, Gone]);

        var called = Status(report);

        Assert.StartsWith("UNKNOWN: 1 of 3 servers answer. The others may be down, or", called.Out, StringComparison.Ordinal);
        Assert.Equal(3, called.Status);
        Assert.True(report.IsUnknown);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void If_a_longer_wait_could_tell_more_the_option_is_named(bool hasTimedOut)
    {
        var silent = Gone with { HasTimedOut = hasTimedOut };

        var called = Status(new ClusterReport(null, 3, false, [Follower, Gone, silent]));

        Assert.Equal(hasTimedOut, called.Out.Contains("a longer --timeout", StringComparison.Ordinal));
    }

    [Fact]
    public void Servers_without_a_log_prove_no_lost_quorum()
    {
        var report = new ClusterReport(null, 0, false, [Follower]) { AreMembersKnown = false };

        Assert.StartsWith("UNKNOWN: 1 of 1 servers answer, but none", Status(report).Out, StringComparison.Ordinal);
        Assert.False((bool)StatusJson.Of(report)["quorumKnown"]!);
    }

    [Fact]
    public void A_server_that_answers_but_is_no_member_is_named()
    {
        var report = new ClusterReport("n1", 3, true, [Leader]) { Outsiders = [Follower] };

        Assert.EndsWith(
            "n2: It answers at 127.0.0.1:4052, but is not among these members. Its leader is n1, in term 3.\n",
            Status(report).Out, StringComparison.Ordinal);
        Assert.Equal("n2", (string?)StatusJson.Of(report)["nonMembers"]![0]!["id"]);
    }

    [Fact]
    public void A_leader_without_any_usable_state_does_not_serve()
    {
        static ServerReport Lost(ServerReport one) => one with { State = one.State! with { IsStateUnusable = true } };

        var report = new ClusterReport("n1", 3, true, [Lost(Leader), Lost(Follower)]);
        var called = Status(report);

        Assert.True((bool)StatusJson.Of(report)["stateLost"]!);
        Assert.StartsWith("NO STATE: 2 of 2 servers answer", called.Out, StringComparison.Ordinal);
        Assert.Equal(3, called.Status);
        Assert.Equal(0, Status(new ClusterReport("n1", 3, true, [Leader, Lost(Follower)])).Status);
    }

    [Fact]
    public void A_cluster_does_not_serve_if_all_running_voters_are_suspended()
    {
        var suspended = Leader with { State = Leader.State! with { IsSuspended = true } };
        var lost = Follower with { State = Follower.State! with { IsStateUnusable = true } };
        var report = new ClusterReport("n1", 3, true, [suspended, lost, Gone with { IsRefused = true }]);

        var called = Status(report);

        Assert.Equal(3, called.Status);
        Assert.Matches("^SUSPENDED: 2 of 3 servers answer.*start a version", called.Out);
        Assert.Matches("\"stateLost\":false,\"suspended\":true", Status(report, "--json").Out);
        Assert.Equal(0, Status(report with { Servers = [suspended, Follower] }).Status);
        Assert.Equal(0, Status(report with { Servers = [suspended, lost, Gone] }).Status);
    }

    [Fact]
    public void Replicas_do_not_count_for_the_majority()
    {
        var (replica, down) = (Follower with { IsVoter = false }, Gone with { IsRefused = true });

        var called = Status(new ClusterReport(null, 3, false, [Follower, replica, replica, down, down]));

        Assert.StartsWith("NO QUORUM: 3 of 5 servers answer, 2 voters are needed.", called.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void An_unreachable_leader_is_no_lost_quorum()
    {
        var hidden = Gone with { Id = "n1", Note = "n2 hears it." };

        var called = Status(new ClusterReport("n1", 3, true, [hidden, Follower, Follower with { Id = "n3" }]));

        Assert.StartsWith(
            "leader n1, term 3, 2 of 3 servers answer: n2 and n3 follow n1, which cannot be reached from here\n",
            called.Out, StringComparison.Ordinal);
        Assert.EndsWith("n1: n2 hears it.\n", called.Out, StringComparison.Ordinal);
        Assert.Equal(0, called.Status);
    }

    [Fact]
    public void Without_a_leader_there_is_no_quorum_either()
    {
        var called = Status(new ClusterReport(null, 3, false, [Follower, Follower, Gone]));

        Assert.StartsWith("NO QUORUM: 2 of 3 servers answer, but no leader", called.Out, StringComparison.Ordinal);
        Assert.Equal(3, called.Status);
    }

    [Fact]
    public void Without_any_answer_nothing_is_known()
    {
        var called = Status(new ClusterReport(null, 0, false, [new ServerReport(null, "h:1", null, "Silence.")]));

        Assert.StartsWith("UNKNOWN: no server answers here.", called.Out, StringComparison.Ordinal);
        Assert.EndsWith("h:1: Silence.\n", called.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void Json_has_the_documented_shape()
    {
        var called = Status(new ClusterReport("n1", 3, true, [Leader]), "--json");

        Assert.Equal(
            "{\"leader\":\"n1\",\"term\":3,\"quorum\":true,\"quorumKnown\":true,\"stateLost\":false,"
            + "\"suspended\":false,\"failuresTolerated\":null,\"foundingId\":null,\"lastRestorable\":null,"
            + "\"lastFullBackup\":null,\"position\":null,\"featureLevel\":null,"
            + "\"servers\":[{\"id\":\"n1\",\"address\":\"127.0.0.1:4051\","
            + "\"role\":\"leader\",\"term\":3,\"lastIndex\":9,\"commitIndex\":9,\"appliedIndex\":9,"
            + "\"snapshotIndex\":0,\"firstIndex\":1,\"reachable\":true,"
            + "\"lag\":0,\"disk\":\"healthy\",\"version\":\"0.1.0\",\"problems\":[],"
            + "\"leader\":\"n1\",\"refused\":false,\"error\":null,"
            + "\"healing\":null,\"snapshotPercent\":null,\"spare\":false,\"contradicted\":false}],\"nonMembers\":[]}\n",
            called.Out);
    }

    [Fact]
    public void Problems_of_servers_are_below_the_table_and_do_not_change_the_exit_status()
    {
        var called = Status(new ClusterReport("n1", 3, true, [Sick(), Follower]));

        Assert.EndsWith("n1: The disk is full.\nn1: n2 does not count.\n", called.Out, StringComparison.Ordinal);
        Assert.Equal(0, called.Status);
    }

    [Fact]
    public void Json_has_the_state_of_the_disk_and_the_problems_of_a_server()
    {
        var called = Status(new ClusterReport("n1", 3, true, [Sick()]), "--json");

        Assert.Contains(
            "\"disk\":\"full\",\"version\":\"0.1.0\",\"problems\":[\"The disk is full.\",\"n2 does not count.\"]",
            called.Out, StringComparison.Ordinal);
    }

    private static ServerReport Sick() => Leader with
    {
        State = Leader.State! with { Disk = "full", Problems = ["The disk is full.", "n2 does not count."] },
    };

    [Fact]
    public void Json_has_null_for_unknown_values()
    {
        var called = Status(new ClusterReport(null, 0, false, [Gone]), "--json");

        var server = JsonElement.Parse(called.Out).GetProperty("servers")[0];
        Assert.False(server.GetProperty("reachable").GetBoolean());
        Assert.Equal(JsonValueKind.Null, server.GetProperty("role").ValueKind);
        Assert.Equal(JsonValueKind.Null, server.GetProperty("lastIndex").ValueKind);
        Assert.Equal(3, called.Status);
    }

    [Fact]
    public void Colours_mark_the_leader_and_unreachable_servers()
    {
        using var output = new StringWriter();

        StatusTable.Write(new ClusterReport("n1", 3, true, [Leader, Follower, Gone]), output, colours: true);

        var lines = output.ToString().Split('\n');
        Assert.StartsWith("\e[32mn1", lines[2], StringComparison.Ordinal);
        Assert.StartsWith("n2", lines[3], StringComparison.Ordinal);
        Assert.StartsWith("\e[31mn10", lines[4], StringComparison.Ordinal);
    }

    private Called Status(ClusterReport report, params string[] options)
    {
        _call.Cluster.Report = report;
        return _call.With(["status", "--seed", "127.0.0.1:4051", .. options]);
    }
}
