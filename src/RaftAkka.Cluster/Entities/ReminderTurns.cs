using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Lets commands overtake a backlog of reminders. Once reminders have kept an entity busy for a while, the
/// next one goes to the back of the mailbox. All that arrive before it returns wait here, in their order.
/// </summary>
/// <param name="now">A monotonic clock.</param>
internal sealed class ReminderTurns(Func<TimeSpan> now)
{
    // After a pause for each reminder, a stream of commands would starve the reminders instead.
    public static readonly TimeSpan BusyMax = TimeSpan.FromMilliseconds(100);

    // After this long without a reminder, there is no backlog, and the next one keeps its position.
    public static readonly TimeSpan IdleMin = TimeSpan.FromMinutes(1);

    // A bounded mailbox or stash can drop the expected reminder, and the others must not wait for ever.
    public static readonly TimeSpan ReturnTimeout = TimeSpan.FromMinutes(1);

    private readonly Queue<Reminder> _waiting = [];
    private readonly HashSet<Guid> _waitingIds = [];
    private Reminder? _expected;
    private TimeSpan _expectedSince;
    private TimeSpan _busy;
    private TimeSpan _busyUntil;

    public enum Turn
    {
        /// <summary>Handle it, and then get the result of <see cref="TakeNext"/>.</summary>
        Now,

        /// <summary>Put it at the back of the mailbox.</summary>
        AfterCommands,

        /// <summary>It waits here.</summary>
        Later,
    }

    public Turn OnArrived(Reminder reminder)
    {
        // The journal repeats a long backlog, and those attempts are still ahead of the waiting commands.
        var isExpected = reminder.Id == _expected?.Id && reminder.Attempts == _expected.Attempts;
        if (_expected is not null && !isExpected && now() - _expectedSince < ReturnTimeout)
        {
            if (reminder.Id != _expected.Id && _waitingIds.Add(reminder.Id)) _waiting.Enqueue(reminder);
            return Turn.Later;
        }

        if (now() - _busyUntil >= IdleMin) _busy = TimeSpan.Zero;
        if (_busy < BusyMax) return Turn.Now;

        _busy = TimeSpan.Zero;
        Expect(reminder);
        return Turn.AfterCommands;
    }

    /// <returns>The reminder that must arrive next; null if none waits.</returns>
    public Reminder? TakeNext()
    {
        if (_waiting.TryDequeue(out var next)) _waitingIds.Remove(next.Id);
        Expect(next);
        return next;
    }

    public void OnHandled(TimeSpan duration)
    {
        _busy += duration;
        _busyUntil = now();
    }

    /// <summary>Those that have arrived, and have not had their turn.</summary>
    public IEnumerable<Reminder> Unhandled() => _expected is null ? [] : _waiting.Prepend(_expected);

    private void Expect(Reminder? reminder)
    {
        _expected = reminder;
        _expectedSince = now();
    }
}
