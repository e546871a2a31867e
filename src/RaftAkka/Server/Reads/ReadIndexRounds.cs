using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol;

namespace RaftAkka.Server.Reads;

/// <summary>
/// The waiting reads at a leader, and the rounds that confirm its leadership for them (dissertation §6.4).
/// Each leadership has its own object, and only counts answers of its own term.
/// </summary>
internal sealed class ReadIndexRounds
{
    private readonly Queue<Round> _inFlight = new();
    private readonly List<Answer> _answers = [];   // With so few entries a linear search is the fastest.
    private Readers _waiting = new();

    /// <summary>The latest round. Every message to a follower contains its number.</summary>
    public ReadRound Latest { get; private set; }

    /// <summary>The start time of the latest round.</summary>
    public TimeSpan LatestBegan { get; private set; }

    /// <summary>Whether reads are waiting for a round in progress.</summary>
    public bool IsInFlight => _inFlight.Count > 0;

    /// <summary>Whether reads are waiting for the next round.</summary>
    public bool HasWaiting => !_waiting.IsEmpty;

    /// <summary>All waiting reads, by round.</summary>
    public IEnumerable<Readers> All => _inFlight.Select(round => round.Readers).Append(_waiting);

    public void Add(QueuedRead read) => _waiting.Local.Add(read);

    /// <summary>Adds a read that the machine already has. It must be the first for its round.</summary>
    public void Add(HeldAnswer answer)
    {
        Invariant.Holds(!HasWaiting, "a round holds back one answer at most");
        _waiting.Held = answer;
    }

    /// <summary>
    /// Adds a follower's request. It replaces an earlier request of the same follower, whose reads it covers.
    /// </summary>
    public void Add(ServerId follower, ReadId id) => _waiting.Add(new FollowerRead(follower, id));

    /// <summary>Adds a question whether this server leads, which needs no index.</summary>
    public void Add(IActorRef requester) => _waiting.Requesters.Add(requester);

    /// <summary>Starts a round for all waiting reads.</summary>
    /// <param name="committed">The commit index, which covers everything that was acknowledged before now.</param>
    /// <param name="now">The current time.</param>
    public void Begin(LogIndex committed, TimeSpan now)
    {
        (Latest, LatestBegan) = (Latest.Next, now);
        if (_waiting.IsEmpty) return;

        // A round cannot confirm reads that arrive after its start, so later reads wait for the next one.
        _inFlight.Enqueue(new Round(Latest, committed, _waiting));
        _waiting = new Readers();
    }

    /// <summary>Call when a follower has answered a round in this term.</summary>
    public void OnAnswer(ServerId follower, ReadRound round)
    {
        if (Find(follower) is not { } answer) _answers.Add(new Answer(follower) { Round = round });
        else if (round > answer.Round) answer.Round = round;   // Answers may arrive out of order.
    }

    /// <summary>Whether a follower has answered a round or a later one.</summary>
    public bool HasAnswered(ServerId follower, ReadRound round) => Find(follower) is { } answer && answer.Round >= round;

    /// <summary>Whether a follower's request waits for a round in progress.</summary>
    public bool IsAwaitedBy(ServerId follower)
    {
        foreach (var round in _inFlight)
            foreach (var read in round.Readers.Followers)
                if (read.Follower == follower) return true;
        return false;
    }

    /// <summary>Takes the oldest round, if it is confirmed.</summary>
    public bool TryTake(Predicate<ReadRound> isConfirmed, out LogIndex index, out Readers readers)
    {
        (index, readers) = (LogIndex.Zero, _waiting);
        if (!_inFlight.TryPeek(out var oldest) || !isConfirmed(oldest.Number)) return false;

        (index, readers) = (oldest.Index, oldest.Readers);
        _inFlight.Dequeue();
        return true;
    }

    private Answer? Find(ServerId follower)
    {
        foreach (var answer in _answers)
            if (answer.Follower == follower) return answer;
        return null;
    }

    /// <summary>The waiting reads of one round.</summary>
    internal sealed class Readers
    {
        /// <summary>The answer to a read that the machine got before the round; null for none.</summary>
        public HeldAnswer? Held { get; set; }

        public List<QueuedRead> Local { get; } = [];

        public List<FollowerRead> Followers { get; } = [];

        /// <summary>Actors that only ask whether this server leads.</summary>
        public List<IActorRef> Requesters { get; } = [];

        public bool IsEmpty => Held is null && Local.Count == 0 && Followers.Count == 0 && Requesters.Count == 0;

        public void Add(FollowerRead read)
        {
            Followers.RemoveAll(known => known.Follower == read.Follower);
            Followers.Add(read);
        }
    }

    /// <summary>A follower's request for a read index.</summary>
    internal sealed record FollowerRead(ServerId Follower, ReadId Id);

    private sealed record Round(ReadRound Number, LogIndex Index, Readers Readers);

    private sealed class Answer(ServerId follower)
    {
        public ServerId Follower { get; } = follower;

        public ReadRound Round { get; set; }
    }
}
