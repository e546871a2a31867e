using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Actor.Dsl;
using Akka.Remote;
using RaftAkka.Server.Messages;

namespace RaftAkka.Tests.Backups;

[Needs(Need.RealTime)]
public sealed class NodeShutdownTests
{
    // What Akka's own transport gives when a TLS handshake has failed.
    private static CoordinatedShutdown.Reason OfRemoting =>
        (CoordinatedShutdown.Reason)RuntimeHelpers.GetUninitializedObject(
            typeof(RemoteActorRefProvider).Assembly.GetTypes()
                .First(type => type.IsSubclassOf(typeof(CoordinatedShutdown.Reason))));

    [Theory, InlineData(true, 0), InlineData(false, 1)]
    public async Task A_node_that_outlives_a_failed_handshake_may_still_lead(bool isOfRemoting, int requests)
    {
        using var system = ActorSystem.Create("outliving", Patience.Akka + $$"""
            akka.loglevel = OFF
            akka.coordinated-shutdown { terminate-actor-system = off, run-by-actor-system-terminate = off }
            akka.coordinated-shutdown.phases.before-actor-system-terminate {
              timeout = {{Patience.Limit.TotalSeconds}} s
            }
            """);
        var received = 0;
        var node = system.ActorOf(actor => actor.Receive<FinishBackups>((_, context) =>
        {
            received++;
            context.Stop(context.Self);
        }));
        NodeShutdown.Add(system, node);

        await CoordinatedShutdown.Get(system)
            .Run(isOfRemoting ? OfRemoting : CoordinatedShutdown.ClrExitReason.Instance);

        Assert.Equal(requests, received);
    }
}
