using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.TestKit;

namespace RaftAkka.Tiers;

/// <summary>Creates actor systems for the first tier, in which no timer fires.</summary>
[Exempt(Need.RealTime, "Its scheduler stands still.")]
public static class TimerlessSystem
{
    internal static readonly Config Settings = ConfigurationFactory.ParseString(
        $"akka.scheduler.implementation = \"{typeof(TestScheduler).AssemblyQualifiedName}\"");

    public static ExtendedActorSystem Create(string name, Config? config = null) =>
        Create(name, ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config ?? Config.Empty)));

    public static ExtendedActorSystem Create(string name, ActorSystemSetup setup)
    {
        var bootstrap = setup.Get<BootstrapSetup>().GetOrElse(BootstrapSetup.Create());
        var given = bootstrap.Config.GetOrElse(Config.Empty);
        var config = Settings.WithFallback(given).WithFallback(Patience.Akka);
        return (ExtendedActorSystem)ActorSystem.Create(name, setup.And(bootstrap.WithConfig(config)));
    }
}
