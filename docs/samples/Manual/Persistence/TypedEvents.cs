using Akka.Actor;
using Akka.Hosting;
using NodaTime.Serialization.SystemTextJson;
using RaftAkka.Hosting;
using RaftAkka.TestKit;
using RaftAkka.Typed;

namespace Manual.Events;

public abstract record OrderEvent;

[StoredName("Placed")]   // Its earlier name.
public sealed record OrderPlaced(int Amount, IReadOnlyList<string> Labels, int Quantity = 1) : OrderEvent;

public sealed record Paid(int Amount) : OrderEvent;

/// <summary>The code of docs/building/events.md and docs/building/event-versioning.md.</summary>
public static class TypedEvents
{
    public static void Use(AkkaConfigurationBuilder akka)
    {
        akka.WithTypedValues(typeof(OrderEvent).Assembly);
    }

    public static void Convert(AkkaConfigurationBuilder akka)
    {
        akka.WithTypedValues(new TypedValueOptions(typeof(OrderEvent).Assembly)
        {
            Converters = [NodaConverters.LocalDateConverter, NodaConverters.InstantConverter],
        });
    }

    public static void CheckSamples()
    {
        var setup = new TypedValueOptions(typeof(OrderEvent).Assembly).ToSetup();
        using var system = ActorSystem.Create("test", setup);

        new StoredSamples("Samples")
            .Add("placed", new OrderPlaced(30, ["gift"]))
            .Add("placed-with-quantity", new OrderPlaced(30, [], Quantity: 3))
            .Add("paid", new Paid(30))
            .Check(system, typeof(OrderEvent));
    }
}
