using System.Net;
using RaftAkka.Tcp;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Tcp;

public sealed class ConnectionLimitsTests
{
    private static readonly IPAddress Ann = IPAddress.Parse("10.0.0.1");
    private static readonly IPAddress Bea = IPAddress.Parse("10.0.0.2");

    [Fact]
    public void One_host_cannot_use_all_connections()
    {
        var limits = new ConnectionLimits(connectionsMax: 10, perHostMax: 6, handshakesMax: 100);
        Assert.All(Enumerable.Range(1, 6), _ => Assert.Null(limits.TryAdd(Ann)));

        Assert.Contains("connections-per-host-max", limits.TryAdd(Ann), StringComparison.Ordinal);

        Assert.All(Enumerable.Range(1, 4), _ => Assert.Null(limits.TryAdd(Bea)));
        Assert.Contains("(connections-max)", limits.TryAdd(Bea), StringComparison.Ordinal);
    }

    [Fact]
    public void Connections_without_a_handshake_leave_room_for_others()
    {
        var limits = new ConnectionLimits(connectionsMax: 100, perHostMax: 100, handshakesMax: 4);
        Assert.Null(limits.TryAdd(Ann));
        Assert.Null(limits.TryAdd(Ann));

        Assert.Contains("this host has half", limits.TryAdd(Ann), StringComparison.Ordinal);

        Assert.Null(limits.TryAdd(Bea));
        limits.OnHandshake(Ann);
        Assert.Null(limits.TryAdd(Ann));
    }

    [Fact]
    public void A_closed_connection_no_longer_counts()
    {
        var limits = new ConnectionLimits(connectionsMax: 2, perHostMax: 2, handshakesMax: 2);
        Assert.All(Enumerable.Range(1, 100), _ =>
        {
            Assert.Null(limits.TryAdd(Ann));
            limits.OnHandshake(Ann);
            Assert.Null(limits.TryAdd(Ann));
            limits.Remove(Ann, identity: null, hadHandshake: true);
            limits.Remove(Ann, identity: null, hadHandshake: false);
        });

        Assert.Equal((0, 0), (limits.Connections, limits.Handshakes));
    }

    [Theory]
    [InlineData("::ffff:10.0.0.1", "10.0.0.1")]
    [InlineData("2001:db8:1:2:3:4:5:6", "2001:db8:1:2::")]
    [InlineData("10.0.0.1", "10.0.0.1")]
    public void A_host_is_an_IPv4_address_or_an_IPv6_network(string address, string host) =>
        Assert.Equal(IPAddress.Parse(host), CallerHost.Of(IPAddress.Parse(address)));

    // A certificate may come from any number of hosts.
    [Fact]
    public void A_certificate_has_as_many_connections_as_one_host()
    {
        var limits = new ConnectionLimits(connectionsMax: 9, perHostMax: 2, handshakesMax: 9);
        Assert.False(limits.Exceeds("CN=orders"));
        Assert.False(limits.Exceeds("CN=orders"));

        Assert.True(limits.Exceeds("CN=orders"));
        Assert.False(limits.Exceeds("CN=bills"));

        Assert.Null(limits.TryAdd(Ann));
        limits.Remove(Ann, "CN=orders", hadHandshake: false);
        limits.Remove(Ann, "CN=orders", hadHandshake: true);
        Assert.False(limits.Exceeds("CN=orders"));
    }
}
