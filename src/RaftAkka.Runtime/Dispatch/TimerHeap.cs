using Akka.Actor;

namespace RaftAkka.Dispatch;

/// <summary>Timers in the order of their times, and then of their arrival. Not thread-safe.</summary>
internal sealed class TimerHeap
{
    private const int SweepAtLeast = 64;

    private PriorityQueue<Timer, (TimeSpan Due, long Number)> _timers = new();
    private long _added;
    private int _sweepAt = SweepAtLeast;

    /// <summary>How many timers it holds, including cancelled ones that it has not dropped yet.</summary>
    public int Count => _timers.Count;

    public void Add(TimeSpan due, TimeSpan? interval, Action action, ICancelable? cancelable)
    {
        // Most timeouts are cancelled long before they are due, and would keep their messages until then.
        if (_timers.Count >= _sweepAt)
        {
            _timers = new(_timers.UnorderedItems.Where(item => !item.Element.IsCancelled));
            _sweepAt = SweepAtLeast + (2 * _timers.Count);
        }

        _timers.Enqueue(new Timer(action, interval, cancelable), (due, _added++));
    }

    /// <summary>The time of the first timer that is not cancelled; null if there is none.</summary>
    public TimeSpan? NextDue()
    {
        while (_timers.TryPeek(out var timer, out var place))
        {
            if (!timer.IsCancelled) return place.Due;

            _timers.Dequeue();
        }

        return null;
    }

    /// <summary>Takes the first action that is due; null if none is.</summary>
    /// <remarks>A repeating timer keeps its rate, but skips the times that it missed in a pause.</remarks>
    public Action? TakeDue(TimeSpan now)
    {
        if (NextDue() is not { } due || due > now) return null;

        var timer = _timers.Dequeue();
        if (timer.Interval is { } interval)
            _timers.Enqueue(timer, (due + interval > now ? due + interval : now + interval, _added++));
        return timer.Action;
    }

    /// <summary>Empties the heap, and returns the actions that are not cancelled, in their order.</summary>
    public List<Action> TakeAll()
    {
        var actions = new List<Action>();
        while (NextDue() is not null) actions.Add(_timers.Dequeue().Action);
        return actions;
    }

    private sealed record Timer(Action Action, TimeSpan? Interval, ICancelable? Cancelable)
    {
        public bool IsCancelled => Cancelable is { IsCancellationRequested: true };
    }
}
