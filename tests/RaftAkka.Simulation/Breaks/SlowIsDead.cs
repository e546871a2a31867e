using Akka.Actor;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Only whole messages are a sign of life.</summary>
internal sealed class BytesAreSilence : Breakage
{
    public override void Prepare(World world) => world.Remoting.Slow.ReportsProgress = false;
}

/// <summary>The transport gives up on entries that take longer than its failure detector allows.</summary>
internal sealed class SlowMessagesLost : Breakage
{
    private const double SecondsMax = 4.5;

    public override object? Arriving(
        World world, Host to, object message, IActorRef receiver, IActorRef sender) =>
        message is AppendEntries append && world.Remoting.Slow.Speeds.TryGetValue(to.Name, out var link)
        && 8 * append.Entries.RecordBytes / link.BitsPerSecond > SecondsMax
            ? null
            : message;
}

/// <summary>An election has one fixed timeout for the syncs of the candidate and of a voter.</summary>
internal sealed class SlowVotesExpire : Breakage
{
    public override object? Arriving(
        World world, Host to, object message, IActorRef receiver, IActorRef sender) =>
        message is VoteReply vote
        && SyncOf(world[vote.Header.Sender]) + SyncOf(world[new ServerId(to.Name)])
            > world.Settings.Node.ElectionTimeoutMax
            ? null
            : message;

    private static TimeSpan SyncOf(SimulatedServer server) => server.Disk.Faults.SlowedBy;
}
