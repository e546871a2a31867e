using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

public sealed class MembershipRulesTests
{
    private static readonly MemberChange AddD = new MemberChange.Add(Member("d+"));

    [Fact]
    public void A_second_change_waits_until_the_first_is_committed()
    {
        Assert.Equal(MembershipRefusal.ChangeUnderWay, Refusal(Of("a b c"), isCommitted: false, AddD));

        var joint = After(Of("a b c"), new MemberChange.Remove(Id("a")));
        Assert.Equal(MembershipRefusal.ChangeUnderWay, Refusal(joint, isCommitted: true, AddD));
    }

    [Fact]
    public void A_leader_without_a_committed_entry_of_its_own_term_changes_nothing()
    {
        var decision = MembershipRules.Decide(Of("a b c"), isCommitted: true, knowsCommitted: false, [AddD]);

        Assert.Equal(MembershipRefusal.NoOwnTermCommit, Assert.IsType<MembershipDecision.Refused>(decision).Reason);
    }

    [Fact]
    public void The_last_voter_cannot_be_removed()
    {
        Assert.Equal(MembershipRefusal.NoVoterLeft, Refusal(Of("a b+"), new MemberChange.Remove(Id("a"))));
        Assert.Equal(MembershipRefusal.NoVoterLeft, Refusal(Of("a"), new MemberChange.SetRole(Id("a"), MemberRole.Learner)));
        Assert.Equal("(b) from (a)", $"{After(Of("a"), new MemberChange.Remove(Id("a")), new MemberChange.Add(Member("b")))}");
    }

    [Fact]
    public void A_server_without_a_known_disk_cannot_become_a_voter()
    {
        var cluster = Configuration.Of([Member("a") with { Disk = new DiskId(1) }, Member("b"), Member("d+"), Member("e~") with
        {
            Disk = new DiskId(2),
        }]);

        Assert.Equal(MembershipRefusal.NotHeardYet, Refusal(cluster, new MemberChange.Add(Member("c"))));
        Assert.Equal(MembershipRefusal.NotHeardYet, Refusal(cluster, new MemberChange.SetRole(Id("d"), MemberRole.Voter)));

        // A server that has answered may vote, and so may an initial member.
        Assert.Equal("(a b d+ e) from (a b)", $"{After(cluster, new MemberChange.SetRole(Id("e"), MemberRole.Voter))}");
        Assert.Equal("(b d+ e~) from (a b)", $"{After(cluster, new MemberChange.Remove(Id("a")))}");
    }

    [Fact]
    public void The_id_of_a_removed_member_is_refused()
    {
        Assert.Equal(MembershipRefusal.IdUsedBefore, Refusal(Of("a b", removed: "d"), AddD));
        Assert.Equal(MembershipRefusal.AlreadyMember, Refusal(
            Of("a b"), new MemberChange.Add(new Member(Id("b"), "elsewhere:1"))));
    }

    [Fact]
    public void A_member_cannot_leave_and_return_in_one_change() => Assert.Equal(
        MembershipRefusal.IdUsedBefore,
        Refusal(Of("a b d"), new MemberChange.Remove(Id("d")), AddD, new MemberChange.SetRole(Id("a"), MemberRole.Replica)));

    // The followers drop a configuration that cannot follow the one before, and the leader commits nothing any more.
    [Fact]
    public void Every_accepted_change_can_follow_the_configuration_before_it()
    {
        var (dice, accepted) = (new Random(7), 0);
        for (var cluster = 0; cluster < 130; cluster++)
        {
            var current = Configuration.Of("abc".Select(c => Member($"{c}") with { Disk = new DiskId(dice.Next(2, 5)) }));
            for (var step = 0; step < 30; step++)
            {
                MemberChange[] changes = [.. Enumerable.Range(0, dice.Next(1, 5)).Select(_ => AnyChange(dice))];
                if (MembershipRules.Decide(current, true, true, changes) is not MembershipDecision.Accepted { Next: var next }) continue;

                Assert.True(next.CanFollow(current), $"{string.Join(", ", changes)} makes of {current} {next}");
                current = next.IsJoint ? next.LeaveJoint() : next;
                accepted++;
            }
        }

        Assert.InRange(accepted, 500, 3900);
    }

    [Fact]
    public void A_change_without_an_effect_is_not_written()
    {
        AlreadySo(Of("a b d+"), AddD);
        AlreadySo(Of("a b d"), AddD);   // It was promoted since.
        AlreadySo(Of("a b", removed: "c"), new MemberChange.Remove(Id("c")));
        AlreadySo(Of("a b"), new MemberChange.SetRole(Id("a"), MemberRole.Voter));
        AlreadySo(Of("a b"));
    }

    [Fact]
    public void An_unknown_member_cannot_be_changed()
    {
        MemberChange[] changes =
        [
            new MemberChange.Remove(Id("x")), new MemberChange.SetRole(Id("x"), MemberRole.Voter),
            new MemberChange.SetAddress(Id("x"), "x:1"), new MemberChange.SetPriority(Id("x"), 1),
            new MemberChange.SetDisk(Id("x"), new DiskId(1)),
        ];

        Assert.All(changes, change => Assert.Equal(MembershipRefusal.NotMember, Refusal(Of("a b"), change)));
    }

