using RaftAkka.Tool.Output;
using RaftAkka.Tool.Tests.Live;

namespace RaftAkka.Tool.Tests;

public sealed class OldReleaseTests
{
    private static readonly string[] Members = ["n1", "n2"];

    [Fact]
    public void Status_names_the_way_out_only_for_a_server_before_0_8_0()
    {
        var status = Observed
            .Of("n1", 3, Observed.Server("n1", "n1", Members, 9), Observed.Server("n2", "n1", Members, 9))
            .With("n1", server => server with { Version = "0.8.0" })
            .With("n2", server => server with { Version = "0.7.0" });

        var servers = ClusterReport.Of(status).Servers;

        Assert.Empty(servers[0].State!.Problems);
        Assert.EndsWith(OldReleases.Advice, Assert.Single(servers[1].State!.Problems));
    }
}
