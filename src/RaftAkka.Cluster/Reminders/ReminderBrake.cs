using System.Text;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Limits the reminders of one queue that this node has sent, and that are not acknowledged yet. A mailbox
/// does not show their number, because a region forwards at once and a persistent actor stashes. The journal
/// does, wherever a reminder is acknowledged, canceled or replaced. One caller at a time.
/// </summary>
internal sealed class ReminderBrake(string queue, ReminderStore store, ReminderSettings settings)
{
    // Forgetting a write-off only makes the reminder count again.
    private const int WrittenOffMax = 100_000;

    // Reading reminders again costs the leader. So a read is followed by a pause, which grows by a tick for
    // each byte that it has returned: 10 MB or 10,000 small reminders a second.
    private const int ReadBytesMin = 1000;

    // About what a reminder takes in a mailbox beyond its bytes.
    private const int ObjectBytes = 500;

    private readonly byte[] _queue = Encoding.UTF8.GetBytes(queue);
    private readonly Dictionary<ReminderId, Sent> _unacknowledged = [];
    private readonly Dictionary<ReminderId, Sent> _retried = [];
    private readonly HashSet<ReminderId> _writtenOff = [];
    private long _lastNumber;
    private long _lastNumberAtWriteOff;
    private TimeSpan _nextRead;
    private TimeSpan? _stalledSince;
    private TimeSpan _stallTimeout = settings.MinBackoff;

    // While this is positive, new reminders are written off as they are sent.
    private long _creditBytes;
    private bool _hasGivenCredit;

    private TimeSpan Now => store.Clock.GetElapsedTime(0);

    private int Limit => settings.UnacknowledgedMax;

    // The number of unacknowledged retries, and of the reminders in one write-off.
    private int Share => Limit / 5;

    /// <summary>Whether the next claim must wait.</summary>
    public async Task<bool> IsOnAsync(CancellationToken token)
    {
        if ((_unacknowledged.Count >= Limit || _retried.Count >= Share) && Now >= _nextRead)
        {
            RemoveAllBut(await FindPendingAsync(token).ConfigureAwait(false));
            WriteOffIfStalled();
        }

        return _unacknowledged.Count >= Limit;
    }

    /// <summary>
    /// Whether to send a claimed reminder. The earlier attempts may still wait for a slow recipient, so only
    /// a share of the retries is sent, until their back-off is at its maximum.
    /// </summary>
    public bool MaySend(ClaimedReminder claimed) => !IsEarlyRetry(claimed) || _retried.Count < Share;

    /// <param name="claimed">A reminder that can be sent.</param>
    /// <param name="isSent">False if this attempt was left out.</param>
    public void Add(ClaimedReminder claimed, bool isSent)
    {
        var id = new ReminderId(claimed.Reminder.Token, claimed.Reminder.Due);
        var number = _unacknowledged.TryGetValue(id, out var earlier) ? earlier.Number : ++_lastNumber;
        var sent = new Sent(number, claimed.Position, ReminderStore.BytesOf(claimed.Reminder));
        if (_creditBytes > 0 && !_unacknowledged.ContainsKey(id) && _writtenOff.Add(id))
            _creditBytes -= sent.Bytes + ObjectBytes;
        if (!_writtenOff.Contains(id)) _unacknowledged[id] = sent;

        if (!IsEarlyRetry(claimed)) _retried.Remove(id);
        else if (isSent || _retried.ContainsKey(id)) _retried[id] = sent;
    }

    private bool IsEarlyRetry(ClaimedReminder claimed) => claimed.Reminder.Attempts > 1
        && settings.MinBackoff.Ticks * Math.Pow(2, claimed.Reminder.Attempts - 1) < settings.MaxBackoff.Ticks;

    private async Task<HashSet<ReminderId>> FindPendingAsync(CancellationToken token)
    {
        var known = _unacknowledged.Values.Union(_retried.Values).ToList();
        var pending = new HashSet<ReminderId>();
        var bytes = 0L;
        foreach (var some in known.Chunk(ReminderStore.ReadableAtOnce(known.Max(sent => sent.Bytes))))
        {
            var positions = Array.ConvertAll(some, sent => sent.Position);
            foreach (var reminder in await store.ReadAsync(_queue, positions, token).ConfigureAwait(false))
            {
                pending.Add(new ReminderId(reminder.Token, reminder.Due));
                bytes += Math.Max(reminder.Message.Length, ReadBytesMin);
            }
        }

        _nextRead = Now + new TimeSpan(bytes);
        return pending;
    }

    private void RemoveAllBut(HashSet<ReminderId> pending)
    {
        foreach (var id in _retried.Keys)
            if (!pending.Contains(id)) _retried.Remove(id);

        foreach (var (id, sent) in _unacknowledged)
        {
            if (pending.Contains(id)) continue;

            _unacknowledged.Remove(id);
            _stalledSince = null;

            // The recipients have passed the reminders that were written off, so they are not merely slow.
            if (sent.Number <= _lastNumberAtWriteOff) continue;

            _stallTimeout = settings.MinBackoff;
            _hasGivenCredit = false;
        }
    }

    // A recipient may acknowledge late or never, and still wait for more reminders. So the first stall gives
    // it as many as the heap can spare. But it may be stuck instead, so each write-off without an answer
    // doubles the wait for the next.
    private void WriteOffIfStalled()
    {
        if (_unacknowledged.Count < Limit) return;

        _stalledSince ??= Now;
        if (Now - _stalledSince < _stallTimeout) return;

        if (_writtenOff.Count >= WrittenOffMax) _writtenOff.Clear();
        var oldest = _unacknowledged.OrderBy(entry => entry.Value.Number).SkipLast(Limit - Share).ToList();
        foreach (var (id, _) in oldest)
        {
            _unacknowledged.Remove(id);
            _writtenOff.Add(id);
        }

        if (!_hasGivenCredit) _creditBytes = settings.StallCreditBytes;
        _hasGivenCredit = true;
        _lastNumberAtWriteOff = _lastNumber;
        _stalledSince = null;
        _stallTimeout = _stallTimeout < settings.MaxBackoff / 2 ? _stallTimeout * 2 : settings.MaxBackoff;
    }

    /// <summary>The same in all attempts.</summary>
    private readonly record struct ReminderId(long Token, long Due);

    /// <param name="Number">Orders the reminders by the time since which they count.</param>
    /// <param name="Position">Where the last claim has put it.</param>
    /// <param name="Bytes">Its size in an answer of the journal, at most.</param>
    private readonly record struct Sent(long Number, QueuePosition Position, int Bytes);
}
