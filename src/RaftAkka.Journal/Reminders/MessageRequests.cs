using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>What a <see cref="MessageEdit"/> does. The numbers are part of the format.</summary>
internal enum MessageAction
{
    /// <summary>Puts the message in the lane of its limit, if it is its sender's oldest.</summary>
    Enqueue = 0,

    /// <summary>Records a run before it begins. A paced message that must wait is enqueued instead.</summary>
    Begin = 1,

    /// <summary>Ends a run with an error.</summary>
    Fail = 2,

    /// <summary>Ends a run whose handler has asked for a delay.</summary>
    Defer = 3,

    /// <summary>Ends a run that has stored nothing, through no fault of the message.</summary>
    End = 4,

    /// <summary>Resets the message's failures, unparks it, and makes it due now.</summary>
    Retry = 5,

    Park = 6,

    /// <summary>Removes the message, and makes its sender's next message due now.</summary>
    Drop = 7,

    /// <summary>
    /// Parks the message with an error, because its recipient is erased. This happens once per erase.
    /// </summary>
    ParkAfterErase = 8,
}

/// <summary>An instance's report or an operator's action for one pending message or reminder.</summary>
/// <param name="Action">What it does.</param>
/// <param name="Message">Only its recipient, key, token and due time are used.</param>
internal sealed record MessageEdit(MessageAction Action, StoredReminder Message)
{
    /// <summary>The <see cref="MessageStatus.Run"/> that begins or ends; 0 if it is unrecorded.</summary>
    public long Run { get; init; }

    /// <summary>
    /// Depending on the action: the new <see cref="MessageStatus.OpenRuns"/>, the number of failures to add,
    /// or the number of erases.
    /// </summary>
    public int Count { get; init; }

    /// <summary>
    /// The ticks until the next attempt. When a run begins, this is how long it holds its message.
    /// </summary>
    public long Delay { get; init; }

    public string Error { get; init; } = "";

    public Pace? Pace { get; init; }

    public static byte[] Encode(IEnumerable<MessageEdit> edits)
    {
        using var fields = new Packer();
        foreach (var edit in edits)
        {
            var (action, message) = edit;
            fields.Number((long)action).Text(message.Recipient).Text(message.Key).Number(message.Token);
            fields.Number(message.Due).Number(edit.Run).Number(edit.Count).Number(edit.Delay);
            fields.Text(edit.Error).Number(edit.Pace is null ? 0 : 1);
            edit.Pace?.WriteTo(fields);
        }

        return fields.ToArray();
    }

    /// <exception cref="InvalidDataException">The edits are invalid.</exception>
    public static List<MessageEdit> ReadAll(ReadOnlySpan<byte> bytes)
    {
        var all = new List<MessageEdit>();
        for (var fields = new Unpacker(bytes); fields.HasMore;)
        {
            if (all.Count == JournalLimits.ReminderEditsMax)
                throw new InvalidDataException($"a command changes at most {all.Count} messages");

            all.Add(Read(ref fields));
        }

        return all;
    }

    private static MessageEdit Read(ref Unpacker fields)
    {
        var action = (MessageAction)fields.Number((long)MessageAction.ParkAfterErase);
        var message = new StoredReminder(
            StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax),
            StoredReminder.Text(ref fields, JournalLimits.ReminderNameBytesMax))
        {
            Token = fields.Number(),
            Due = fields.Number(StoredReminder.TicksMax),
        };
        return new MessageEdit(action, message)
        {
            Run = fields.Number(),
            Count = (int)fields.Number(action == MessageAction.Begin ? MessageStatus.RunAlone : int.MaxValue),
            Delay = fields.Number(StoredReminder.TicksMax),
            Error = StoredReminder.Text(ref fields, MessageStatus.ErrorBytesMax),
            Pace = fields.Number(1) == 1 ? Pace.Read(ref fields) : null,
        };
    }
}

/// <summary>
/// Applies <see cref="MessageEdit"/>s, each independently. The reply <see cref="RemindersChanged"/> counts
/// the edits that took effect.
/// </summary>
/// <param name="Edits">The edits.</param>
/// <param name="NodeTime">The time on the sender's clock, in ticks.</param>
internal sealed record ChangeMessages(ReadOnlyMemory<byte> Edits, long NodeTime) : JournalCommand
{
    /// <inheritdoc cref="ClaimReminders.IgnoresLeaderClock"/>
    public bool IgnoresLeaderClock { get; init; }
}

/// <summary>Reads a page of the failing and parked messages, in the order of their names.</summary>
/// <param name="Prefix">The prefix of their names.</param>
/// <param name="After">The last name on the previous page; empty for the first page.</param>
internal sealed record ListTroubled(ReadOnlyMemory<byte> Prefix, ReadOnlyMemory<byte> After = default)
    : JournalQuery<List<StoredReminder>>
{
    public override ReadOnlyMemory<byte> Scope => Prefix;
}

/// <summary>Begins or ends a pause. Each pause is independent of the others.</summary>
/// <param name="Class">A queue's name without its slash; empty for all queues and projections.</param>
/// <param name="IsPaused">False to resume.</param>
internal sealed record PauseDeliveries(ReadOnlyMemory<byte> Class, bool IsPaused) : JournalCommand
{
    public override ReadOnlyMemory<byte> Scope => Class;
}

/// <summary>Stores the <see cref="Reminders.Pauses"/> of another journal.</summary>
internal sealed record ImportPauses(Pauses Pauses) : JournalCommand;

/// <summary>Reads the pauses, and the counts of the queues whose names have a prefix.</summary>
internal sealed record ReadDeliveries(ReadOnlyMemory<byte> Prefix = default) : JournalQuery<Deliveries>
{
    public override ReadOnlyMemory<byte> Scope => Prefix;
}

/// <summary>The numbers of a queue's messages that fail, are parked, and wait in a lane.</summary>
internal sealed record QueueCounts(string Queue, long Failing, long Parked, long Paced);

/// <summary>The answer to <see cref="ReadDeliveries"/>.</summary>
internal sealed record Deliveries(Pauses Pauses, List<QueueCounts> Queues)
{
    public static Deliveries Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        var answer = new Deliveries(Pauses.Decode(fields.Bytes()), []);
        while (fields.HasMore)
            answer.Queues.Add(new(fields.Text(), fields.Number(), fields.Number(), fields.Number()));
        return answer;
    }

    public byte[] Encode()
    {
        using var fields = new Packer();
        fields.Bytes(Pauses.Encode());
        foreach (var (queue, failing, parked, paced) in Queues)
            fields.Text(queue).Number(failing).Number(parked).Number(paced);
        return fields.ToArray();
    }
}
