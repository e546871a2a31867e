using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Actors;

/// <summary>A request about leases. The methods of <see cref="KeyValueClient"/> have the details.</summary>
public abstract record LeaseMessage : INoSerializationVerificationNeeded
{
    private protected LeaseMessage()
    {
    }

    /// <summary>As in <see cref="KeyValueClient.WithLeasePrefix"/>. Default: none.</summary>
    public Bytes? LeasePrefix { get; init; }
}

/// <summary>Creates a lease. The result is its <see cref="LeaseId"/>.</summary>
/// <param name="TimeToLive">How long the lease lasts without a renewal.</param>
/// <param name="Id">An id that was never used. Default: a random one.</param>
public sealed record LeaseGrant(TimeSpan TimeToLive, LeaseId Id = default) : LeaseMessage;

/// <summary>
/// Restarts the time to live of leases. The result is an <see cref="IReadOnlyList{T}"/> with the
/// <see cref="LeaseId"/> of each lease that no longer exists.
/// </summary>
/// <param name="Leases">The leases.</param>
public sealed record LeaseRenew(IReadOnlyCollection<LeaseId> Leases) : LeaseMessage;

/// <summary>Ends a lease, and deletes its keys. The result is a <see cref="DeleteResult"/>.</summary>
/// <param name="Lease">The lease.</param>
public sealed record LeaseRevoke(LeaseId Lease) : LeaseMessage;

/// <summary>Reads a lease. The result is <see cref="LeaseDetails"/> or a <see cref="NullResult"/>.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="AfterKey">The last key of the previous page; null for the first page.</param>
public sealed record LeaseGet(LeaseId Lease, Bytes? AfterKey = null) : LeaseMessage;

/// <summary>
/// Reads one page of the leases. The result is an <see cref="IReadOnlyList{T}"/> of <see cref="LeaseInfo"/>.
/// </summary>
/// <param name="After">The last lease of the previous page; none for the first page.</param>
public sealed record LeaseList(LeaseId After = default) : LeaseMessage;
