using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Delivering;

/// <summary>
/// Throttled messages need many claims a second, and each claim is a write. So an instance whose claims keep
/// losing to another instance backs off. The winner then also claims all other messages of the class.
/// </summary>
internal sealed class LostClaims
{
    // The winner's claim can be empty once, by coming slightly too early. That must not make the winner back
    // off too.
    private const int LossesBeforePause = 2;

    // After a claim that has found messages, the journal asks for the next one within this time.
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(50);

    // If the winning instance dies, messages are delayed by up to this long.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private int _losses;

    public TimeSpan PauseAfter(RemindersClaimed claim)
    {
        var isLost = claim.Positions is [] && claim.First - claim.LeaderTime <= Soon.Ticks;
        _losses = isLost ? Math.Min(_losses + 1, LossesBeforePause) : 0;
        return _losses == LossesBeforePause ? Pause : TimeSpan.Zero;
    }
}
