using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using static RaftAkka.Cluster.Tests.Serializing.ShopReleases;

namespace RaftAkka.Cluster.Tests.Serializing;

public sealed class TypedValueHostingTests : IAsyncLifetime
{
    private const int Json = 1;
    private const int Typed = 4713;

    private const string Remote = """
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        """;

    private static readonly First.Paid Paid = new(30);

    private readonly List<ActorSystem> _systems = [];

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => Task.WhenAll(_systems.Select(system => system.Terminate()));

    [Fact]
    public void A_binding_of_an_interface_wins_and_one_of_object_keeps_the_other_types()
    {
        var system = Start(akka => akka
            .WithCustomSerializer("rest", [typeof(object)], owner => new Numbered(owner, 901))
            .WithTypedValues(Of(typeof(First)))
            .WithCustomSerializer("own", [typeof(First.IOwnFormat)], owner => new Numbered(owner, 902)));

        Assert.Equal([Typed, 902, 901], new object[] { Paid, new First.Blob(), 1m }.Select(IdIn(system)));
    }

    [Fact]
    public void The_applications_settings_of_json_stay()
    {
        var system = Start(akka => akka
            .AddSetup(NewtonSoftJsonSerializerSetup.Create(settings => settings.MaxDepth = 7))
            .WithTypedValues(Of(typeof(First))));

        var json = (NewtonSoftJsonSerializer)system.Serialization.FindSerializerForType(typeof(object));
        Assert.Equal(7, json.Settings.MaxDepth);
    }

    [Fact]
    public void A_setup_of_serializers_that_Akka_would_drop_is_refused()
    {
        var setup = SerializationSetup.Create(
            owner => [SerializerDetails.Create("own", new Numbered(owner, 901), [typeof(First.Blob)])]);
        var without = Start(akka => akka.AddSetup(setup)
            .WithCustomSerializer("other", [], owner => new Numbered(owner, 902)));

        var refusal = Record.Exception(
            () => Start(akka => akka.WithTypedValues(Of(typeof(First))).AddSetup(setup)));

        Assert.Equal(Json, IdIn(without)(new First.Blob()));
        Assert.Contains("would drop your SerializationSetup", $"{refusal}");
    }

    [Fact]
    public void A_second_call_is_refused() => Assert.Contains("called twice", Assert
        .Throws<InvalidOperationException>(
            () => Start(akka => akka.WithTypedValues(Of(typeof(First))).WithTypedValues(Of(typeof(Second)))))
        .Message);

    [Fact]
    public void Each_step_of_the_switch_reads_what_its_neighbours_write()
    {
        var before = Start(_ => { });
        var reading = Start(akka => akka.WithTypedValues(Of(typeof(First), readOnly: true)));
        var writing = Start(akka => akka.WithTypedValues(Of(typeof(First))));

        Assert.Equal([Json, Json, Typed], new[] { before, reading, writing }.Select(one => IdIn(one)(Paid)));
        Assert.All(
            [(before, reading), (reading, before), (reading, writing), (writing, reading), (before, writing)],
            pair => Assert.Equal(Paid, Carry(Paid, pair.Item1, pair.Item2)));
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task Messages_cross_the_network_within_the_envelopes_of_Akka()
    {
        var (here, there) = (StartRemote(), StartRemote());
        var echo = there.ActorOf(Props.Create(() => new Echo()));
        var remote = here.Provider.ResolveActorRef(
            echo.Path.ToSerializationFormatWithAddress(there.Provider.DefaultAddress));
        var labeled = new First.Placed(30, ["gift"], First.Wrapping.Gift);

        var answer = await remote.Ask<object>(replyTo => new First.Query(replyTo), Patience.Limit, default);
        var envelope =
            await remote.Ask<ShardingEnvelope>(new ShardingEnvelope("a", labeled), Patience.Limit);
        var success = await remote.Ask<Status.Success>(new Status.Success(labeled), Patience.Limit);
        var failure = await Record.ExceptionAsync(
            () => remote.Ask<int>(new Status.Failure(new ArgumentException("tea")), Patience.Limit));

        Assert.Equal(First.Wrapping.Gift, answer);
        Assert.Equivalent(labeled, envelope.Message, strict: true);
        Assert.Equivalent(labeled, success.Status, strict: true);
        Assert.Equal("tea", Assert.IsType<ArgumentException>(failure).Message);
    }

    private static Func<object, int> IdIn(ActorSystem system) =>
        value => system.Serialization.FindSerializerFor(value).Identifier;

    private static object Carry(object value, ActorSystem from, ActorSystem to)
    {
        var serializer = from.Serialization.FindSerializerFor(value);
        return to.Serialization.Deserialize(
            serializer.ToBinary(value), serializer.Identifier, Serialization.ManifestFor(serializer, value));
    }

    private ExtendedActorSystem StartRemote() => Start(akka => akka
        .AddHocon(Remote, HoconAddMode.Prepend).AddHocon(ClusterSharding.DefaultConfig(), HoconAddMode.Append)
        .WithTypedValues(Of(typeof(First))));

    private ExtendedActorSystem Start(Action<AkkaConfigurationBuilder> configure)
    {
        const string Quiet = "akka { loglevel = OFF, stdout-loglevel = OFF }";
        var services = new ServiceCollection().AddLogging()
            .AddPatientAkka("shop", akka => configure(akka.AddHocon(Quiet, HoconAddMode.Prepend)));
        _systems.Add(services.BuildServiceProvider().GetRequiredService<ActorSystem>());
        return (ExtendedActorSystem)_systems[^1];
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is First.Query query) query.ReplyTo.Tell(First.Wrapping.Gift);
            else Sender.Tell(message);
        }
    }

    private sealed class Numbered(ExtendedActorSystem owner, int id) : Serializer(owner)
    {
        public override int Identifier => id;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj) => throw new NotSupportedException();

        public override object FromBinary(byte[] bytes, Type type) => throw new NotSupportedException();
    }
}
