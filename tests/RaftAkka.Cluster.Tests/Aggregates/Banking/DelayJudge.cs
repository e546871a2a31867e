using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>Judges how long messages wait. A failed server or instance may delay them for any time.</summary>
internal sealed class DelayJudge(Action<string> onLate, ReminderSettings settings, Func<TimeSpan> now)
{
    // A claim, a notice, a load and a write, with the pause between two claims.
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(300);

    private Dictionary<PendingCredit, Wait> _oldest = [];
    private int _count;

    /// <summary>The longest that a message has waited beyond the claims and handlers before it.</summary>
    public TimeSpan MostLate { get; private set; }

    public void OnPending(IReadOnlyList<PendingCredit> pending)
    {
        _count = pending.Count;
        _oldest = pending.DistinctBy(one => (one.To, one.From)).Where(one => !one.IsParked)
            .ToDictionary(one => one, one => _oldest.GetValueOrDefault(one) ?? new Wait { ReadyAt = now() });
    }

    /// <summary>The oldest checked credits of an id may each be the one that has failed.</summary>
    public void OnCheckFailed(string id) => AllowBackoff(one => one.To == id);

    /// <summary>The backup may have a claim of each message, and its notice is long gone.</summary>
    public void OnRestore() => AllowBackoff(_ => true);

    /// <summary>Call it often, because a stranded message causes no command.</summary>
    public void Check()
    {
        var claims = TimeSpan.FromSeconds((double)_count / settings.MaxRate);
        foreach (var ofRecipient in _oldest.GroupBy(one => one.Key.To))
        {
            // A recipient runs one handler at a time, and its senders take turns.
            var checks = ofRecipient.Count(one => one.Key.Credit is CheckedCredit);
            foreach (var (message, wait) in ofRecipient)
            {
                var needed = claims + (2 * checks * FraudCheck.Duration);
                if (needed > wait.Allowed) wait.Allowed = needed;
                var late = now() - wait.ReadyAt - wait.Allowed;
                if (late > MostLate) MostLate = late;
                if (late > Latency) onLate($"{message} is {late} late");
            }
        }
    }

    private void AllowBackoff(Func<PendingCredit, bool> includes)
    {
        foreach (var (_, wait) in _oldest.Where(one => includes(one.Key)))
            wait.ReadyAt = now() + settings.MaxBackoff;
    }

    private sealed class Wait
    {
        /// <summary>
        /// When it became its sender's oldest, or when its last back-off ends at the latest.
        /// </summary>
        public TimeSpan ReadyAt { get; set; }

        /// <summary>The most time that the claims and handlers before it have needed since.</summary>
        public TimeSpan Allowed { get; set; }
    }
}
