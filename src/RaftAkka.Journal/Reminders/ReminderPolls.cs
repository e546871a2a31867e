using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// The long polls at this server that wait for a change in the time of a queue's first reminder.
/// </summary>
/// <param name="encode">Serializes an answer.</param>
internal sealed class ReminderPolls(Func<QueueStart, byte[]> encode)
{
    private readonly Dictionary<string, HashSet<Poll>> _waiting = new(StringComparer.Ordinal);
    private readonly Func<QueueStart, byte[]> _encode = encode;
    private IStateReader? _state;
    private Pauses _pauses = Pauses.None;

    /// <summary>Call it when the state is opened, and when the pauses have changed.</summary>
    public void OnOpened(IStateReader state)
    {
        (_state, _pauses) = (state, Pauses.ReadFrom(state));
        foreach (var queue in _waiting.Keys.ToArray()) OnChanged(queue, FirstOf(queue));
    }

    public void OnChanged(string queue, long first)
    {
        if (!_waiting.Remove(queue, out var polls)) return;

        foreach (var poll in polls) poll.Wake(first);
    }

    public ILongPoll Begin(PollReminders request, Action wake)
    {
        var queue = System.Text.Encoding.UTF8.GetString(request.Queue.Span);
        var first = FirstOf(queue);
        var poll = new Poll(this, queue, first, first != request.KnownFirst, wake);
        if (!_waiting.TryGetValue(queue, out var polls)) _waiting[queue] = polls = [];
        polls.Add(poll);
        return poll;
    }

    // Reports an unknown queue as overdue, so that the node sends a claim, which adds the queue.
    private long FirstOf(string queue) =>
        _state is null || ReminderTable.FindQueue(_state, queue) is not { } found ? 0
        : _pauses.Covers(queue) ? ReminderQueue.Empty.Time
        : found.First.Time;

    private sealed class Poll(ReminderPolls owner, string queue, long first, bool hasNews, Action wake)
        : ILongPoll
    {
        public void Wake(long time)
        {
            (first, hasNews) = (time, true);
            wake();
        }

        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            answer = hasNews ? Answer() : default;
            return hasNews;
        }

        public ReadOnlyMemory<byte> Answer() => owner._encode(new QueueStart(first));

        public void Dispose()
        {
            if (owner._waiting.TryGetValue(queue, out var polls) && polls.Remove(this) && polls.Count == 0)
                owner._waiting.Remove(queue);
        }
    }
}
