using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Tests.Telemetry;

[Needs(Need.RealTime)]
public sealed class ForwardingLoggerTests
{
    private const int Lines = 20_000;

    [Fact]
    public async Task What_an_actor_logs_while_it_stops_arrives_before_the_system_ends()
    {
        var arrived = 0;
        var target = new ForwardingLogger.Target(logged =>
        {
            Thread.SpinWait(100);   // Slower than the actor, so that lines wait in the mailbox.
            if (logged.LogClass == typeof(Talker)) arrived++;
        });
        Config config = ForwardingLogger.Hocon;
        var setup = BootstrapSetup.Create().WithConfig(config.WithFallback(Patience.Akka)).And(target);
        var system = ActorSystem.Create("last-lines", setup);
        await system.ActorOf(Props.Create<Talker>()).Ask<ActorIdentity>(new Identify(null));

        await system.Terminate();

        Assert.Equal(Lines, arrived);
    }

    internal sealed class Talker : ReceiveActor
    {
        protected override void PostStop()
        {
            var log = Context.GetLogger();
            for (var line = 0; line < Lines; line++) log.Info("stopped");
        }
    }
}
