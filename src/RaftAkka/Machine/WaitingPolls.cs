using Akka.Actor;
using RaftAkka.Protocol;

namespace RaftAkka.Machine;

/// <summary>A client's query that waits for a change.</summary>
/// <param name="open">The request that contains it.</param>
/// <param name="sequence">The query's number in the request.</param>
/// <param name="due">The time at which it is answered in any case.</param>
internal sealed class WaitingPoll(OpenRead open, SequenceNumber sequence, TimeSpan due)
{
    /// <summary>The request that contains it.</summary>
    public OpenRead Open => open;

    public IActorRef From => open.Read.From;

    public SequenceNumber Sequence => sequence;

    public TimeSpan Due => due;

    /// <summary>The state machine's part; null until it has begun.</summary>
    public ILongPoll? Poll { get; set; }

    /// <summary>Whether the time is over, so that the poll is answered in any case.</summary>
    public bool IsDue { get; set; }

    /// <summary>Whether the poll is in the queue of those to ask again.</summary>
    public bool IsWoken { get; set; }

    /// <summary>The poll's place among all; null if it has ended.</summary>
    public LinkedListNode<WaitingPoll>? Place { get; set; }
}

/// <summary>
/// The polls that wait for a change, the oldest first. All of them wait equally long, so the oldest is due first.
/// </summary>
internal sealed class WaitingPolls
{
    private readonly LinkedList<WaitingPoll> _all = [];
    private readonly Dictionary<IActorRef, HashSet<WaitingPoll>> _bySession = [];
    private readonly Queue<WaitingPoll> _woken = new();

    /// <summary>All polls, the oldest first.</summary>
    public IReadOnlyList<WaitingPoll> All => [.. _all];

    /// <summary>Whether the state machine may have answers.</summary>
    public bool HasWoken => _woken.Count > 0;

    /// <summary>The time at which the next poll is due; null if none waits.</summary>
    public TimeSpan? NextDue => _all.First?.Value.Due;

    public void Add(WaitingPoll poll)
    {
        poll.Place = _all.AddLast(poll);
        if (!_bySession.TryGetValue(poll.From, out var polls)) _bySession.Add(poll.From, polls = []);
        polls.Add(poll);
    }

    /// <summary>The state machine may have an answer for the poll.</summary>
    public void Wake(WaitingPoll poll)
    {
        // Not yet added: its first question comes in any case.
        if (poll.IsWoken || poll.Place is null) return;

        poll.IsWoken = true;
        _woken.Enqueue(poll);
    }

    /// <summary>Takes the next poll that was woken. It stays here until <see cref="Remove"/>.</summary>
    public WaitingPoll? TakeWoken()
    {
        while (_woken.TryDequeue(out var poll))
        {
            poll.IsWoken = false;
            if (poll.Place is not null) return poll;
        }

        return null;
    }

    /// <summary>Wakes the polls whose time is over.</summary>
    public void WakeDue(TimeSpan now)
    {
        foreach (var poll in _all)
        {
            if (poll.Due > now) return;

            poll.IsDue = true;
            Wake(poll);
        }
    }

    /// <summary>All polls of a session.</summary>
    public IReadOnlyList<WaitingPoll> Of(IActorRef session) => _bySession.TryGetValue(session, out var polls) ? [.. polls] : [];

    /// <summary>The poll has ended.</summary>
    public void Remove(WaitingPoll poll)
    {
        if (poll.Place is not { } place) return;

        _all.Remove(place);
        poll.Place = null;
        var others = _bySession[poll.From];
        others.Remove(poll);
        if (others.Count == 0) _bySession.Remove(poll.From);
    }
}
