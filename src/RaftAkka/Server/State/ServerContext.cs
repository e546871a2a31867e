using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.Messages;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>
/// The objects that all parts of a server share: its settings, state and clock, the actors that it works
/// with, and its connection to the peers.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="parts">The actors that the server works with.</param>
/// <param name="events">The server's log lines.</param>
/// <param name="metrics">The server's metrics.</param>
/// <param name="self">The server's actor.</param>
/// <param name="clock">The clock.</param>
internal sealed class ServerContext(
    RaftNodeSettings settings, ServerParts parts, ServerEvents events, ServerMetrics metrics, IActorRef self,
    ITimeProvider clock)
{
    // Election timeouts before the state machine counts as hanging. Generous, because slow commands are
    // common, and a leadership transfer interrupts all clients.
    private const int MachineTimeouts = 4;

    private MessageHeader? _header;
    private EntryTimes? _times;

    public RaftNodeSettings Settings => settings;

    public ServerParts Parts => parts;

    public ServerRules Rules => parts.Rules;

    public ServerEvents Events => events;

    public IActorRef Self => self;

    public StateCapacity Capacity => field ??= new StateCapacity(parts, parts.Memory ?? new(settings), events);

    public GroupMemory Memory => Capacity.Memory;

    public ServerId Id => settings.Server;

    public TimeSpan Now => clock.MonotonicClock;

    /// <summary>The wall-clock time, for people and state machines. Nothing in Raft depends on it.</summary>
    public DateTimeOffset CalendarTime => clock.Now;

    /// <summary>The machine's feature level, or a lower one if <c>hold-feature-level</c> is set.</summary>
    public byte FeatureLevel => settings.HoldsFeatureLevel && parts.Journal is { } journal
        ? Math.Max(journal.FeatureLevelMin, journal.FeatureLevelOfState)
        : parts.FeatureLevel;

    public PeerClocks PeerClocks { get; } = new();

    public OldPeers OldPeers { get; } = new(parts, events);

    public RaftState State { get; } = new(parts.Log, clock);

    /// <summary>The health of the state machine.</summary>
    public MachineHealth MachineHealth { get; } =
        new(() => clock.MonotonicClock, MachineTimeouts * settings.ElectionTimeoutMax);

    public ServerMetrics Metrics => metrics;

    /// <summary>The times of the leader's entries, for timeouts, metrics and traces.</summary>
    public EntryTimes Times => _times ??= new EntryTimes(Metrics, clock, new CommitPace(commitMax: 4 * settings.ElectionTimeoutMax));

    public CommitPace Pace => Times.Pace;

    public PublishedView View { get; } = new(settings.Members, parts.Observer, events, metrics);

    /// <summary>
    /// The state machine kinds that the server reports to its peers. <c>KindGuard</c> sets it.
    /// </summary>
    public KindReport Kinds { get; set; }

    /// <summary>The header of every message to a peer. It is created once per term.</summary>
    public MessageHeader Header => _header is { } header && header.Term == State.Term && header.Disk == State.Disk
        && header.Founding == View.Founding && header.Kinds == Kinds
        ? header
        : _header = new(settings.Cluster, settings.Group, Id, State.Term)
        {
            Disk = State.Disk, Founding = View.Founding, Kinds = Kinds,
        };

    public void Tell(ServerId peer, IPeerMessage message) => parts.Peers.Tell(peer, message, self);

    /// <summary>Sends a message that promises durability, after the write is on disk.</summary>
    public void TellOnceDurable(WriteTicket write, ServerId peer, IPeerMessage message)
    {
        State.Ledger.Defer(write, peer, message);
        SendReady();
    }

    /// <summary>Sends an acceptance after the write is on disk. There is at most one per write.</summary>
    public void AcceptOnceDurable(WriteTicket write, ServerId leader, AppendAccepted accepted)
    {
        State.Ledger.DeferAccepted(write, leader, accepted);
        SendReady();
    }

    /// <summary>Call when all writes up to a ticket are on disk. Sends the messages that waited for them.</summary>
    public void OnDurable(WriteTicket through)
    {
        State.Ledger.Acknowledge(through);
        Times.OnSynced(State.Ledger.Durable);
        SendReady();
    }

    public void Refuse(IActorRef proposer, long batch, RefusalReason reason, string facts)
    {
        if (reason == RefusalReason.Busy) events.RefusesAsBusy(facts);
        proposer.Tell(new ProposalRefused(batch, reason, View.Current, facts));
    }

    private void SendReady()
    {
        while (State.Ledger.TryTakeReady(out var peer, out var message)) Tell(peer, message);
    }
}
