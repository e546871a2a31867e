namespace RaftAkka.Protocol.Tests.Membership;

/// <summary>Generations of an id, the founding id, and the guards that no story can reach.</summary>
public sealed class HealingTests
{
    private static readonly MemberHealth Sound = new(TimeSpan.Zero, true, true);
    private static readonly MemberHealth Silent = new(TimeSpan.FromSeconds(5), false, false);

    [Theory]
    [InlineData("n2", "n1 n3", "n2")]
    [InlineData("n2", "n1 n2 n20.gen7", "n2.gen2")]
    [InlineData("n2", "n2 n2.gen10 n2.gen9", "n2.gen11")]
    [InlineData("n2.gen2", "n2 n2.gen2", "n2.gen3")]
    [InlineData("eu.general", "eu.general", "eu.general.gen2")]
    public void The_next_generation_is_later_than_all_used_ones(string id, string used, string next) =>
        Assert.Equal(
        next, Generations.Next(new ServerId(id), used.Split(' ').Select(one => new ServerId(one))).Value);

    [Fact]
    public void The_longest_id_has_generations_too()
    {
        var id = new ServerId(new string('n', 64));

        Assert.True(Generations.IsLater(Generations.Next(id, [id]), than: id));
    }

    [Fact]
    public void The_founding_id_survives_encoding_and_changes_and_is_no_removed_server()
    {
        var founded = Logs.Members("ann bea cid").WithFounding(new FoundingId(0xabc));
        var decision =
            MembershipRules.Decide(founded, true, true, [new MemberChange.Remove(new ServerId("cid"))]);
        var next = Assert.IsType<MembershipDecision.Accepted>(decision).Next.LeaveJoint();

        Assert.True(ConfigurationCodec.TryDecode(ConfigurationCodec.Encode(next), out var decoded));
        Assert.Equal(founded.Founding, decoded.Founding);
        Assert.Equal("cid", Assert.Single(decoded.Removed).Value);
        Assert.False(next.WithFounding(new FoundingId(7)).CanFollow(founded));
    }

    [Fact]
    public void The_mark_of_a_recovery_survives_encoding_and_changes_and_is_no_removed_server()
    {
        var mark = new RecoveryMark(new Term(12));
        var recovered = Logs.Members("ann bea cid").WithRecovery(mark).WithFounding(new FoundingId(0xabc));
        var decision =
            MembershipRules.Decide(recovered, true, true, [new MemberChange.Remove(new ServerId("cid"))]);
        var next = Assert.IsType<MembershipDecision.Accepted>(decision).Next.LeaveJoint();

        Assert.True(ConfigurationCodec.TryDecode(ConfigurationCodec.Encode(next), out var decoded));
        Assert.Equal((mark, recovered.Founding), (decoded.Recovery, decoded.Founding));
        Assert.Equal("cid", Assert.Single(decoded.Removed).Value);
    }

    [Fact]
    public void A_founding_id_that_a_cluster_gets_later_counts_once_it_is_committed()
    {
        var history = new ConfigurationHistory(LogIndex.Zero, Configuration.Empty);
        history.OnAppended(Logs.At(1), Logs.Members("ann bea"));
        history.OnAppended(Logs.At(9), Logs.Members("ann bea").WithFounding(new FoundingId(7)));

        Assert.Equal(FoundingId.None, history.FoundingAt(Logs.At(8), isDurable: true));
        Assert.Equal(new FoundingId(7), history.FoundingAt(Logs.At(9), isDurable: true));
    }

    [Fact]
    public void A_server_that_has_joined_as_a_voter_is_not_reported_as_an_added_replica()
    {
        var members = Logs.Members("ann bea cid");
        var add = new MemberChange.Add(members.Members[0] with { Role = MemberRole.Replica });

        Assert.IsType<MembershipDecision.Refused>(MembershipRules.Decide(members, true, true, [add]));
    }

    [Theory]
    [InlineData(4999, false)]
    [InlineData(5000, true)]
    public void Repairs_leave_half_of_all_removals_to_the_operator(int removed, bool isRefused)
    {
        var members = Configuration.Of(
            Logs.Members("ann bea cid").Members,
            Enumerable.Range(0, removed).Select(number => new ServerId($"x{number}")));
        var seat = members.Members[0];

        var obstacles = HealingRules.Obstacles(members, seat, id => id == seat.Id ? Silent : Sound);

        Assert.Equal(
            isRefused ? [HealingGuard.IdsAreLeft] : [], obstacles.Select(obstacle => obstacle.Guard));
    }
}
