using static RaftAkka.Protocol.Tests.Membership.Clusters;

namespace RaftAkka.Protocol.Tests;

public sealed class GenerationsTests
{
    [Theory]
    [InlineData("n2", "n2", 1)]
    [InlineData("n2.gen2", "n2", 2)]
    [InlineData("n2.gen10000", "n2", 10_000)]
    [InlineData("n2.gen1", "n2.gen1", 1)]
    [InlineData("n2.gen100000", "n2.gen100000", 1)]
    [InlineData("eu.general", "eu.general", 1)]
    public void Only_a_suffix_that_a_repair_can_give_is_a_generation(string id, string name, int number) =>
        Assert.Equal((Id(name), number), Generations.Split(Id(id)));

    [Theory]
    [InlineData("a.gen2", "a", true)]
    [InlineData("a.gen10", "a.gen9", true)]
    [InlineData("a.gen2", "a.gen2", false)]
    [InlineData("a", "a.gen2", false)]
    [InlineData("b.gen2", "a", false)]
    public void Only_a_higher_generation_of_the_same_server_is_later(string id, string than, bool isLater) =>
        Assert.Equal(isLater, Generations.IsLater(Id(id), Id(than)));

    [Theory]
    [InlineData("a", "b a.gen3", "a.gen3")]
    [InlineData("a", "a.gen2 a", "a")]
    [InlineData("a", "b c", "a")]
    [InlineData("a.gen3", "a.gen2", "a.gen3")]
    public void An_id_means_itself_unless_only_a_successor_is_left(string id, string members, string meant) =>
        Assert.Equal(Id(meant), Generations.Resolve(Id(id), Ids(members)));
}
