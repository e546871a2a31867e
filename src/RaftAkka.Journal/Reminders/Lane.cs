using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>The limit of one type of messages at one class of aggregates.</summary>
/// <param name="Name">Tells the lanes of a class apart.</param>
/// <param name="Concurrent">The most handlers that run at once.</param>
/// <param name="Interval">The mean ticks between two beginnings; 0 for any rate.</param>
internal sealed record Pace(string Name, long Concurrent, long Interval)
{
    public const long IntervalMax = 2 * TimeSpan.TicksPerDay;

    /// <summary>
    /// A beginning may be so much later than its slot without delaying the next ones, because the way from
    /// the journal to a handler takes a varying time.
    /// </summary>
    public const long Tolerance = 100 * TimeSpan.TicksPerMillisecond;

    /// <summary>The ticks for which an invited message keeps its turn while its recipient is busy.</summary>
    public long RecipientTimeout { get; init; }

    /// <summary>
    /// The beginnings of one second have their slots in that second and the tolerance before it. So the
    /// limit's number of slots must fill both.
    /// </summary>
    public static long IntervalOf(double perSecond) =>
        (long)Math.Ceiling((TimeSpan.TicksPerSecond + Tolerance) / perSecond);

    public static Pace Read(ref Unpacker fields) =>
        new Pace(
            StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax), fields.Number(),
            fields.Number(IntervalMax)) is { Name: not "", Concurrent: > 0 } pace
            ? pace with { RecipientTimeout = fields.Number() }
            : throw new InvalidDataException("a limit of messages has no name, or lets no handler run");

    public Packer WriteTo(Packer fields) =>
        fields.Text(Name).Number(Concurrent).Number(Interval).Number(RecipientTimeout);
}

/// <summary>
/// Decides when the messages of one <see cref="Reminders.Pace"/> may go on. Claims invite the waiting ones
/// at that pace. An invitation may be late or lost, so each beginning needs a slot of its own.
/// </summary>
internal sealed class Lane(Pace pace)
{
    // Invitations that are due in quick succession share a claim, and their messages share reads and writes.
    private const long InvitationStep = 30 * TimeSpan.TicksPerMillisecond;

    // Both are times of the leader.
    private long _nextInvitation;
    private long _nextBeginning;

    public Pace Pace { get; private set; } = pace;

    public long Waiting { get; set; }

    /// <summary>The number of its messages that are invited or running.</summary>
    public long Active { get; set; }

    /// <summary>No waiting message has a lower turn. The engine skips deleted keys slowly.</summary>
    public long FirstTurn { get; set; }

    /// <summary>The time of the queue at which the rate allows the next invitation.</summary>
    public long ClaimTime { get; private set; }

    /// <summary>Whether only the rate keeps a waiting message from its invitation.</summary>
    public bool NeedsClaim => Waiting > 0 && Active < Pace.Concurrent;

    // A claim that began at the time 0 would pass all deleted keys of its queue.
    public static Lane Open(Pace pace, QueueTime time) => new(pace) { ClaimTime = time.Now };

    public static Lane Read(ref Unpacker fields) => new(Pace.Read(ref fields))
    {
        _nextInvitation = fields.Number(),
        _nextBeginning = fields.Number(),
        Waiting = fields.Number(),
        Active = fields.Number(),
        FirstTurn = fields.Number(),
        ClaimTime = fields.Number(),
    };

    public Packer WriteTo(Packer fields) => Pace.WriteTo(fields)
        .Number(_nextInvitation).Number(_nextBeginning).Number(Waiting).Number(Active).Number(FirstTurn)
        .Number(ClaimTime);

    /// <summary>It also ends the wait for a clock that was ahead, or for a rate that was lower.</summary>
    public void SetPace(Pace next, QueueTime time)
    {
        Pace = next;
        ClaimTime = Math.Min(ClaimTime, time.After(Math.Max(next.Interval, InvitationStep)));
    }

    public bool IsIdle(QueueTime time) => Waiting + Active == 0 && _nextBeginning <= time.OfLeader;

    public bool TryInvite(QueueTime time)
    {
        var isInvited = NeedsClaim && TryTakeSlot(ref _nextInvitation, time, Pace.Tolerance / 2);
        SetClaimTime(time);
        return isInvited;
    }

    /// <param name="isInvited">Otherwise the message must not overtake those that wait.</param>
    /// <param name="time">That of the command.</param>
    public bool TryBegin(bool isInvited, QueueTime time)
    {
        if (!isInvited && (Waiting > 0 || Active >= Pace.Concurrent)) return false;

        var hasSlot = TryTakeSlot(ref _nextBeginning, time, Pace.Tolerance);
        if (hasSlot && isInvited) return true;

        _nextInvitation = _nextBeginning;
        SetClaimTime(time);
        return hasSlot;
    }

    private bool TryTakeSlot(ref long next, QueueTime time, long tolerance)
    {
        // The upper bound ends the wait for a clock that was ahead, or for a rate that was lower.
        next = Math.Clamp(next, Math.Max(time.OfLeader - tolerance, 0), time.OfLeader + Pace.Interval);
        if (next > time.OfLeader) return false;

        next += Pace.Interval;
        return true;
    }

    private void SetClaimTime(QueueTime time)
    {
        var wait = Math.Min(_nextInvitation - time.OfLeader, Pace.Interval);
        ClaimTime = time.After(wait > 0 ? Math.Max(wait, InvitationStep) : 0);
    }
}
