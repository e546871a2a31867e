using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Serialization;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.Views;

public sealed class EventTypeFilterTests : IDisposable
{
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create("types", $$"""
        akka.loglevel = OFF
        akka.stdout-loglevel = OFF
        akka.actor.serializers.own = "{{typeof(OwnSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(IOwn).AssemblyQualifiedName}}" = own }
        """);

    private interface IOwn;

    [Fact]
    public void An_event_of_another_class_is_not_deserialized()
    {
        var damaged = Replace(RecordOf(new Booked(123)), "I123", "Ixyz");

        Assert.Null(Read(Filter(typeof(Derived)), damaged));
        Assert.Throws<SerializationException>(() => Read(Filter(typeof(Booked)), damaged));
        Assert.Equal(new Derived(), Read(Filter(typeof(Base)), RecordOf(new Derived())));
    }

    [Fact]
    public void A_class_of_a_newer_release_is_passed_over_unless_it_may_be_a_named_one()
    {
        var unknown = Replace(RecordOf(new Booked(1)), ".Booked", ".Future");
        var moved = Replace(RecordOf(new Booked(1)), "Testing.Booked", "Changed.Booked");

        Assert.Null(Read(Filter(typeof(Booked)), unknown));
        Assert.Throws<SerializationException>(() => Read(Filter(typeof(Base)), unknown));
        Assert.Throws<SerializationException>(() => Read(Filter(typeof(Booked)), moved));
    }

    [Fact]
    public void A_type_with_an_adapter_is_read_because_it_may_become_a_named_one()
    {
        var adapters = UpcasterOf(typeof(Derived));
        var filter =
            new EventTypeFilter([typeof(Booked)], new Payloads(_system, null), adapters, _system.Log);

        Assert.Equal(new Derived(), Read(filter, RecordOf(new Derived())));
        Assert.False(filter.Includes(new Derived()));
    }

    [Fact]
    public void A_manifest_that_is_no_class_is_always_read_because_it_may_stand_for_several_types()
    {
        var filter = Filter(typeof(Opened));

        Assert.Equal(new Closed(), Read(filter, RecordOf(new Closed())));
        Assert.Equal(new Opened(), Read(filter, RecordOf(new Opened())));
    }

    [Fact]
    public void Named_manifests_leave_out_those_of_a_newer_release()
    {
        var unknown = Replace(RecordOf(new Opened()), "state", "newer");

        Assert.Throws<SerializationException>(() => Read(Filter(typeof(Opened)), unknown));
        Assert.Null(Read(Filter(typeof(Opened), "state"), unknown));
        Assert.Equal(new Opened(), Read(Filter(typeof(Opened), "state"), RecordOf(new Opened())));
        Assert.Equal(new Booked(1), Read(Filter(typeof(Booked), "state"), RecordOf(new Booked(1))));
    }

    [Fact]
    public void A_mender_gets_each_unreadable_event_because_it_may_return_a_named_one()
    {
        using var system = TimerlessSystem.Create(
            "mended",
            BootstrapSetup.Create().WithConfig(_system.Settings.Config).And(new EventMenderSetup(Mend)));
        var adapters = EventAdapters.Create(system, Config.Empty);
        var filter = new EventTypeFilter([typeof(Derived)], new Payloads(system, null), adapters, system.Log);

        // The second event of a class meets what the filter has remembered of the first.
        Assert.Null(Read(filter, RecordOf(new Booked(1))));
        Assert.Equal(new Derived(), Read(filter, Replace(RecordOf(new Booked(123)), "I123", "Imen")));
        Assert.Null(Read(filter, Replace(RecordOf(new Booked(123)), "I123", "Ixyz")));
        Assert.Null(Read(filter, Future(0)));
        Assert.Equal(new Derived(), Read(filter, Replace(Future(123), "I123", "Imen")));
        Assert.Throws<SerializationException>(() => Read(filter, Replace(Future(123), "I123", "Ibug")));

        byte[] Future(int amount) => Replace(RecordOf(new Booked(amount)), ".Booked", ".Future");

        static object Mend(UnreadableEvent unreadable) =>
            unreadable.Bytes.Span.IndexOf("Imen"u8) >= 0 ? new Derived()
            : unreadable.Bytes.Span.IndexOf("Ibug"u8) >= 0 ? throw new FormatException("a bug")
            : throw unreadable.Error;
    }

    [Theory]
    [InlineData(typeof(Reserved))]
    [InlineData(typeof(Booked))]
    public void An_unreadable_event_of_a_renamed_class_is_reported_and_hides_no_later_one(Type named)
    {
        var typed = new TypedValueOptions(GetType().Assembly) { Includes = type => type == typeof(Reserved) };
        using var system = TimerlessSystem.Create(
            "typed", typed.ToSetup().And(BootstrapSetup.Create().WithConfig(_system.Settings.Config)));
        var adapters = named == typeof(Reserved)
            ? EventAdapters.Create(system, Config.Empty)
            : UpcasterOf(typeof(Reserved));
        var filter = new EventTypeFilter([named], new Payloads(system, null), adapters, system.Log);

        Assert.Throws<SerializationException>(() => Read(filter, Replace(Former(123), "I123", "Ixyz")));
        Assert.Equal(new Reserved(1), Read(filter, Former(1)));

        byte[] Former(int amount) => Replace(RecordOf(new Booked(amount)), ".Booked", ".Former");
    }

    public void Dispose() => _system.Dispose();

    private static byte[] Replace(byte[] record, string text, string sameLength)
    {
        var at = record.AsSpan().IndexOf(Encoding.UTF8.GetBytes(text));
        Encoding.UTF8.GetBytes(sameLength).CopyTo(record, at);
        return record;
    }

    private static object? Read(EventTypeFilter filter, byte[] record) =>
        filter.Read(record, new EventDecoder(filter.Payloads))?.Payload;

    private EventTypeFilter Filter(Type named, params string[] manifests) =>
        new([named], new Payloads(_system, null), EventAdapters.Create(_system, Config.Empty), _system.Log)
        {
            Manifests = manifests,
        };

    private EventAdapters UpcasterOf(Type stored) =>
        EventAdapters.Create(_system, ConfigurationFactory.ParseString($$"""
            event-adapters.up = "{{typeof(Upcaster).AssemblyQualifiedName}}"
            event-adapter-bindings { "{{stored.AssemblyQualifiedName}}" = up }
            """));

    private byte[] RecordOf(object payload)
    {
        using var record = new Packer();
        new EventEncoder(new Payloads(_system, null), () => DateTimeOffset.UnixEpoch)
            .Write(record.Text("id"), [new Persistent(payload, 1, "id")]);
        return record.ToArray();
    }

    private record Base;

    private sealed record Derived : Base;

    [StoredName("Former")]
    private sealed record Reserved(int Amount);

    private sealed record Opened : IOwn;

    private sealed record Closed : IOwn;

    private sealed class Upcaster : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Single(new Booked(0));
    }

    // Opened and Closed share a manifest.
    private sealed class OwnSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        public override int Identifier => 4242;

        public override string Manifest(object o) => "state";

        public override byte[] ToBinary(object obj) => [obj is Opened ? (byte)1 : (byte)0];

        public override object FromBinary(byte[] bytes, string manifest) =>
            manifest != "state" ? throw new SerializationException($"The manifest {manifest} is unknown.")
            : bytes[0] == 1 ? new Opened() : new Closed();
    }
}
