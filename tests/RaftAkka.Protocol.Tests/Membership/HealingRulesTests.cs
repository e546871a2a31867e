using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests.Membership;

/// <summary>Member c is silent. The others are sound unless a test says otherwise.</summary>
public sealed class HealingRulesTests
{
    private static readonly MemberHealth Sound = new(TimeSpan.Zero, Answers: true, IsSound: true);

    private static readonly MemberHealth Silent =
        new(TimeSpan.FromSeconds(5), Answers: false, IsSound: false);

    private readonly Dictionary<string, MemberHealth> _health = new() { ["c"] = Silent };

    [Theory, InlineData(null), InlineData("c")]
    public void A_healthy_majority_may_add_a_server_or_replace_a_silent_one(string? seat) =>
        Assert.Empty(Obstacles("a b c d~", seat));

    [Fact]
    public void A_member_that_answers_is_not_replaced() =>
        Assert.Equal([HealingGuard.SeatIsSilent], Guards("a b d", seat: "d"));

    [Fact]
    public void The_member_to_replace_does_not_count_for_the_majority() =>
        Assert.Contains(HealingGuard.HealthyMajority, Guards("a b c", seat: "b"));

    [Theory, InlineData(null), InlineData("c"), InlineData("d")]
    public void Without_a_healthy_majority_the_obstacle_names_the_missing_voters(string? seat)
    {
        _health["b"] = Sound with { IsSound = false };
        _health["d"] = Silent;

        Assert.Equal(
            (HealingGuard.HealthyMajority, "the healthy voters are no majority without b, c"),
            Assert.Single(Obstacles("a b c d~", seat)));
    }

    [Fact]
    public void A_new_learner_holds_up_another_new_server_but_no_repair()
    {
        Assert.Equal([HealingGuard.OneAtATime], Guards("a b c d+", seat: null));
        Assert.Empty(Guards("a b c d+", seat: "c"));
    }

    [Fact]
    public void A_repair_holds_up_the_next_one_until_its_learner_is_silent_for_a_minute()
    {
        _health["d.gen2"] = Silent with { Silence = TimeSpan.FromSeconds(59) };
        Assert.Equal([HealingGuard.OneAtATime], Guards("a b c d.gen2+", seat: "c"));

        _health["d.gen2"] = Silent with { Silence = TimeSpan.FromSeconds(60) };
        Assert.Empty(Guards("a b c d.gen2+", seat: "c"));
    }

    [Fact]
    public void A_member_does_not_hold_up_its_own_repair()
    {
        _health["d.gen2"] = Silent;

        Assert.Empty(Guards("a b d.gen2+", seat: "d.gen2"));
    }

    [Fact]
    public void The_limit_of_removals_does_not_hold_up_a_new_server()
    {
        var removed = Enumerable.Range(0, Configuration.RemovedMax).Select(number => Id($"x{number}"));
        var members = Configuration.Of([Member("a")], removed);

        Assert.Empty(HealingRules.Obstacles(members, seat: null, _ => Sound));
    }

    [Fact]
    public void An_applicant_needs_a_real_disk_id_that_its_predecessor_did_not_have()
    {
        var seat = Member("c") with { Disk = new DiskId(10) };

        Assert.True(HealingRules.IsNewDisk(new DiskId(20), seat));
        Assert.True(HealingRules.IsNewDisk(new DiskId(20), seat: null));
        Assert.False(HealingRules.IsNewDisk(seat.Disk, seat));
        Assert.False(HealingRules.IsNewDisk(DiskId.Unknown, seat));
        Assert.False(HealingRules.IsNewDisk(DiskId.RolledBack, seat));
    }

    [Theory, InlineData(false, "d+"), InlineData(true, "d~")]
    public void A_new_server_becomes_a_learner_and_a_new_spare_a_replica(bool isSpare, string added)
    {
        var changes = HealingRules.Admission(Of("a b c"), seat: null, Member("d"), isSpare);

        Assert.Equal([new MemberChange.Add(Member(added))], changes);
    }

    [Theory]
    [InlineData("c", false, MemberRole.Learner)]
    [InlineData("c", true, MemberRole.Learner)]
    [InlineData("c+", false, MemberRole.Learner)]
    [InlineData("c~", false, MemberRole.Replica)]
    public void A_successor_takes_the_place_and_the_priority_of_its_predecessor(
        string predecessor, bool isSpare, MemberRole role)
    {
        var seat = Member(predecessor) with { Priority = 7 };
        var applicant = Member("c") with { Disk = new DiskId(20) };

        var changes = HealingRules.Admission(Configuration.Of([Member("a"), seat]), seat, applicant, isSpare);

        var successor = new Member(Id("c.gen2"), "c:4051", role, Priority: 7, new DiskId(20));
        Assert.Equal([new MemberChange.Remove(Id("c")), new MemberChange.Add(successor)], changes);
    }

    [Fact]
    public void An_applicant_never_gets_a_removed_id()
    {
        var members = Of("a b", removed: "c c.gen2");

        var changes = HealingRules.Admission(members, seat: null, Member("c"), isSpare: false);

        Assert.Equal(Id("c.gen3"), Assert.Single(changes).Id);
    }

    [Theory]
    [InlineData("c", true)]
    [InlineData("c.gen2+", true)]
    [InlineData("c+", false)]
    [InlineData("c.gen2~", false)]
    public void A_spare_replaces_only_a_voter_or_a_dead_repair(string silent, bool needsSpare) =>
        Assert.Equal(needsSpare, HealingRules.NeedsSpare(Member(silent)));

    [Fact]
    public void A_spare_takes_over_in_one_joint_change()
    {
        var next = After(Of("a b c d~"), HealingRules.TakeOver(silent: Id("c"), spare: Id("d")));

        Assert.Equal("(a b d) from (a b c)", next.ToString());
    }

    [Theory, InlineData("a", true), InlineData("b", true), InlineData("c", false), InlineData("x", false)]
    public void Only_voters_and_replicas_are_full_members(string server, bool isFull) =>
        Assert.Equal(isFull, HealingRules.IsFullMember(Of("a b~ c+"), Id(server)));

    [Fact]
    public void A_server_is_no_full_member_before_its_promotion_is_complete()
    {
        Assert.False(HealingRules.IsFullMember(committed: null, Id("c")));
        Assert.False(HealingRules.IsFullMember(Logs.Joint("a b c", outgoing: "a b"), Id("c")));
    }

    private IEnumerable<HealingGuard> Guards(string members, string? seat) =>
        Obstacles(members, seat).Select(obstacle => obstacle.Guard);

    private IEnumerable<(HealingGuard Guard, string Facts)> Obstacles(string names, string? seat)
    {
        var members = Of(names);
        var replaced = seat is null ? null : members.Find(Id(seat));
        return HealingRules.Obstacles(members, replaced, id => _health.GetValueOrDefault(id.Value, Sound));
    }
}
