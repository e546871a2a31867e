using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Event;
using Akka.Hosting;
using Akka.Persistence;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.AkkaInternals;
using RaftAkka.Hosting.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;

namespace RaftAkka.Cluster.Tests.AkkaInternals;

/// <summary>The adapters that need no actor system.</summary>
public sealed class ValueAdapterTests
{
    private static readonly IPersistentRepresentation Paid =
        PersistentEvents.Create("paid", 7, "order", "v2", "writer", timestamp: 99);

    [Fact]
    public void An_event_has_each_value_in_its_place()
    {
        Assert.Equal("paid", Paid.Payload);
        Assert.Equal(("order", "v2", "writer"), (Paid.PersistenceId, Paid.Manifest, Paid.WriterGuid));
        Assert.Equal((7L, 99L), (Paid.SequenceNr, Paid.Timestamp));
    }

    [Fact]
    public void The_copy_of_a_request_has_other_writes_and_the_same_deferred_messages()
    {
        var deferred = new Deferred("later", ActorRefs.Nobody, Size: 1);
        var other = new AtomicWrite(Paid.WithPayload("sent"));
        var request = new WriteMessages([new AtomicWrite(Paid), deferred], ActorRefs.Nobody, 3);

        var copy = WriteParts.Replace(request, _ => other);

        Assert.Equal([other, deferred], WriteParts.Of(copy));
        Assert.Equal(3, copy.ActorInstanceId);
        Assert.Equal("later", WriteParts.PayloadOf(deferred));
        Assert.Same(ActorRefs.Nobody, WriteParts.SenderOf(deferred));
    }

    [Fact]
    public void A_builders_setup_is_found_until_it_is_removed()
    {
        var setup = new OwnSetup();
        var builder = new AkkaConfigurationBuilder(new ServiceCollection(), "shop").AddSetup(setup);
        Assert.Equal([setup], BuilderSetups.Find<OwnSetup>(builder));

        BuilderSetups.Remove<OwnSetup>(builder);

        Assert.Empty(BuilderSetups.Find<OwnSetup>(builder));
    }

    [Fact]
    public void A_logger_gets_the_text_and_the_values_of_a_message()
    {
        var message = new Elected();

        Assert.Equal("n1 leads term 7", message.ToString());
        Assert.Equal(["n1", 7], message.Parameters());
    }

    private sealed record Deferred(object Payload, IActorRef Sender, int Size) : IPersistentEnvelope;

    private sealed class OwnSetup : Setup;

    private sealed class Elected()
        : LogMessageBase(DefaultLogMessageFormatter.Instance, "{0} leads term {1}", ["n1", 7]);
}
