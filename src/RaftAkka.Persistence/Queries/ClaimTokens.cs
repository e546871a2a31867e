namespace RaftAkka.Persistence.Queries;

/// <summary>
/// The random numbers with which workers claim their slices. A pause keeps nothing of a claim but its token,
/// so the highest tokens say that a handler may run although the worker has no events left. A worker of 0.3.0
/// draws one of them once in 2^31 claims, and a pause then merely waits for its confirmation.
/// </summary>
internal static class ClaimTokens
{
    private const long FirstToConfirm = long.MaxValue - uint.MaxValue;

    public static long Draw(Random random, bool mustConfirmPause) => mustConfirmPause
        ? random.NextInt64(FirstToConfirm, long.MaxValue)
        : random.NextInt64(1, FirstToConfirm);

    public static bool MustConfirmPause(long token) => token >= FirstToConfirm;
}
