using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>The three servers in the files have moved. A fourth, which joined later, has stayed.</summary>
public sealed class MovedClusters
{
    [Theory]
    [InlineData("damaged")]
    [InlineData("empty")]
    [Needs(Need.LongRun)]
    public void A_member_that_the_files_lack_is_repaired_after_the_move(string fault)
    {
        var cluster = new HealingStory(
            settings: node => node with { PrefersMembersAddresses = true, ReplacesEmpty = true });
        var (world, story) = (cluster.InUse().World, cluster.Story);
        var added = world.AddServer();
        added.Start();
        story.RunUntil(() => cluster.Members == "(s1 s2 s3 s4)", "it votes");
        Story.Kills(cluster.InUse().World.Servers, "to move");
        MemberAddress[] files =
        [
            .. world.Members.Select(
                member => member with { Address = World.AddressAt($"new-{member.Server}") }),
        ];
        foreach (var member in files)
        {
            world[member.Server].Addresses = [member.Address];
            world[member.Server].Named = files;
        }

        added.Named = [.. files, new MemberAddress(added.Id, added.Addresses[0])];
        if (fault == "damaged") cluster.Damages(added);
        else HealingStory.Wipes(added);
        world.StartServers();

        cluster.AwaitsRepairOf(added);
        Assert.Equal(
            added.Named.Select(member => member.Address),
            world.Protocol.Members.Members.Select(member => member.Address));
    }
}
