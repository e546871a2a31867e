using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// Paced messages need many claims a second, and each is a write. So an instance that keeps losing them to
/// another one pauses its own. The winner also takes all other messages of the class.
/// </summary>
internal sealed class LostClaims
{
    // One claim of the winner can come a moment too early, which must not make it pause too.
    private const int LossesBeforePause = 2;

    // After a claim that has found messages, the journal asks for the next one within this time.
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(50);

    // If the winner dies, messages wait so much longer.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private int _losses;

    public TimeSpan PauseAfter(RemindersClaimed claim)
    {
        var isLost = claim.Positions is [] && claim.First - claim.LeaderTime <= Soon.Ticks;
        _losses = isLost ? Math.Min(_losses + 1, LossesBeforePause) : 0;
        return _losses == LossesBeforePause ? Pause : TimeSpan.Zero;
    }
}