    [Theory]
    [InlineData("a:4051", MembershipRefusal.AddressTaken)]
    [InlineData("A:4051", MembershipRefusal.AddressTaken)]
    [InlineData("nowhere", MembershipRefusal.BadAddress)]
    [InlineData("b:0", MembershipRefusal.BadAddress)]
    [InlineData("b:65536", MembershipRefusal.BadAddress)]
    [InlineData("b:+1", MembershipRefusal.BadAddress)]
    [InlineData(":1", MembershipRefusal.BadAddress)]
    [InlineData("two words:1", MembershipRefusal.BadAddress)]
    [InlineData("[::1:1", MembershipRefusal.BadAddress)]
    public void An_invalid_address_or_that_of_another_member_is_refused(string address, MembershipRefusal refusal) =>
        Assert.Equal(refusal, Refusal(Of("a b"), new MemberChange.SetAddress(Id("b"), address)));

    [Theory]
    [InlineData("[::1]:4051")]
    [InlineData("10.0.0.1:1")]
    [InlineData("db-1.example.org:65535")]
    public void Host_names_and_IP_addresses_are_accepted(string address) =>
        Assert.Equal(address, After(Of("a b"), new MemberChange.SetAddress(Id("b"), address)).Find(Id("b"))!.Address);

    [Fact]
    public void Two_members_can_swap_their_addresses()
    {
        var swapped = After(
            Of("a b"), new MemberChange.SetAddress(Id("a"), "b:4051"), new MemberChange.SetAddress(Id("b"), "a:4051"));

        Assert.Equal("a:4051", swapped.Find(Id("b"))!.Address);
        Assert.False(swapped.IsJoint);
    }

    [Fact]
    public void A_member_keeps_its_first_disk_and_another_one_is_refused()
    {
        var noted = After(Of("a b"), new MemberChange.SetDisk(Id("b"), new DiskId(7)));

        Assert.Equal(new DiskId(7), noted.Find(Id("b"))!.Disk);
        Assert.False(noted.IsJoint);
        Assert.Equal(MembershipRefusal.OtherDisk, Refusal(noted, new MemberChange.SetDisk(Id("b"), new DiskId(8))));
        AlreadySo(noted, new MemberChange.SetDisk(Id("b"), new DiskId(7)));
    }

    [Fact]
    public void Several_changes_take_effect_together_or_not_at_all()
    {
        Assert.Equal(MembershipRefusal.NotMember, Refusal(Of("a b"), AddD, new MemberChange.Remove(Id("x"))));

        var replaced = After(
            Of("a b c"),
            [.. "abc".Select(c => new MemberChange.Remove(Id($"{c}"))), .. "def".Select(c => new MemberChange.Add(Member($"{c}")))]);
        Assert.Equal("(d e f) from (a b c)", $"{replaced}");
        Assert.Equal(Ids("a b c"), replaced.LeaveJoint().Removed);
    }

    [Fact]
    public void A_promoted_learner_votes_at_once()
    {
        var joint = After(Of("a b c+"), new MemberChange.SetRole(Id("c"), MemberRole.Voter));

        Assert.Equal("(a b c) from (a b)", $"{joint}");
        Assert.True(joint.IsVoter(Id("c")));
    }

    [Fact]
    public void A_demoted_voter_votes_until_the_joint_configuration_ends()
    {
        var joint = After(Of("a b c"), new MemberChange.SetRole(Id("c"), MemberRole.Replica));

        Assert.True(joint.IsVoter(Id("c")));
        Assert.Equal("(a b c~)", $"{joint.LeaveJoint()}");
        Assert.Empty(joint.LeaveJoint().Removed);
    }

    [Fact]
    public void The_number_of_members_and_removed_ids_is_limited()
    {
        string[] names = [.. Enumerable.Range(0, Configuration.MembersMax).Select(n => $"n{n}")];
        Assert.Equal(MembershipRefusal.TooMany, Refusal(Of(string.Join(' ', names)), AddD));
        Assert.Equal(Configuration.MembersMax, After(Of(string.Join(' ', names[1..])), AddD).Members.Length);

        var old = Configuration.Of(
            [Member("a"), Member("b"), Member("e")], Enumerable.Range(0, Configuration.RemovedMax).Select(n => new ServerId($"old{n}")));
        Assert.Equal(MembershipRefusal.TooMany, Refusal(old, new MemberChange.Remove(Id("b"))));
        Assert.Equal("(a b d+ e)", $"{After(old, AddD)}");
    }

    private static MemberChange AnyChange(Random dice)
    {
        var id = Id($"{"abcdefgh"[dice.Next(8)]}");
        return dice.Next(6) switch
        {
            0 => new MemberChange.Remove(id),
            1 => new MemberChange.SetRole(id, (MemberRole)dice.Next(1, 4)),
            2 => new MemberChange.SetAddress(id, $"{id}:{dice.Next(1, 9)}"),
            3 => new MemberChange.SetDisk(id, new DiskId(dice.Next(5))),
            _ => new MemberChange.Add(new Member(id, $"{id}:4051", (MemberRole)dice.Next(1, 4))),
        };
    }

    private static MembershipRefusal Refusal(Configuration current, params MemberChange[] changes) =>
        Refusal(current, isCommitted: true, changes);

    private static MembershipRefusal Refusal(Configuration current, bool isCommitted, params MemberChange[] changes)
    {
        var refused = Assert.IsType<MembershipDecision.Refused>(
            MembershipRules.Decide(current, isCommitted, knowsCommitted: true, changes));
        Assert.NotEmpty(refused.Facts);
        return refused.Reason;
    }

    private static void AlreadySo(Configuration current, params MemberChange[] changes) =>
        Assert.IsType<MembershipDecision.AlreadySo>(MembershipRules.Decide(current, true, true, changes));
}
