using System.Net;
using System.Net.Sockets;
using RaftAkka.Settings;

namespace RaftAkka.Tests.Settings;

/// <summary>What <c>raft.servers</c> stands for, and which entries are refused.</summary>
public sealed class ServerListTests
{
    [Theory]
    [InlineData("""["A:1", "[::0001]:2"]""", "a:1 [::1]:2")]
    [InlineData("\"a:1, b:2;c:3 d:4\"", "a:1 b:2 c:3 d:4")]
    [InlineData("\"raft-{0..2}.Prod.:4051\"", "raft-0.prod:4051 raft-1.prod:4051 raft-2.prod:4051")]
    [InlineData("\"n{09..10}:1\"", "n09:1 n10:1")]
    [InlineData("\"n{9..10}:1\"", "n9:1 n10:1")]
    [InlineData("\"127.0.0.1:{4051..4052}\"", "127.0.0.1:4051 127.0.0.1:4052")]
    [InlineData("""["dns:raft.test:4051", "dns:4051"]""", "dns:4051 raft.test:4051")]
    public void A_client_without_seeds_takes_them_from_the_servers(string servers, string seeds) =>
        Assert.Equal(seeds.Split(' '), Written.Client(seeds: $"servers = {servers}").Seeds);

    [Fact]
    public void A_client_prefers_its_own_seeds() =>
        Assert.Equal(["10.0.0.1:4051"], Written.Client("servers = \"a:1\"").Seeds);

    [Theory]
    [InlineData("n{3..1}:4051", "invalid range")]
    [InlineData("n{1-3}:4051", "invalid range")]
    [InlineData("n{1..2}.dc{1..2}:4051", "invalid range")]
    [InlineData("n{1..99999999999}:4051", "invalid range")]
    [InlineData("n{0..999999999}:4051", "more than 64 servers")]
    [InlineData("n{1..64}:4051,other:4051", "more than 64 servers")]
    [InlineData("n{1..3}", "has no port")]
    [InlineData("dns:raft.test", "has no port")]
    [InlineData("n:{65535..65536}", "no port from 1 to 65535")]
    [InlineData("0.0.0.0:4051", "cannot be reached")]
    [InlineData("n{1..3}:4051,N2:4051", "\"n2:4051\" 2 times")]
    public void Servers_and_clients_refuse_an_invalid_entry(string entry, string mistake)
    {
        var servers = $"servers = \"{entry}\"";

        Assert.Contains(mistake, Written.MistakeIn(() => Written.Node(id: "", members: servers)));
        Assert.Contains(mistake, Written.MistakeIn(() => Written.Client(seeds: servers)));
    }

    [Theory]
    [InlineData("servers = \"a:1\"", "raft.servers and raft.members are both set")]
    [InlineData("address = \"a:1\"", "raft.address has no effect without raft.servers")]
    [InlineData("healing.spares = [n4, \"n 5!\"]", "\"5!\" is neither a server's id nor host:port")]
    [InlineData("healing.spares = \"n4:0\"", "no port from 1 to 65535")]
    public void A_setting_that_cannot_work_is_a_mistake(string setting, string mistake) =>
        Assert.Contains(mistake, Written.MistakeIn(() => Written.Node(setting)));

    [Fact]
    public void Spares_compare_with_ids_and_canonical_addresses() =>
        Assert.Equal(["N4", "host:4051"], Written.Node("healing.spares = \"N4, Host.:4051\"").Spares);

    [Theory]
    [InlineData("raft-{0..1}.prod.svc:4051", "raft-0 raft-1")]
    [InlineData("10.0.0.1:4051,10.0.0.2:4052", "10.0.0.1 10.0.0.2")]
    [InlineData("127.0.0.1:{1..2}", "127.0.0.1-1 127.0.0.1-2")]
    [InlineData("raft.dc{1..2}:4051", "raft.dc1 raft.dc2")]
    [InlineData("[fd00::1]:4051", "fd00__1")]
    public void An_id_is_the_shortest_that_is_unique(string servers, string ids)
    {
        var list = Parse(servers);

        Assert.Equal(ids.Split(' '), list.Listed.Select(address => list.IdOf(address).Value));
    }

    [Theory]
    [InlineData("a:1,a:2,a-1:1,a.b:1")]
    [InlineData("a.gen2:1,a.gen3:1,a:1")]
    [InlineData("a-host-name-with-a-label-that-is-almost-as-long-as-dns-allows-{1..2}:1")]
    public void Ids_are_unique_and_no_generations_whatever_the_names(string servers)
    {
        var list = Parse(servers);

        var ids = list.Listed.Select(list.IdOf).ToList();

        Assert.Equal(ids, ids.Select(id => id.WithoutGeneration()).Distinct());
    }

    [Fact]
    public async Task Discovery_counts_a_server_with_both_kinds_of_address_once()
    {
        IPAddress[] records = [.. "fd00::1 10.0.0.2 10.0.0.1".Split(' ').Select(IPAddress.Parse)];

        var found = await Parse("10.0.0.2:1,dns:raft.test:1").DiscoverAsync(_ => Task.FromResult(records));

        Assert.Equal(["10.0.0.2:1", "10.0.0.1:1"], found);
    }

    [Fact]
    public Task Discovery_returns_no_part_of_the_servers() => Assert.ThrowsAsync<SocketException>(
        () => Parse("a:1,dns:raft.test:1").DiscoverAsync(_ => throw new SocketException()));

    private static ServerList Parse(string servers) => new(ServerList.Split([servers]));
}
