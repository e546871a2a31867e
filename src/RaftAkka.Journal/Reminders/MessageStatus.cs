using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Where a paced message is in its <see cref="Lane"/>. The numbers are part of the format.</summary>
internal enum LaneStep
{
    None = 0,

    /// <summary>No claim finds it before its turn.</summary>
    Waiting = 1,

    /// <summary>A claim has taken it from the lane, and its recipient has yet to begin it.</summary>
    Invited = 2,

    Running = 3,
}

/// <summary>
/// What the journal knows about the attempts of a message or a reminder, from feature level 7 on. One that
/// succeeds at once never gets a status. Times are ticks.
/// </summary>
internal sealed record MessageStatus
{
    public const int ErrorBytesMax = 1536;

    /// <summary>The <see cref="OpenRuns"/> of a first run, which is only recorded if it is paced.</summary>
    public const int FirstRun = 1;

    /// <summary>The <see cref="OpenRuns"/> of a run after a claim without an outcome.</summary>
    public const int RepeatedRun = 2;

    /// <summary>The <see cref="OpenRuns"/> of a run with no other message beside it.</summary>
    public const int RunAlone = 3;

    public static readonly MessageStatus None = new();

    /// <summary>How often its handler has failed since the last retry by an operator.</summary>
    public int Failures { get; init; }

    /// <summary>The last error; empty if there is none.</summary>
    public string Error { get; init; } = "";

    public long ErrorTime { get; init; }

    public bool IsParked { get; init; }

    /// <summary>The number of its claims at its last outcome. Each later claim has none yet.</summary>
    public int SettledClaims { get; init; }

    /// <summary>Counts the runs in a row that have begun, and have not reported their end.</summary>
    public int OpenRuns { get; init; }

    /// <summary>The random number of the last of those runs; 0 without one.</summary>
    public long Run { get; init; }

    /// <summary>
    /// No run begins before a claim has seen the leader's clock pass this time, because a run is open, or
    /// because the handler has asked for it. 0 if nothing holds the message back.
    /// </summary>
    public long HeldUntil { get; init; }

    public LaneStep Step { get; init; }

    /// <summary>The name of its lane; empty without one.</summary>
    public string Lane { get; init; } = "";

    /// <summary>Orders the messages of a lane.</summary>
    public long Turn { get; init; }

    /// <summary>Whether its class is paused. Only answers to its recipient have this.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// How often its recipient had been erased when the message was parked for that reason; otherwise 0. An
    /// operator's retry keeps this number, so the message is then delivered, and not parked again.
    /// </summary>
    public int ParkedAtErase { get; init; }

    public bool IsFailing => !IsParked && (Failures > 0 || Error is not "");

    /// <summary>Whether an operator should look at it.</summary>
    public bool IsTroubled => IsParked || IsFailing;

    /// <summary>Whether a copy of the journal takes a part of it along.</summary>
    public bool IsCopied => IsTroubled || ParkedAtErase > 0;

    /// <summary>Whether an operator, a limit or its handler makes it wait, so that it is not late.</summary>
    public bool IsKeptWaiting => IsParked || IsPaused || HeldUntil > 0 || Step != LaneStep.None;

    public bool MayBegin => !IsParked && HeldUntil == 0 && Step != LaneStep.Waiting;

    public static MessageStatus Read(ref Unpacker fields) => new()
    {
        Failures = (int)fields.Number(int.MaxValue - 1),
        Error = StoredReminder.Text(ref fields, ErrorBytesMax),
        ErrorTime = fields.Number(StoredReminder.TicksMax),
        IsParked = fields.Number(1) == 1,
        SettledClaims = (int)fields.Number(int.MaxValue),
        OpenRuns = (int)fields.Number(RunAlone),
        Run = fields.Number(),
        HeldUntil = fields.Number(StoredReminder.TicksMax),
        Step = (LaneStep)fields.Number((long)LaneStep.Running),
        Lane = StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax),
        Turn = fields.Number(),
        IsPaused = fields.Number(1) == 1,
        ParkedAtErase = (int)fields.Number(int.MaxValue),
    };

    public Packer WriteTo(Packer fields) => fields
        .Number(Failures).Text(Error).Number(ErrorTime).Number(IsParked ? 1 : 0).Number(SettledClaims)
        .Number(OpenRuns).Number(Run).Number(HeldUntil).Number((long)Step).Text(Lane).Number(Turn)
        .Number(IsPaused ? 1 : 0).Number(ParkedAtErase);

    /// <summary>Frees its place in a lane, and ends its hold.</summary>
    public MessageStatus Released() => this with { HeldUntil = 0, Step = LaneStep.None, Lane = "", Turn = 0 };

    /// <summary>Whether it has only the part that a copy of the journal takes along.</summary>
    public bool IsImportable(long nextAttempt) =>
        IsCopied && (!IsParked || nextAttempt == StoredReminder.TicksMax)
        && this with { Failures = 0, Error = "", ErrorTime = 0, IsParked = false, ParkedAtErase = 0 } == None;
}
