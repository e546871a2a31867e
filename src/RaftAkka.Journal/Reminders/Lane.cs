using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>The concurrency and rate limit for one message type at one class of aggregates.</summary>
/// <param name="Name">Identifies the lane within its class.</param>
/// <param name="Concurrent">The most handlers that run at once.</param>
/// <param name="Interval">The mean number of ticks between two handler starts; 0 for no rate limit.</param>
internal sealed record Pace(string Name, long Concurrent, long Interval)
{
    public const long IntervalMax = 2 * TimeSpan.TicksPerDay;

    /// <summary>
    /// A handler may start this much later than its slot without delaying the next ones, because the latency
    /// from the journal to a handler varies.
    /// </summary>
    public const long Tolerance = 100 * TimeSpan.TicksPerMillisecond;

    /// <summary>
    /// How long an invited message keeps its position in the lane while its recipient is busy, in ticks.
    /// </summary>
    public long RecipientTimeout { get; init; }

    /// <summary>
    /// The handlers that start within one second use slots from that second and from the tolerance before it.
    /// So the permitted number of slots is spread over both.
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
/// Throttles the messages of one <see cref="Reminders.Pace"/>. Claims release (invite) the waiting messages
/// at that rate. An invitation may be late or lost, so each handler start also needs a time slot of its own.
/// </summary>
internal sealed class Lane(Pace pace)
{
    // Invitations that are due in quick succession share a claim, and their messages share reads and writes.
    private const long InvitationStep = 30 * TimeSpan.TicksPerMillisecond;

    // Both times are on the leader's clock.
    private long _nextInvitation;
    private long _nextBeginning;

    public Pace Pace { get; private set; } = pace;

    public long Waiting { get; set; }

    /// <summary>The number of its messages that are invited or running.</summary>
    public long Active { get; set; }

    /// <summary>
    /// No waiting message has a lower turn. Scans start here, because the engine skips deleted keys slowly.
    /// </summary>
    public long FirstTurn { get; set; }

    /// <summary>The <c>QueueTime.Now</c> at which the rate allows the next invitation.</summary>
    public long ClaimTime { get; private set; }

    /// <summary>Whether a message is waiting, and only the rate limit holds it back.</summary>
    public bool NeedsClaim => Waiting > 0 && Active < Pace.Concurrent;

    // Starts at the current time, because a claim from time 0 would scan all deleted keys of its queue.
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

    /// <summary>
    /// Also shortens a wait that was computed from a clock that was ahead, or from a lower rate.
    /// </summary>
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

    /// <param name="isInvited">If false, the message must not overtake the waiting ones.</param>
    /// <param name="time">The time of the command.</param>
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
        // The upper bound shortens a wait that was computed from a clock that was ahead, or from a lower
        // rate.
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
