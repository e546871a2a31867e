using System.Runtime.Serialization;
using Akka.Event;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>The reminders in the journal, as one node reaches them.</summary>
internal sealed class ReminderStore(
    JournalClient journal, Payloads payloads, ReminderSettings settings, ILoggingAdapter log)
{
    // This many acknowledgements fit in one command, even with the longest names.
    private const int BatchMax = 500;

    private readonly Lock _acknowledging = new();
    private List<ReminderEdit> _unsent = [];
    private Task _sending = Task.CompletedTask;

    // The simulator replaces these two.
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>Waits, and always continues in a new work item, even for a zero delay.</summary>
    public Func<TimeSpan, CancellationToken, Task> DelayAsync { get; init; } = static async (delay, token) =>
        await Task.Delay(delay, token).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

    /// <summary>The time that a test has set; null outside tests.</summary>
    public Func<DateTimeOffset?> TestTime { get; init; } = () => null;

    public JournalClock JournalClock => LazyInitializer.EnsureInitialized(ref field, () => new(Clock));

    public DateTimeOffset Now => TestTime() ?? Clock.GetUtcNow();

    /// <summary>Whether a test sets the time, which the journal's clock must then not limit.</summary>
    public bool HasTestClock => TestTime() is not null;

    /// <summary>Completes when all acknowledgements so far have been stored or have failed.</summary>
    public Task Acknowledged
    {
        get
        {
            lock (_acknowledging) return _sending;
        }
    }

    /// <summary>An upper bound on a reminder's size in a response.</summary>
    public static int BytesOf(StoredReminder reminder) => 100 + reminder.Message.Length
        + (3 * (reminder.Recipient.Length + reminder.Key.Length + (reminder.Writer?.Length ?? 0)));

    /// <summary>
    /// How many reminders of the given size one <see cref="ReadAsync"/> call is sure to return.
    /// </summary>
    public static int ReadableAtOnce(int bytes) =>
        Math.Min(JournalLimits.WriteBytesMax / 2 / bytes, JournalLimits.ReminderEditsMax);

    /// <returns>The number of edits that have found a reminder.</returns>
    public async Task<long> ChangeAsync(byte[] edits, CancellationToken token)
    {
        var command = new ChangeReminders(edits);
        return (await ExecuteAsync<RemindersChanged>(command, token).ConfigureAwait(false)).Found;
    }

    /// <summary>
    /// Acknowledgements that arrive while a command is in flight are batched into the next command.
    /// </summary>
    public void Acknowledge(Reminder reminder)
    {
        var edit = new ReminderEdit(ReminderAction.Acknowledge, ReminderChange.Acknowledge(reminder).Target);
        lock (_acknowledging)
        {
            _unsent.Add(edit);
            if (_unsent.Count == 1) _sending = AcknowledgeAsync(_sending);
        }
    }

    /// <summary>Claims due reminders. Nobody can claim them again until their back-off has passed.</summary>
    public async Task<RemindersClaimed> ClaimAsync(byte[] queue, int countMax, CancellationToken token)
    {
        var claim = new ClaimReminders(
            queue, Now.UtcTicks, countMax, settings.MinBackoff.Ticks, settings.MaxBackoff.Ticks)
        {
            IgnoresLeaderClock = HasTestClock,
        };
        var claimed = await ExecuteAsync<RemindersClaimed>(claim, token).ConfigureAwait(false);
        JournalClock.OnLeaderTime(claimed.LeaderTime);
        return claimed;
    }

    /// <summary>The reminders that are still at the positions of their claims, in that order.</summary>
    public Task<List<StoredReminder>> ReadAsync(
        byte[] queue, QueuePosition[] positions, CancellationToken token) =>
        journal.QueryAsync(new ReadClaimed(queue, positions), token);

    /// <summary>Reads claimed reminders with their positions.</summary>
    /// <remarks>
    /// A response omits reminders that have ended since their claim, without saying which, so this bisects.
    /// </remarks>
    public async Task<List<ClaimedReminder>> MatchAsync(
        byte[] queue, QueuePosition[] positions, CancellationToken token)
    {
        var found = positions is [] ? [] : await ReadAsync(queue, positions, token).ConfigureAwait(false);
        if (found.Count == 0 || found.Count == positions.Length)
            return [.. found.Zip(positions, (reminder, position) => new ClaimedReminder(reminder, position))];

        var half = positions.Length / 2;
        var first = await MatchAsync(queue, positions[..half], token).ConfigureAwait(false);
        return [.. first, .. await MatchAsync(queue, positions[half..], token).ConfigureAwait(false)];
    }

    /// <summary>
    /// Returns the time of the queue's next claim once it differs from <c>known</c>, or after a few seconds.
    /// </summary>
    public async Task<long> PollAsync(byte[] queue, long known, CancellationToken token)
    {
        return (await journal.PollAsync(new PollReminders(queue, known), token).ConfigureAwait(false)).First;
    }

    public IAsyncEnumerable<Reminder> ListAsync(StoredReminder prefix, long count, CancellationToken token) =>
        journal.ListRemindersAsync(prefix.Name(), count, token).Select(stored => new Reminder(stored, this));

    public IAsyncEnumerable<Reminder> ListAllAsync(CancellationToken token) =>
        journal.ListRemindersAsync([], long.MaxValue, token).Select(stored => new Reminder(stored, this));

    /// <summary>
    /// Serializes a message and deserializes it again, so that an error shows now and not when it is due.
    /// </summary>
    public byte[] WriteMessage(StoredReminder target, object message)
    {
        if (HugePayloads.PlainLengthOf(message, payloads) is { } length)
            throw TooLarge($"a length of {length}");

        using var bytes = new Packer();
        long size;
        try
        {
            var payload = payloads.Write(bytes, message);
            size = (long)bytes.Length + payload.Length;
            if (size <= JournalLimits.ReminderBytesMax)
            {
                var type = payloads.CopyOf(message, payload)?.GetType();
                if (type != message.GetType())
                    throw new SerializationException($"It is read back as {type?.ToString() ?? "null"}.");

                bytes.Raw(payload);
                payloads.Written?.OnWriting(StoredAs.Message, type, bytes.Written);
                return bytes.ToArray();
            }
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"The message of {ReminderText.Of(target)}, a {message.GetType()}, cannot be serialized and "
                + "read back. Nothing was stored. Correct its type or serializer: "
                + MessageText.Line(e.Message), e);
        }

        throw TooLarge($"{size} bytes");

        ArgumentException TooLarge(string found) => new(
            $"The message of {ReminderText.Of(target)} has {found}; the limit is "
            + $"{JournalLimits.ReminderBytesMax} bytes. Nothing was stored. Make it smaller.");
    }

    public object ReadMessage(StoredReminder stored)
    {
        try
        {
            var manifest = default(RepeatedText);
            return payloads.Read(new Unpacker(MessageHeaders.Split(stored.Message, out _)), ref manifest)
                ?? throw new SerializationException("The serializer returns null.");
        }
        catch (Exception e)
        {
            var (part, end) = MessageKeys.IsMessage(stored.Key) ? ("content", "drop") : ("message", "cancel");
            throw new SerializationException(
                $"This node cannot read the {part} of {ReminderText.Of(stored)}. It stays pending. Restore "
                + $"its type and serializer, or {end} it: {MessageText.Line(e.Message)}", e);
        }
    }

    private async Task<TReply> ExecuteAsync<TReply>(JournalCommand command, CancellationToken token)
        where TReply : JournalReply
    {
        var reply = await journal.ExecuteAsync(command, token).ConfigureAwait(false);
        return reply is JournalRefusal refusal ? throw ReminderRefusedException.Of(refusal) : (TReply)reply;
    }

    private async Task AcknowledgeAsync(Task earlier)
    {
        await earlier.ConfigureAwait(false);
        await DelayAsync(TimeSpan.Zero, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        List<ReminderEdit> edits;
        lock (_acknowledging)
        {
            edits = _unsent;
            _unsent = [];
        }

        try
        {
            await Task.WhenAll(
                edits.Chunk(BatchMax).Select(some => ChangeAsync(ReminderEdit.Encode(some), default)))
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            log.Warning(
                LogId.ReminderMayRepeat, "Up to {0} acknowledged reminders may come again: {1}", edits.Count,
                MessageText.Line(e.Message));
        }
    }
}
