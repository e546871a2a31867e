using Akka.Actor;
using Akka.Actor.Setup;
using Akka.TestKit.Xunit2;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace Shop.Tests;

/// <summary>Each test has a real journal in a temporary folder, and a clock that only it moves.</summary>
public abstract class JournalTest() : TestKit(Setup())
{
    private static ActorSystemSetup Setup()
    {
        var config = JournalTestKit.Config().WithFallback("akka.loglevel = WARNING");
        return new TypedValueOptions(typeof(Order).Assembly).ToSetup()
            .And(BootstrapSetup.Create().WithConfig(config));
    }
}
