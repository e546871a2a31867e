using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client.Connections;

/// <summary>The objects that all parts of a client share: settings, clock, log lines, and access to the servers.</summary>
/// <param name="settings">The client's settings.</param>
/// <param name="client">The client's unique name. A restarted client has another one.</param>
/// <param name="servers">Finds the servers' actors.</param>
/// <param name="events">The client's log lines.</param>
/// <param name="self">The client's actor.</param>
/// <param name="scheduler">The clock, and the timers.</param>
internal sealed class ClientContext(
    RaftClientSettings settings, string client, IServers servers, ClientEvents events, IActorRef self, IScheduler scheduler)
{
    private readonly ConnectClient _connect =
        new(settings.Cluster, settings.Group, client) { Release = Protocol.ReleaseLevel.Current };

    private readonly SelfTick _flush = new("Flush");

    public RaftClientSettings Settings => settings;

    public IServers Servers => servers;

    public ClientEvents Events => events;

    public IActorRef Self => self;

    public IScheduler Scheduler => scheduler;

    public TimeSpan Now => scheduler.MonotonicClock;

    /// <summary>The largest batch that fits into a frame of the client's actor system, in bytes.</summary>
    public int FrameBatchBytes { get; init; } = int.MaxValue;

    public required AddressAliases Aliases { get; init; }

    public DialFailures Failures { get; init; } = new();

    public BusyLinks BusyLinks { get; init; } = new(() => scheduler.MonotonicClock);

    /// <summary>Whether the actor, and all actors that it reaches, run only RaftAkka's code.</summary>
    public Func<bool> RunsNoUserCode { get; init; } = static () => false;

    public ClusterMap Map { get; } = new(settings.Seeds);

    /// <summary>The number of the latest request. Each retry of a request gets a new number.</summary>
    public long LastRequest { get; private set; }

    public long NextRequest() => ++LastRequest;

    /// <summary>Asks a server to accept this client.</summary>
    public void Connect(string address) => servers.At(Aliases.Resolve(address)).Tell(_connect, self);

    /// <summary>Schedules one flush of the waiting calls, after the messages that are in the mailbox now.</summary>
    public void ScheduleFlush() => _flush.Schedule(self);

    /// <summary>Call when the flush starts. Later calls need another one.</summary>
    public void OnFlush() => _flush.Clear();
}
