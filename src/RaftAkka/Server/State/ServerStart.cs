using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.State;

/// <summary>How a node starts its server this time.</summary>
internal sealed record ServerStart
{
    /// <summary>A number that is unique among the server's starts. Its request ids start there.</summary>
    public long Incarnation { get; init; }

    /// <summary>The founding id that this server gives a cluster without one, if it leads.</summary>
    public FoundingId NewFounding { get; init; }

    /// <summary>The founding id that the data directory had last; none if it is unknown.</summary>
    public FoundingId FoundingOfData { get; init; }

    /// <summary>Whether an endpoint in this process reads the server's state. It may start later.</summary>
    public Func<bool>? HasEndpoint { get; init; }

    /// <summary>
    /// Finds the addresses of the servers. Without it, a server neither joins nor heals by itself.
    /// </summary>
    public Func<Task<IReadOnlyList<string>>>? Discover { get; init; }

    /// <summary>Whether the server runs outside Development and the test kit.</summary>
    public bool IsDeployed { get; init; }

    /// <summary>The backups that may exist of an earlier cluster; null without a backup target.</summary>
    public IRestoreSource? Backups { get; init; }

    /// <summary>
    /// Whether the log may belong to another id, which then replaces the one in the settings.
    /// </summary>
    public Predicate<ServerId>? AcceptsId { get; init; }

    /// <summary>
    /// The damage that the last server has found in the log, which stays closed; null if none.
    /// </summary>
    public FoundDamage? Damage { get; init; }

    /// <summary>
    /// The id of a new log, before which the old data is set aside; null to open the present one.
    /// </summary>
    public DiskId? NewDisk { get; init; }

    /// <summary>
    /// The time before which the server asks for no new identity, because it has needed many.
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
