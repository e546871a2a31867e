using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Where a paced message is in its <see cref="Lane"/>. The numbers are part of the format.</summary>
internal enum LaneStep
{
    None = 0,

    /// <summary>No claim finds the message until the lane invites it.</summary>
    Waiting = 1,

    /// <summary>
    /// A claim has taken the message from the lane, and its recipient has not started it yet.
    /// </summary>
    Invited = 2,

    Running = 3,
}

/// <summary>
/// What the journal knows about the attempts of a message or a reminder, from feature level 7 on. A message
/// that succeeds at its first attempt never gets a status. Times are ticks.
/// </summary>
internal sealed record MessageStatus
{
    public const int ErrorBytesMax = 1536;

    /// <summary>The <see cref="OpenRuns"/> of a first run, which is only recorded if it is paced.</summary>
    public const int FirstRun = 1;

    /// <summary>The <see cref="OpenRuns"/> of a run after a claim without an outcome.</summary>
    public const int RepeatedRun = 2;

    /// <summary>
    /// The <see cref="OpenRuns"/> of a run during which its instance runs no other message.
    /// </summary>
    public const int RunAlone = 3;

    public static readonly MessageStatus None = new();

    /// <summary>How often its handler has failed since the last retry by an operator.</summary>
    public int Failures { get; init; }

    /// <summary>The last error; empty if there is none.</summary>
    public string Error { get; init; } = "";

    public long ErrorTime { get; init; }

    public bool IsParked { get; init; }

    /// <summary>
    /// The number of claims when the last outcome was recorded. Later claims have no outcome yet.
    /// </summary>
    public int SettledClaims { get; init; }

    /// <summary>The number of consecutive runs that started and never reported their end.</summary>
    public int OpenRuns { get; init; }

    /// <summary>The random number of the last of those runs; 0 without one.</summary>
    public long Run { get; init; }

    /// <summary>
    /// No run starts until a claim sees the leader's clock pass this time. It is set while a run is open, or
    /// if the handler has asked for a delay. 0 if nothing holds the message back.
    /// </summary>
    public long HeldUntil { get; init; }

    public LaneStep Step { get; init; }

    /// <summary>The name of its lane; empty without one.</summary>
    public string Lane { get; init; } = "";

    /// <summary>Orders the messages of a lane.</summary>
    public long Turn { get; init; }

    /// <summary>Whether its class is paused. It is only set in answers to its recipient.</summary>
    public bool IsPaused { get; init; }

    /// <summary>
    /// How often its recipient had been erased when the message was parked for that reason; otherwise 0. An
    /// operator's retry keeps this number, so the message is then delivered, and not parked again.
    /// </summary>
    public int ParkedAtErase { get; init; }

    public bool IsFailing => !IsParked && (Failures > 0 || Error is not "");

    /// <summary>Whether an operator should look at it.</summary>
    public bool IsTroubled => IsParked || IsFailing;

    /// <summary>Whether a journal export includes part of this status.</summary>
    public bool IsCopied => IsTroubled || ParkedAtErase > 0;

    /// <summary>
    /// Whether an operator, a limit or its handler delays the message on purpose, so that it is not overdue.
    /// </summary>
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

    /// <summary>Returns the status without its place in a lane and without <c>HeldUntil</c>.</summary>
    public MessageStatus Released() => this with { HeldUntil = 0, Step = LaneStep.None, Lane = "", Turn = 0 };

    /// <summary>Whether only the properties that a journal export includes are set.</summary>
    public bool IsImportable(long nextAttempt) =>
        IsCopied && (!IsParked || nextAttempt == StoredReminder.TicksMax)
        && this with { Failures = 0, Error = "", ErrorTime = 0, IsParked = false, ParkedAtErase = 0 } == None;
}
