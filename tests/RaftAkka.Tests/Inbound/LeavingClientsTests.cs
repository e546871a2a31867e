using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Testing.Network;

namespace RaftAkka.Tests.Inbound;

/// <summary>An application's actor system, which also receives other messages than Raft's.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LeavingClientsTests() : PatientTestKit(ConfigurationFactory.ParseString(
    """
    akka {
      actor.provider = remote
      loglevel = OFF
      stdout-loglevel = OFF
      remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
    }
    """).WithFallback(ReferenceConfig.Default))
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_leaves_an_application_leaves_no_actor_behind(bool saysSo)
    {
        using var client = await Stranger.WithHandshakeAsync(((ExtendedActorSystem)Sys).Provider.DefaultAddress.Port!.Value);
        var manager = (ActorRefWithCell)await Sys.ActorSelection("/system/endpointManager").ResolveOne(Patience.Limit);
        Assert.NotEmpty(manager.Children);

        if (saysSo) await client.SendAsync(AkkaFrames.Command(AkkaFrames.Disassociate));
        await client.LeaveAsync();

        // Akka's actors stop after the socket has closed.
        await AwaitConditionAsync(() => Task.FromResult(!manager.Children.Any()), Patience.Limit);
    }
}
