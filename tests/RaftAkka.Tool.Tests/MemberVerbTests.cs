using System.Text.Json;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Tool.Tests;

public sealed class MemberVerbTests
{
    /// <summary>Three members that vote, the second of which leads.</summary>
    internal static readonly ClusterMembers Three = new(
        new ServerId("n2"), new LogIndex(41), IsSettled: true,
        [Voter("n1", 40, 1), Voter("n2", 41, 0), Voter("n4", 41, 0)])
    {
        Removed = [new ServerId("n3")],
    };

    private static readonly string[] At = ["--seed", "127.0.0.1:4051"];

    private readonly Calling _call = new();

    [Fact]
    public void List_shows_current_and_removed_members()
    {
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["member", "list", .. At]);

        Assert.Equal((0, """
            leader n2, configuration of entry 41
            SERVER  ADDRESS  ROLE   PRIORITY  PROGRESS
            n1      n1:4051  voter  0         at index 40, 1 entries behind
            n2      n2:4051  voter  0         leader
            n4      n4:4051  voter  0         at index 41, 0 entries behind
            removed: n3

            """, ""), (called.Status, called.Out, called.Error));
    }

    [Fact]
    public void List_has_a_json_form()
    {
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["member", "list", "--json", .. At]);

        var json = JsonElement.Parse(called.Out);
        Assert.Equal(("n2", 41, true), (json.GetProperty("leader").GetString(), json.GetProperty("index").GetInt64(),
            json.GetProperty("settled").GetBoolean()));
        Assert.Equal(
            """
            {"id":"n1","address":"n1:4051","role":"voter","priority":0,
            "matchIndex":40,"behind":1,"snapshotPercent":null,"silentMilliseconds":0}
            """.ReplaceLineEndings(""),
            json.GetProperty("members")[0].GetRawText());
        Assert.Equal("n3", json.GetProperty("removed")[0].GetString());
    }

    [Fact]
    public void Add_shows_the_progress_until_the_server_is_a_voter()
    {
        var learner = new ClusterMember(new ServerId("n4"), "n4:4051", MemberRole.Learner, 0);
        _call.Cluster.Members.Enqueue(With(learner with { IsProgressKnown = true, SnapshotPercent = 30 }));
        _call.Cluster.Members.Enqueue(With(learner with { IsProgressKnown = true, Match = new LogIndex(39), Behind = 2 }));
        _call.Cluster.Members.Enqueue(Three with { IsSettled = false });
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["member", "add", "n4", "n4:4051", .. At]);

        Assert.Equal(0, called.Status);
        Assert.Equal("""
            n4: receiving a snapshot, 30 %
            n4: at index 39, 2 entries behind
            n4: at index 41, 0 entries behind

            """, called.Error);
        Assert.Contains("n4      n4:4051  voter", called.Out, StringComparison.Ordinal);
        Assert.Equal([RaftAdminClient.Joins(new ServerId("n4"), "n4:4051")], _call.Cluster.ChangesAsked);
    }

    [Theory]
    [InlineData("--no-wait", MemberRole.Learner)]
    [InlineData("--replica", MemberRole.Replica)]
    public void Add_does_not_wait_for_a_replica_or_with_no_wait(string option, MemberRole role)
    {
        var added = new ClusterMember(new ServerId("n4"), "n4:4051", role, 0);
        _call.Cluster.Members.Enqueue(With(added));

        var called = _call.With(["member", "add", "n4", "n4:4051", option, .. At]);

        Assert.Equal((0, ""), (called.Status, called.Error));
        Assert.Equal(role, ((MemberChange.Add)Assert.Single(_call.Cluster.ChangesAsked)).Member.Role);
    }

    [Fact]
    public void Add_fails_if_the_server_is_removed_meanwhile()
    {
        _call.Cluster.Members.Enqueue(With(new ClusterMember(new ServerId("n9"), "n9:4051", MemberRole.Learner, 0)));
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["member", "add", "n9", "n9:4051", .. At]);

        Assert.Equal(1, called.Status);
        Assert.Contains("n9 was removed before", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Remove_promote_and_update_request_their_change()
    {
        _call.Cluster.Members.Enqueue(Three);

        Assert.Equal(0, _call.With(["member", "remove", "n1", .. At]).Status);
        Assert.Equal(0, _call.With(["member", "promote", "n2", .. At]).Status);
        Assert.Equal(0, _call.With(["member", "update", "n4", "elsewhere:1", .. At]).Status);
        Assert.Equal(0, _call.With(["member", "update", "n4", "--priority", "-2", .. At]).Status);
        Assert.Equal(2, _call.With(["member", "update", "n4", .. At]).Status);

        Assert.Equal(
        [
            new MemberChange.Remove(new ServerId("n1")), new MemberChange.SetRole(new ServerId("n2"), MemberRole.Voter),
            new MemberChange.SetAddress(new ServerId("n4"), "elsewhere:1"), new MemberChange.SetPriority(new ServerId("n4"), -2),
        ], _call.Cluster.ChangesAsked);
    }

    [Theory]
    [InlineData("n4", ""), InlineData("n4.gen2", "")]
    [InlineData(null, "n4 does not answer this tool at elsewhere:1")]
    [InlineData("n1", "n1 answers at elsewhere:1, and not n4")]
    public void An_update_warns_unless_the_server_answers_at_its_new_address(string? listener, string warning)
    {
        _call.Cluster.Members.Enqueue(Three);
        if (listener is not null) _call.Cluster.Listeners["elsewhere:1"] = listener;

        var called = _call.With(["member", "update", "n4", "elsewhere:1", .. At]);

        Assert.Equal((0, warning is ""), (called.Status, called.Error is ""));
        Assert.Contains(warning, called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refusal_is_a_definite_failure_and_no_answer_is_an_unknown_outcome()
    {
        _call.Cluster.Failure = new MembersNotChangedException(MembershipRefusal.IdUsedBefore, "'n3' has left.");
        var called = _call.With(["member", "add", "n3", "n3:4051", .. At]);
        Assert.Equal((1, "raftakka: 'n3' has left.\n"), (called.Status, called.Error));

        _call.Cluster.Failure = new OutcomeUnknownException("No leader answered.");
        called = _call.With(["member", "remove", "n1", .. At]);
        Assert.Equal((3, "raftakka: No leader answered.\n"), (called.Status, called.Error));
    }

    [Fact]
    public void Transfer_reports_the_new_leader_and_fails_if_another_server_won()
    {
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["transfer", .. At]);
        Assert.Equal((0, "ok, n2 is the leader\n", "anyone"), (called.Status, called.Error, _call.Cluster.TransferAsked));

        _call.Cluster.Members.Enqueue(Three with { Leader = new ServerId("n4") });
        called = _call.With(["transfer", "n4", "--json", .. At]);
        Assert.Equal(
            (0, "{\"leader\":\"n4\",\"transferred\":true}\n", "n4"), (called.Status, called.Out, _call.Cluster.TransferAsked));

        called = _call.With(["transfer", "n1", .. At]);
        Assert.Equal((1, "raftakka: n4 won the election instead of n1, and is the leader now\n"), (called.Status, called.Error));
    }

    [Fact]
    public void A_transfer_to_the_current_leader_has_nothing_to_do()
    {
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["transfer", "n2", .. At]);
        Assert.Equal((0, "nothing to do: n2 is already the leader\n"), (called.Status, called.Error));

        called = _call.With(["transfer", "n2", "--json", .. At]);
        Assert.Equal((0, "{\"leader\":\"n2\",\"transferred\":false}\n"), (called.Status, called.Out));
        Assert.Null(_call.Cluster.TransferAsked);
    }

    private static ClusterMembers With(ClusterMember last) =>
        Three with { Members = [Three.Members[0], Three.Members[1], last] };

    private static ClusterMember Voter(string id, int match, int behind) =>
        new(new ServerId(id), $"{id}:4051", MemberRole.Voter, 0) { IsProgressKnown = true, Match = new LogIndex(match), Behind = behind };

    [Fact]
    public void The_table_after_a_change_is_the_leaders_current_one()
    {
        // The answer to the change lists the members, but not their progress.
        _call.Cluster.Changed = Three with
        {
            Members = [.. Three.Members.Select(member => member with { IsProgressKnown = false, Match = default, Behind = 0 })],
        };
        _call.Cluster.Members.Enqueue(Three);

        var called = _call.With(["member", "remove", "n3", .. At]);

        Assert.Contains("n1      n1:4051  voter  0         at index 40, 1 entries behind", called.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void Progress_is_unknown_until_the_leader_reports_it()
    {
        var unheard = new ClusterMember(new ServerId("n9"), "n9:4051", MemberRole.Learner, 0);
        _call.Cluster.Members.Enqueue(With(unheard));

        Assert.Contains("n9      n9:4051  learner  0         unknown", _call.With(["member", "list", .. At]).Out, StringComparison.Ordinal);
        Assert.Contains(
            "\"matchIndex\":null,\"behind\":null", _call.With(["member", "list", "--json", .. At]).Out, StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Add_uses_the_timeout_of_the_command_line()
    {
        _call.Cluster.Members.Enqueue(With(new ClusterMember(new ServerId("n9"), "n9:4051", MemberRole.Learner, 0)));

        var called = _call.With(["member", "add", "n9", "n9:4051", "--timeout", "1ms", .. At]);

        Assert.Equal(3, called.Status);
        Assert.Contains("n9 is a member of the cluster, but did not become a voter within 0.001 s", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_change_may_have_been_made()
    {
        using var cancel = new CancellationTokenSource();
        _call.Cluster.Cancel = cancel;

        var called = _call.With(["member", "remove", "n1", .. At], cancel.Token);

        Assert.Equal(3, called.Status);
        Assert.Contains("the change may have been made", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_interrupted_add_reports_that_the_server_is_already_a_member()
    {
        using var cancel = new CancellationTokenSource();
        _call.Cluster.Members.Enqueue(With(new ClusterMember(new ServerId("n9"), "n9:4051", MemberRole.Learner, 0)));
        _call.Cluster.CancelAtMembers = (cancel, 2);

        var called = _call.With(["member", "add", "n9", "n9:4051", .. At], cancel.Token);

        Assert.Equal(3, called.Status);
        Assert.Contains("n9 is already a member of the cluster", called.Error, StringComparison.Ordinal);
    }
}
