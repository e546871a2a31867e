using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Machine;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Server.Messages;

namespace RaftAkka.Server.State;

/// <summary>The actors and objects that a server works with.</summary>
/// <param name="Log">The log actor.</param>
/// <param name="Machine">The actor that hosts the state machine.</param>
/// <param name="Snapshots">The actor that opens, writes and deletes snapshots.</param>
/// <param name="Streams">The actor that sends snapshots to other servers, and receives theirs.</param>
/// <param name="Observer">
/// The actor that gets <see cref="ServerReady"/> and <see cref="ViewChanged"/>.
/// </param>
/// <param name="Peers">Sends messages to the other servers.</param>
/// <param name="Random">The source of random numbers.</param>
/// <param name="Rules">The rules of the protocol.</param>
internal sealed record ServerParts(
    IActorRef Log, IActorRef Machine, IActorRef Snapshots, IActorRef Streams, IActorRef Observer, IPeers Peers,
    Random Random, ServerRules Rules)
{
    public ServerStart Start { get; init; } = new();

    /// <summary>The state machine. Reading the value waits for its constructor.</summary>
    public Lazy<MachineFeatures>? Features { get; init; }

    /// <summary>The state machine; null if its state is not managed, or does not exist yet.</summary>
    public IManagedState? Managed => Features is { IsValueCreated: true } created ? created.Value.Managed : null;

    /// <summary>The machine's <see cref="IFeatureLevels.FeatureLevelMax"/>; 0 until it exists.</summary>
    public byte FeatureLevel =>
        Features is { IsValueCreated: true, Value.Levels: { } levels } ? levels.FeatureLevelMax : default;

    /// <summary>The state machine; null if it is no journal, or does not exist yet.</summary>
    public IJournalEnd? Journal => Features is { IsValueCreated: true } made ? made.Value.Journal : null;

    /// <summary>The state machine; null if it does not report its growth, or does not exist yet.</summary>
    public IGrowingMachine? Growing => Features is { IsValueCreated: true } made ? made.Value.Growing : null;

    /// <summary>Measures the data directory; null for a disk without limits.</summary>
    public DiskMeter? Meter { get; init; }

    public GroupMemory? Memory { get; init; }
}
