using Akka.Actor;
using RaftAkka.Sessions;

namespace RaftAkka.Tests.Sessions;

public sealed class ClientAddressTests
{
    [Theory]
    [InlineData("192.0.2.7", "192.0.2.7")]
    [InlineData("order service", "order_service")]
    [InlineData("", "claimed")]
    public void The_host_that_a_client_claims_counts_only_without_a_proven_identity(string identity, string host) =>
        Assert.Equal(host, ClientAddress.HostOf(new ClaimingClient(), identity));

    private sealed class ClaimingClient : MinimalActorRef
    {
        public override ActorPath Path { get; } = new RootActorPath(new Address("akka.tcp", "clients", "claimed", 7)) / "client";

        public override IActorRefProvider Provider => throw new NotSupportedException("it is in no actor system");
    }
}
