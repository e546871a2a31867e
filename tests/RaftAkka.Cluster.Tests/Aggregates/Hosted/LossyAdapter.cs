using System.Runtime.CompilerServices;
using System.Text;
using Akka.Actor;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>
/// Loses one type of Cluster Sharding's messages, or the cluster's gossip, on the connections that its system
/// dials, as a fault would.
/// </summary>
internal sealed class LossyAdapter : ITransportAdapterProvider
{
    public const string BeginHandOffAck = "BI", GetShardHome = "BD", Nothing = "none";

    private const string ManifestKey = "lost-manifest";
    private const byte ShardingSerializer = 13;

    private static readonly ConditionalWeakTable<ActorSystem, object> Losers = [], Muted = [];

    public static bool HasLost(ActorSystem system) => Losers.TryGetValue(system, out _);

    public static void MuteGossip(ActorSystem system) => Muted.Add(system, system.Name);

    public static void UnmuteGossip(ActorSystem system) => Muted.Remove(system);

    public static string Losing(string manifest) => $"""
        {ManifestKey} = {manifest}
        akka.remote.use-passive-connections = off
        akka.remote.adapters.lossy = "{typeof(LossyAdapter).FullName},RaftAkka.Cluster.Tests"
        akka.remote.dot-netty.tcp.applied-adapters = [lossy]
        """;

    public Transport Create(Transport wrappedTransport, ExtendedActorSystem system) =>
        new LossyTransport(wrappedTransport, system);

    private sealed class LossyTransport(Transport inner, ActorSystem system) : Transport
    {
        public override string SchemeIdentifier => inner.SchemeIdentifier;

        public override long MaximumPayloadBytes => inner.MaximumPayloadBytes;

        public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() =>
            inner.Listen();

        public override bool IsResponsibleFor(Address remote) => true;

        public override async Task<AssociationHandle> Associate(Address remoteAddress) =>
            new LossyConnection(await inner.Associate(remoteAddress), system);

        public override Task<bool> Shutdown() => inner.Shutdown();
    }

    private sealed class LossyConnection : AssociationHandle
    {
        private readonly AssociationHandle _inner;
        private readonly ActorSystem _system;

        // The serializer's field, and that of the manifest.
        private readonly byte[] _lost;

        public LossyConnection(AssociationHandle inner, ActorSystem system)
            : base(inner.LocalAddress, inner.RemoteAddress)
        {
            (_inner, _system, ReadHandlerSource) = (inner, system, inner.ReadHandlerSource);
            var manifest = Encoding.ASCII.GetBytes(system.Settings.Config.GetString(ManifestKey));
            _lost = [0x10, ShardingSerializer, 0x1a, (byte)manifest.Length, .. manifest];
        }

        public override bool Write(ByteString payload)
        {
            var lost = Muted.TryGetValue(_system, out _) ? "Akka.Cluster.GossipEnvelope"u8 : _lost;
            if (payload.Span.IndexOf(lost) < 0) return _inner.Write(payload);

            Losers.TryAdd(_system, _lost);
            return true;
        }

#pragma warning disable CS0672, CS0618 // Obsolete for callers, but Akka's overload with a reason calls it.
        public override void Disassociate() => _inner.Disassociate();
#pragma warning restore CS0672, CS0618
    }
}
