using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// An acquired lock, permit, leadership, place in a barrier or queue item. It can end at any time: pass <see cref="Lost"/> to the work,
/// and protect each write with <see cref="Guard"/> or <see cref="Token"/>.
/// </summary>
public sealed class Hold : IAsyncDisposable
{
    private readonly KeptLease _lease;

    internal Hold(KeptLease lease, string key, long token) => (_lease, Key, Token) = (lease, key, token);

    /// <summary>The key that represents the hold in the store.</summary>
    public string Key { get; }

    /// <summary>
    /// The fencing token: the revision that created <see cref="Key"/>. Of two holds that exclude each other, the later one has the
    /// greater token.
    /// </summary>
    public long Token { get; }

    /// <summary>A condition for transactions. It is false once the store has ended the hold.</summary>
    public Condition Guard => Condition.Compare(Key, ConditionTarget.CreateRevision, Comparison.Equal, Token);

    /// <summary>Canceled on release, and without renewals a tenth of the time to live before the store can end the hold.</summary>
    public CancellationToken Lost => _lease.Lost;

    /// <summary>Whether the hold is valid now. It reads the clock, so it is also right after a pause of the process.</summary>
    public bool IsHeld => _lease.IsHeld;

    /// <summary>The time until <see cref="Lost"/> is canceled, unless a renewal succeeds.</summary>
    internal TimeSpan Remaining => _lease.Remaining;

    internal TimeSpan TimeToLive => _lease.TimeToLive;

    /// <summary>Releases the hold. Never throws: if the cluster does not answer, the hold expires. Safe to repeat.</summary>
    public ValueTask DisposeAsync() => _lease.DisposeAsync();
}
