using RaftAkka.Wire;

namespace RaftAkka.Tests.Wire;

public sealed class WithheldMembersTests
{
    [Fact]
    public void A_view_names_them_apart_from_the_addresses_that_earlier_releases_read()
    {
        var view = new ClusterView(new Term(7), null, [new(new ServerId("ann"), "ann:4053")])
        {
            Withheld = [new(new ServerId("bea"), MemberRole.Replica)],
        };

        var proto = Views.ToProto(view);

        Assert.Equal("ann", Assert.Single(proto.Members).Server);
        Assert.Equal(view.Roster, Views.FromProto("view", proto).Roster);
    }
}
