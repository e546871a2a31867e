using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Remote.Transport;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.AkkaInternals;

namespace RaftAkka.Cluster.Tests.AkkaInternals;

/// <summary>What we assume of Akka.Remote, Akka.Cluster and Cluster Sharding.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ClusterAdapterTests() : PatientTestKit($$"""
    akka.actor.provider = cluster
    akka.cluster { downing-provider-class = "", auto-down-unreachable-after = 1h }
    akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0, applied-adapters = [recording] }
    # Akka cannot read an adapter's type name that has a space.
    akka.remote.adapters.recording = "{{typeof(RecordingProvider).FullName}},RaftAkka.Cluster.Tests"
    """)
{
    private IActorRefProvider Provider => ((ExtendedActorSystem)Sys).Provider;

    [Fact]
    public void Remoting_shows_its_address_and_its_settings_and_passes_a_command_to_its_transport()
    {
        var other = Provider.DefaultAddress.WithSystem("other");
        Assert.True(RemoteProvider.IsIn(Sys));
        Assert.Equal([Provider.DefaultAddress], RemoteProvider.AddressesOf(Sys));
        Assert.Equal("recording", Assert.Single(RemoteProvider.SettingsOf(Sys)!.Transports[0].Adapters));
        Assert.False(ActorAccess.IsLocal(Provider.ResolveActorRef($"{other}/user/actor")));
        Sys.EventStream.Subscribe(TestActor, typeof(ForceDisassociate));

        RemoteProvider.Disassociate(Sys, other);

        Assert.Equal(other, ExpectMsg<ForceDisassociate>().Address);
    }

    [Fact]
    public async Task A_region_and_the_downing_provider_have_the_expected_classes()
    {
#pragma warning disable AK2001 // The test calls the extractor itself, with the adapter's message.
        var extractor =
            HashCodeMessageExtractor.Create(1, message => (message as ShardRegion.StartEntity)?.EntityId);
#pragma warning restore AK2001

        var region = await ClusterSharding.Get(Sys).StartProxyAsync("orders", role: null!, extractor);

        var props = ActorTree.PropsOf(region)!;
        Assert.Equal(ClusterTypes.Region, props.Type);
        Assert.Equal("orders", props.Arguments[0]);
        Assert.Single(props.Arguments.OfType<ClusterShardingSettings>());
        Assert.Equal(
            "42", props.Arguments.OfType<IMessageExtractor>().Single().EntityId(ClusterTypes.StartOf("42")));
        Assert.Equal(ClusterTypes.AutoDowning, Akka.Cluster.Cluster.Get(Sys).Settings.DowningProviderType);
    }

    private sealed class RecordingProvider : ITransportAdapterProvider
    {
        public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
            new RecordingTransport(wrappedTransport, system);
    }

    private sealed class RecordingTransport(Transport inner, ActorSystem system) : Transport
    {
        public override string SchemeIdentifier => inner.SchemeIdentifier;

        public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() =>
            inner.Listen();

        public override bool IsResponsibleFor(Address remote) => true;

        public override Task<AssociationHandle> Associate(Address remoteAddress) =>
            inner.Associate(remoteAddress);

        public override Task<bool> Shutdown() => inner.Shutdown();

        public override Task<bool> ManagementCommand(object message)
        {
            system.EventStream.Publish(message);
            return Task.FromResult(true);
        }
    }
}
