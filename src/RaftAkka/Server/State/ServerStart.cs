using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.State;

/// <summary>The parameters for one start of a node's server.</summary>
internal sealed record ServerStart
{
    /// <summary>A number that is unique among the server's starts. Its request ids start there.</summary>
    public long Incarnation { get; init; }

    /// <summary>The founding id that this server gives a cluster without one, if it leads.</summary>
    public FoundingId NewFounding { get; init; }

    /// <summary>The founding id last recorded in the data directory; none if it is unknown.</summary>
    public FoundingId FoundingOfData { get; init; }

    /// <summary>Whether an endpoint in this process reads the server's state. It may start later.</summary>
    public Func<bool>? HasEndpoint { get; init; }

    /// <summary>
    /// Finds the addresses of the servers. Without it, a server neither joins nor heals by itself.
    /// </summary>
    public Func<Task<IReadOnlyList<string>>>? Discover { get; init; }

    /// <summary>Whether the server runs outside the Development environment and the test kit.</summary>
    public bool IsDeployed { get; init; }

    /// <summary>
    /// The backup target, which may hold an earlier cluster's backups; null if there is none.
    /// </summary>
    public IRestoreSource? Backups { get; init; }

    /// <summary>
    /// Whether to accept a log that belongs to the given server id. That id then replaces the one in the
    /// settings.
    /// </summary>
    public Predicate<ServerId>? AcceptsId { get; init; }

    /// <summary>
    /// The corruption that the previous start found in the log; null if none. If set, the log is not opened.
    /// </summary>
    public FoundDamage? Damage { get; init; }

    /// <summary>
    /// The disk id for a new log, which is created after the old data is moved aside; null to open the
    /// existing log.
    /// </summary>
    public DiskId? NewDisk { get; init; }

    /// <summary>
    /// The earliest time at which the server may ask for a new identity. It is delayed after many repairs.
    /// </summary>
    public TimeSpan RejoinsAfter { get; init; }
}

/// <summary>The server asks its node to start it again under another id.</summary>
/// <param name="Id">The id.</param>
/// <param name="NewDisk">As <see cref="ServerStart.NewDisk"/>.</param>
internal sealed record RestartAs(ServerId Id, DiskId? NewDisk) : INoSerializationVerificationNeeded
{
    /// <summary>Whether the present state machine may have applied entries.</summary>
    public bool IsMachineUsed { get; init; }
}
