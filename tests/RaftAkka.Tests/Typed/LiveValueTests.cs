using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.Typed;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Values that hold a part of a running actor system.</summary>
public sealed class LiveValueTests : TimerlessTestKit
{
    private readonly Usher _usher;
    private readonly IActorRef _actor;

    public LiveValueTests()
    {
        _usher = ActorOfAsTestActorRef<Usher>().UnderlyingActor;
        _actor = Sys.ActorOf(Props.Empty);
    }

    private interface IStaff
    {
        string Name { get; }
    }

    [Fact]
    public void Each_live_type_is_refused_in_a_request_a_reply_and_a_state()
    {
        IsRefusedEverywhere(_actor, ".Value holds Akka's IActorRef");
        IsRefusedEverywhere(TestActor, ".Value holds Akka's IActorRef");
        IsRefusedEverywhere(Sys.ActorSelection("/user/*"), ".Value holds Akka's ActorSelection");
        IsRefusedEverywhere(_usher, ".Value holds Akka's ActorBase");
        IsRefusedEverywhere(_usher.OwnContext, ".Value holds Akka's IActorContext");
        IsRefusedEverywhere(Sys, ".Value holds Akka's ActorSystem");
        IsRefusedEverywhere(Sys.Scheduler, ".Value holds Akka's IScheduler");
        IsRefusedEverywhere(Sys.EventStream, ".Value holds Akka's LoggingBus");
        Assert.Equal(0, _usher.Reads);
    }

    [Fact]
    public void A_reference_is_refused_in_collections_and_behind_a_getter()
    {
        IsRefusedEverywhere(new[] { _actor }, ".Value[] holds Akka's IActorRef");
        IsRefusedEverywhere(ImmutableHashSet.Create(_actor), ".Value[] holds Akka's IActorRef");
        IsRefusedEverywhere(new Dictionary<IActorRef, int> { [_actor] = 1 }, "[].key holds Akka's");
        IsRefusedEverywhere(new Dictionary<int, IActorRef> { [1] = _actor }, "[].value holds Akka's");
        IsRefusedEverywhere(Enumerable.Repeat(1, 1).Select(_ => _actor), ".Value[] holds Akka's");
        IsRefusedEverywhere((1, _actor), ".Value.Item2 holds Akka's IActorRef");
        IsRefusedEverywhere(new BehindGetter(_actor), ".Value.replyTo holds Akka's IActorRef");
    }

    [Fact]
    public void A_live_value_is_refused_in_an_object_or_an_interface()
    {
        IsRefusedInMessages<object>(_actor, ".Value holds Akka's IActorRef");
        IsRefusedInMessages<object>(_usher, ".Value holds Akka's ActorBase");
        IsRefusedInMessages<IDisposable>(Sys, ".Value holds Akka's ActorSystem");
        IsRefusedEverywhere<ICanTell>(_actor, "holds Akka's ");
        IsRefusedEverywhere<IStaff>(_usher, "holds Akka's ActorBase");
        Assert.Equal(0, _usher.Reads);
    }

    [Fact]
    public void A_live_value_deep_in_the_object_of_a_reply_is_named()
    {
        IsRefused(".Value.Who holds Akka's IActorRef", () => AsObject(new { Who = _actor }));
        IsRefused(".Value.Who holds Akka's IActorRef", () => AsObject(new { Who = TestActor }));
        IsRefused(".Value.Who holds Akka's ActorBase", () => AsObject(new { Who = (IStaff)_usher }));
        IsRefused(".Value holds Akka's ActorSystem", () => AsObject(new object[] { Sys }));
        Assert.Equal(0, _usher.Reads);

        static object AsObject(object value) => Answered(new Holder<object>(value));
    }

    [Fact]
    public void An_ignored_or_computed_member_is_no_part_of_the_value()
    {
        Assert.All(AllWays(new Ignoring(7, _usher)), copy => Assert.Equal(new Ignoring(7, null), copy));
        Assert.Equal(0, _usher.Reads);
    }

    [Fact]
    public void A_path_is_plain_data() => Assert.All(
        AllWays(new Holder<ActorPath>(_actor.Path)), copy => Assert.Equal(_actor.Path, copy.Value));

    [Fact]
    public void A_converter_stores_a_reference_even_if_its_actor_has_stopped()
    {
        var codec = new JsonStateMachineCodec(new() { Converters = { new ByPath(Sys) } });
        var holder = new Holder<IActorRef>(_actor);
        Assert.All(AllWays(holder, codec), copy => Assert.Equal(holder, copy));

        Sys.Stop(Watch(_actor));
        ExpectTerminated(_actor);

        Assert.Equal(_actor.Path, Sent(holder, codec).Value.Path);
    }

    [Fact]
    public void Null_and_nobody_are_stored_as_earlier_releases_store_them()
    {
        var none = Request(new Holder<IActorRef?>(null));
        var nobody = Request(new Holder<IActorRef>(ActorRefs.Nobody));

        Assert.Equal("""{"Value" :null}""" + End, Encoding.UTF8.GetString(none));
        Assert.Matches("""^#2.*"\$type":"Nobody".*"\$static\?":"Instance""", Encoding.UTF8.GetString(nobody));
        Assert.Same(ActorRefs.Nobody, Replayed<Holder<IActorRef>>(nobody).Value);
    }

    [Fact]
    public void The_client_actor_refuses_a_reference_and_serves_the_next_request()
    {
        // A new codec has run no constructor yet.
        var cluster = CreateTestProbe();
        var client = Sys.ActorOf(StateMachineClientActor.Props<Holder<IActorRef?>, int>(
            new RaftClient(cluster.Ref, Patience.Limit), new JsonStateMachineCodec()));

        client.Tell(new Holder<IActorRef?>(_actor), TestActor);
        var refusal = Assert.IsType<CommandNotAppliedException>(ExpectMsg<Status.Failure>().Cause);
        Assert.Matches(@"\.Value holds .*Sender.*ActorPath", refusal.Message);

        client.Tell(new Holder<IActorRef?>(null), TestActor);
        cluster.ExpectMsg<ClientCall>().Complete(RaftAkka.Typed.Envelope.Wrap([.. "7"u8]));
        ExpectMsg(7);
    }

    private static void IsRefusedEverywhere<T>(T value, string named)
    {
        IsRefusedInMessages(value, named);
        IsRefused(named, () => Snapshot(new Holder<T>(value)));
    }

    private static void IsRefusedInMessages<T>(T value, string named)
    {
        IsRefused(named, () => Sent(new Holder<T>(value)));
        IsRefused(named, () => Answered(new Holder<T>(value)));
    }

    private sealed record Holder<T>(T Value);

    private sealed record Ignoring(int Seat, [property: JsonIgnore] Usher? Usher)
    {
        public IStaff? Staff => Usher;
    }

    private sealed class BehindGetter(IActorRef replyTo)
    {
        public IActorRef ReplyTo => replyTo;
    }

    private sealed class Usher : UntypedActor, IStaff
    {
        public IActorContext OwnContext { get; } = Context;

        public int Reads { get; private set; }

        public string Name => $"usher {++Reads}";

        protected override void OnReceive(object message) => Unhandled(message);
    }

    private sealed class ByPath(ActorSystem system) : JsonConverter<IActorRef>
    {
        public override IActorRef Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            ((ExtendedActorSystem)system).Provider.ResolveActorRef(reader.GetString());

        public override void Write(Utf8JsonWriter writer, IActorRef value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Path.ToSerializationFormat());
    }
}
