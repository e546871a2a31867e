using System.Net;
using Akka.Actor;
using RaftAkka.Hosts;

namespace RaftAkka.Tests.Tcp;

/// <summary>Which connection may have the address of a client that is connected already.</summary>
public sealed class ClaimedAddressesTests
{
    private const string Ann = "CN=ann";
    private const string Bea = "CN=bea";

    private static readonly Address There = new("akka.tcp", "client", "10.0.0.9", 5000);
    private static readonly IPAddress Elsewhere = IPAddress.Parse("192.0.2.1");

    private readonly ClaimedAddresses _claims = new();
    private readonly object _first = new();
    private readonly object _second = new();

    [Fact]
    public void A_connected_client_keeps_its_address_until_its_connection_closes()
    {
        Assert.Null(_claims.TryClaim(There, _first, Ann, Elsewhere));
        Assert.Contains(Ann, _claims.TryClaim(There, _second, Bea, Elsewhere), StringComparison.Ordinal);
        Assert.NotNull(_claims.TryClaim(There.WithProtocol("other"), _second, Bea, Elsewhere));
        Assert.Null(_claims.TryClaim(There.WithPort(5001), _second, Bea, Elsewhere));

        _claims.Release(There, _second);   // The refused connection has closed.
        Assert.NotNull(_claims.TryClaim(There, _second, Bea, Elsewhere));

        _claims.Release(There, _first);
        Assert.Null(_claims.TryClaim(There, _second, Bea, Elsewhere));
    }

    [Fact]
    public void A_client_replaces_its_own_connection()
    {
        Assert.Null(_claims.TryClaim(There, _first, Ann, Elsewhere));
        Assert.Null(_claims.TryClaim(There, _second, Ann, Elsewhere));

        _claims.Release(There, _first);
        Assert.NotNull(_claims.TryClaim(There, _first, Bea, Elsewhere));
    }

    [Fact]
    public void A_client_at_the_stated_host_gets_its_address_back_from_one_elsewhere()
    {
        Assert.Null(_claims.TryClaim(There, _first, Bea, Elsewhere));
        Assert.Null(_claims.TryClaim(There, _second, Ann, IPAddress.Parse(There.Host)));
        Assert.NotNull(_claims.TryClaim(There, _first, Bea, IPAddress.Parse(There.Host)));
    }
}
