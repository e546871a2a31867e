using RaftAkka.JournalTesting;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>The tool takes a cluster's name from its servers, and another cluster is within reach.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ForeignClusterTests : IDisposable
{
    private readonly OperatedShop _shop = new();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task Seeds_of_two_clusters_are_refused_even_if_their_servers_have_one_id()
    {
        await using var one = Start("shop", "raft", 0);
        await using var other = Start("other", "raft", 1);
        await one.WriteAsync(OperatedShop.Account, "opened");
        await other.WriteAsync(OperatedShop.Account, "opened");

        await _shop.Tool.FailsAsync(
            1, "but the client expects", "member", "list", "--seed", _shop.Addresses[1]);
    }

    [Fact]
    public async Task A_cluster_at_the_address_of_a_lost_member_is_not_taken_for_the_second_group()
    {
        await using var other = Start("other", "raft", 1);
        await other.WriteAsync(OperatedShop.Account, "opened");
        await using var leases = Start("shop", "leases", 0, 1);
        Assert.NotNull(leases.Client);
        var tool = new JournalTool("--seed", _shop.Addresses[0], "--cluster", "shop", "--timeout", "1s");

        var status = await Within.Eventually(
            "the leases answer", () => tool.RunAsync("status"),
            found => found.Out.Contains("group leases of cluster shop", StringComparison.Ordinal));

        Assert.StartsWith("group raft of cluster shop", status.Out, StringComparison.Ordinal);
    }

    // Starts the first of the members, which are the numbers of addresses.
    private DiaryApplication Start(string cluster, string group, params int[] members)
    {
        var list = members.Select(
            (number, at) => $$"""{ id = n{{at + 1}}, address = "{{_shop.Addresses[number]}}" }""");
        return DiaryApplication.Start(
            DiaryApplication.At(_shop[cluster])
            + $"cluster-id = {cluster}, group = {group}, id = n1, members = [{string.Join(", ", list)}]");
    }
}
