using System.Collections.Concurrent;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using Google.Protobuf;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>
/// Carries Akka.Remote's frames between the actor systems of this process. Unlike Akka's
/// <see cref="TestTransport"/>, it never declines a write, so Akka needs no timer to repeat one.
/// </summary>
internal sealed class MemoryTransport : Akka.Remote.Transport.Transport
{
    // A peer whose scheduler stands still sends no heartbeats.
    public static readonly string Hocon = $$"""
        akka.actor.provider = remote
        akka.remote {
          enabled-transports = ["akka.remote.memory"]
          memory.transport-class = "{{typeof(MemoryTransport).AssemblyQualifiedName}}"
          memory.applied-adapters = []
          transport-failure-detector.acceptable-heartbeat-pause = 1 d
        }

        """;

    private static readonly ConcurrentDictionary<Address, Task<IAssociationEventListener>> Listeners = new();
    private static int _count;

    private readonly Address _address;

    public MemoryTransport(ActorSystem system, Config config)
    {
        System = system;
        Config = config;
        SchemeIdentifier = "memory";
        MaximumPayloadBytes =
            system.Settings.Config.GetByteSize("akka.remote.dot-netty.tcp.maximum-frame-size")!.Value;
        _address = new Address(SchemeIdentifier, system.Name, "memory", Interlocked.Increment(ref _count));
    }

    public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen()
    {
        var listener = new TaskCompletionSource<IAssociationEventListener>();
        Listeners[_address] = listener.Task;
        return Task.FromResult((_address, listener));
    }

    public override bool IsResponsibleFor(Address remote) => true;

    public override async Task<AssociationHandle> Associate(Address remoteAddress)
    {
        if (!Listeners.TryGetValue(remoteAddress, out var listener))
            throw new InvalidAssociationException($"Nobody listens at {remoteAddress}.");

        var there = Channel.CreateUnbounded<ByteString>();
        var back = Channel.CreateUnbounded<ByteString>();
        (await listener.ConfigureAwait(false))
            .Notify(new InboundAssociation(new Connection(remoteAddress, _address, there, back)));
        return new Connection(_address, remoteAddress, back, there);
    }

    public override Task<bool> Shutdown() => Task.FromResult(Listeners.TryRemove(_address, out _));

    private sealed class Connection : AssociationHandle
    {
        private readonly ChannelWriter<ByteString> _outgoing;

        public Connection(
            Address local, Address remote, ChannelReader<ByteString> incoming,
            ChannelWriter<ByteString> outgoing)
            : base(local, remote)
        {
            _outgoing = outgoing;
            _ = Task.Run(() => DeliverAsync(incoming));
        }

        public override bool Write(ByteString payload)
        {
            _outgoing.TryWrite(payload);
            return true;
        }

#pragma warning disable CS0672 // Akka marks this member as obsolete, but it is abstract.
        public override void Disassociate() => _outgoing.TryComplete();
#pragma warning restore CS0672

        private async Task DeliverAsync(ChannelReader<ByteString> incoming)
        {
            var listener = await ReadHandlerSource.Task;
            await foreach (var frame in incoming.ReadAllAsync()) listener.Notify(new InboundPayload(frame));
            listener.Notify(new Disassociated(DisassociateInfo.Unknown));
        }
    }
}
