namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>How fast a leader admits commands for a backlog, and whose backlog counts.</summary>
public sealed class BacklogRuleTests
{
    [Theory]
    [InlineData(0, null), InlineData(99, null), InlineData(100, 65_536L), InlineData(125, 4096L)]
    [InlineData(150, 256L), InlineData(200, 128L), InlineData(350, 16L), InlineData(int.MaxValue, 16L)]
    public void The_rate_falls_with_the_backlog_but_never_to_zero(int percent, long? kibibytes) =>
        Assert.Equal(kibibytes, BacklogRule.RateAt(percent) / 1024);

    [Theory]
    [InlineData(199, false, false, false), InlineData(200, false, false, true)]
    [InlineData(900, false, true, false), InlineData(200, true, true, true)]
    public void A_leader_only_pauses_for_memory(int percent, bool isMemoryFull, bool leads, bool pauses) =>
        Assert.Equal(pauses, BacklogRule.Pauses(new(percent, "") { IsMemoryFull = isMemoryFull }, leads));

    // The first server leads, and those that are not listed are silent.
    [Theory]
    [InlineData("a", "a=120", "a")]
    [InlineData("a b c", "a=0 b=0 c=300", "a")]
    [InlineData("a b c", "a=0 b=120 c=300", "b")]
    [InlineData("a b c", "a=0 c=300", "c")]
    [InlineData("a b c", "a=130 b=0 c=0", "a")]
    [InlineData("a b c", "a=130 b=120 c=300", "a")]
    [InlineData("a b c", "a=0 learner=0 b=140 c=300", "b")]
    [InlineData("a b c", "a=0 learner=300 b=0", "a")]
    [InlineData("a b c d e", "a=0 b=0 c=110 d=120 e=300", "c")]
    [InlineData("a b c d e", "a=0 b=300", "a")]
    [InlineData("b c d", "a=0 b=0 c=110 d=300", "c")]
    public void The_leader_and_the_fastest_majority_decide(string voters, string backlogs, string deciding) =>
        Assert.Equal(deciding, Deciding(Logs.Members(voters), backlogs));

    [Fact]
    public void A_joint_configuration_needs_both_majorities() =>
        Assert.Equal("d", Deciding(Logs.Joint("a b c", "a d e"), "a=0 b=0 c=0 d=110 e=300"));

    private static string Deciding(Configuration members, string backlogs)
    {
        ServerBacklog[] servers = [.. backlogs.Split(' ').Select(one => one.Split('=')).Select(Parse)];
        return BacklogRule.Deciding(members, servers[0], servers[1..]).Server.Value;

        static ServerBacklog Parse(string[] parts) => new(new(parts[0]), int.Parse(parts[1], provider: null));
    }
}
