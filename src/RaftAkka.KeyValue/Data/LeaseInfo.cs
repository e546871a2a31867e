namespace RaftAkka.KeyValue.Data;

/// <summary>The state of a lease in the store.</summary>
/// <param name="Id">The id.</param>
/// <param name="TimeToLive">How long the lease lasts after a grant or a renewal.</param>
/// <param name="Remaining">
/// The time that was left at the last tick of the log's clock, or later. Less is left now, so a holder must not rely on it.
/// </param>
/// <param name="KeyCount">The number of attached keys.</param>
public sealed record LeaseInfo(LeaseId Id, TimeSpan TimeToLive, TimeSpan Remaining, int KeyCount);

/// <summary>A lease with one page of its keys.</summary>
/// <param name="Lease">The lease.</param>
/// <param name="Keys">The keys, sorted by their bytes.</param>
/// <param name="HasMore">Whether more keys follow the last one.</param>
public sealed record LeaseDetails(LeaseInfo Lease, IReadOnlyList<ReadOnlyMemory<byte>> Keys, bool HasMore)
{
    /// <summary>Describes the lease and its first ten keys.</summary>
    public override string ToString() =>
        $"LeaseDetails {{ Lease = {Lease}, Keys = {ResultText.List([.. Keys.Select(ResultText.Key)])}, HasMore = {HasMore} }}";
}
