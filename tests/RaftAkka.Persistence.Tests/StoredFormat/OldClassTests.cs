using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using Akka.Actor;
using RaftAkka.Persistence.Mending;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>A mender reads an event as a copy of its old class, which has no stored name.</summary>
public sealed class OldClassTests(TypedSystem system) : IClassFixture<TypedSystem>
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_typed_value_reads_alike_in_both_forms(bool isShared)
    {
        var home = new Site("Ulm", ["Road 1"]);
        var stored = system.Store(new Insured(30, home, isShared ? home : new Site("Ulm", ["Road 1"])));

        var old = stored.As<OldInsured<OldSite>>();

        Assert.Equal(isShared, stored.Bytes.Span.StartsWith("#2"u8));
        Assert.Equal((30, "Ulm", "Road 1"), (old.Premium, old.Billing.Town, old.Billing.Lines[0]));
        Assert.Equal(isShared, ReferenceEquals(old.Home, old.Billing));
    }

    [Fact]
    public void Akkas_JSON_replaces_only_the_class_of_the_event()
    {
        var stored = system.StoreAsAkkaJson(new Insured(30, new("Ulm", []), new("Bonn", ["Lane 2"])));

        var old = stored.As<OldInsured<Site>>();

        Assert.Equal((30, "Ulm", "Lane 2"), (old.Premium, old.Home.Town, old.Billing.Lines[0]));
        Assert.Contains(
            "Home", Assert.Throws<SerializationException>(stored.As<OldInsured<OldSite>>).Message);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void The_systems_converters_apply(bool isTyped)
    {
        var actor = system.System.Guardian;
        var stored = Store(new Pair<IActorRef, object>(actor, new Line("tea", 2)), isTyped);

        Assert.Equal(new OldPair(actor, new Line("tea", 2)), stored.As<OldPair>());
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_wrong_class_and_damaged_bytes_are_refused(bool isTyped)
    {
        var stored = Store(new Line("tea", 2), isTyped);

        Assert.Matches("OldSite.*'Item'", Assert.Throws<SerializationException>(stored.As<OldSite>).Message);
        Assert.Throws<SerializationException>((stored with { Bytes = stored.Bytes[..^6] }).As<Line>);
        Assert.Throws<SerializationException>((stored with { Bytes = default }).As<Line>);
    }

    [Fact]
    public void The_copy_of_a_subtype_is_found_by_its_declared_name() => Assert.Equal(
        new OldCard("42"), system.Store(new Box<Payment>(new Card("42"))).As<Box<OldPayment>>().Value);

    [Fact]
    public void An_event_equals_one_that_is_made_of_its_members()
    {
        var stored = system.Store(new Line("tea", 2));
        var madeUp = new UnreadableEvent("a", 1, stored.SerializerId, "Line", stored.Bytes, stored.Error);

        Assert.Single(new HashSet<UnreadableEvent> { stored, madeUp });
        Assert.NotEqual(stored, madeUp with { SequenceNr = 2 });
    }

    [Fact]
    public void A_listed_converter_reads_its_value() =>
        Assert.Equal(new Celsius(21), system.Store(new Box<Celsius>(new(21))).As<OldBox>().Value);

    [Fact]
    public void An_event_without_a_known_serializer_is_refused_with_a_way_out()
    {
        var stored = system.Store(new Line("tea", 2));
        var foreign = stored with { SerializerId = 2 };
        var madeUp = new UnreadableEvent("a", 1, stored.SerializerId, "Line", stored.Bytes, stored.Error);

        Assert.Contains("Decode its bytes", Assert.Throws<NotSupportedException>(foreign.As<Line>).Message);
        Assert.Contains("StoredSamples", Assert.Throws<InvalidOperationException>(madeUp.As<Line>).Message);
    }

    private UnreadableEvent Store(object value, bool isTyped) =>
        isTyped ? system.Store(value) : system.StoreAsAkkaJson(value);

    private sealed record OldSite(string Town, List<string> Lines);

    private sealed record OldInsured<TSite>(int Premium, TSite Home, TSite Billing);

    [JsonDerivedType(typeof(OldCard), "Card")]
    private abstract record OldPayment;

    private sealed record OldCard(string Number) : OldPayment;

    private sealed record OldBox(Celsius Value);

    private sealed record OldPair(IActorRef A, object B);
}
