using System.Text;
using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// Keeps the bank's books in the order of the log. Each pending message is a credit of 1, so a message that
/// leaves the journal without a booking is lost money.
/// </summary>
internal sealed class BankJudge(
    Action<string, bool, string> require, Payloads payloads, ReminderSettings settings, Func<TimeSpan> now)
{
    public const string MoneyAddsUp = "the money adds up";
    public const string IsOnTime = "no message is late";
    public const string RunsOnce = "a nightly job runs once for each night";
    public const string KeepsOrder = "a sender's messages take effect in their order";
    public const string KeepsPace = "no more checks begin in a second than their limit allows";
    public const string CountsFailures = "an attempt's number counts only failures";
    public const string KeepsInvariants = "the journal's state keeps its invariants";
    public const string NamesOrigin = "each event and message has the headers of the command behind it";

    /// <summary>The header with a command's class and id.</summary>
    public const string Origin = "origin";

    /// <summary>The time of one fraud check.</summary>
    public static readonly TimeSpan CheckTime = TimeSpan.FromMilliseconds(40);

    // A claim, a notice, a load and a write, with the pause between two claims.
    private static readonly TimeSpan Latency = TimeSpan.FromMilliseconds(300);

    private readonly Dictionary<string, long> _balances = [];
    private readonly Dictionary<string, Erase> _erases = [];
    private Dictionary<(string Recipient, string Key), Pending> _pending = [];
    private long _deposited;
    private long _writtenOff;

    public long Applied { get; private set; }

    public int PendingCount => _pending.Count;

    /// <summary>False if servers or instances fail, which may delay any message for any time.</summary>
    public required bool JudgesLateness { get; init; }

    public required HashSet<string> Seen { get; init; }

    /// <summary>The longest that a message has waited beyond the claims and handlers before it.</summary>
    public TimeSpan MostLate { get; private set; }

    /// <summary>
    /// An erase whose outcome is unknown may be applied at any later time, so it never ends.
    /// </summary>
    public void OnEraseBegun(string id) => _erases.TryAdd(id, new Erase(now()));

    /// <param name="id">The erased id.</param>
    /// <param name="warning">Names the messages that the erase has dropped.</param>
    public void OnEraseEnded(string id, string? warning)
    {
        if (_erases[id].IsUnknown) return;

        _erases.Remove(id, out var erase);
        foreach (var key in erase!.Dropped)
            require(
                MoneyAddsUp, warning?.Contains(key, StringComparison.Ordinal) == true, $"{key} is unnamed");
    }

    public void OnEraseRefused(string id)
    {
        var isWhole = _erases[id] is { IsUnknown: true } or { Dropped: [] };
        require(MoneyAddsUp, isWhole, $"{id} has lost messages");
        OnEraseEnded(id, warning: null);
        Seen.Add("refused erase");
    }

    public void OnEraseUnknown(string id) => _erases[id].IsUnknown = true;

    /// <summary>The oldest checked credits of an id may each be the one that has failed.</summary>
    public void OnCheckFailed(string id)
    {
        foreach (var oldest in OldestOfEachSender().Where(one => one.To == id))
            oldest.ReadyAt = now() + settings.MaxBackoff;
        Seen.Add("failed check");
    }

    public void OnCommand(long count, JournalCommand command, JournalReply reply, IStateReader state)
    {
        Applied = count;
        var handled = command is StoreDecisions write && reply is Done ? Book(write) : [];
        if (command is EraseId erase && _balances.Remove(IdOf(erase.Id), out var balance))
        {
            _writtenOff += balance;
            Seen.Add("erase");
        }

        if (command is ChangeMessages change) OnMessagesChanged(change, reply, state);
        if (command is StoreDecisions or EraseId or ChangeReminders) FollowMessages(state, handled);
        var total = _balances.Values.Sum() + _pending.Count + _writtenOff;
        require(MoneyAddsUp, total == _deposited, $"{total} of {_deposited} are left");
    }

    /// <summary>Call it often, because a stranded message causes no command.</summary>
    public void CheckLateness()
    {
        if (!JudgesLateness) return;

        var claims = TimeSpan.FromSeconds((double)_pending.Count / settings.MaxRate);
        foreach (var ofRecipient in OldestOfEachSender().GroupBy(one => one.To))
        {
            // A recipient runs one handler at a time, and its senders take turns.
            var checks = ofRecipient.Count(one => one.IsChecked);
            foreach (var message in ofRecipient)
            {
                message.Allowed = TimeSpan.FromTicks(
                    Math.Max(message.Allowed.Ticks, (claims + (2 * checks * CheckTime)).Ticks));
                var late = now() - message.ReadyAt - message.Allowed;
                if (late > MostLate) MostLate = late;
                require(IsOnTime, late <= Latency, $"{message.Key} to {message.To} is {late} late");
            }
        }
    }

    private static string IdOf(ReadOnlyMemory<byte> name) =>
        Encoding.UTF8.GetString(name.Span)["account-".Length..];

    private IEnumerable<Pending> OldestOfEachSender() =>
        _pending.Values.DistinctBy(message => (message.To, message.From));

    private void OnMessagesChanged(ChangeMessages change, JournalReply reply, IStateReader state)
    {
        foreach (var (action, message) in MessageEdit.ReadAll(change.Edits.Span))
        {
            if (reply is RemindersChanged { Found: > 0 }) Seen.Add($"{action}");
            if (ReminderTable.Find(state, message.Name())?.Reminder.Status is { Step: LaneStep.Waiting })
                Seen.Add("paced");
            if (action == MessageAction.Drop && _pending.Remove((message.Recipient, message.Key)))
                _writtenOff++;
        }

        // The check reads the whole state.
        if (Applied % 32 == 0 && JournalInvariants.BrokenIn(state) is [var broken, ..])
            require(KeepsInvariants, false, broken);
    }

    // Returns the messages that the write has handled.
    private List<(string Recipient, string Key)> Book(StoreDecisions write)
    {
        var (id, handled) = (IdOf(write.Id), new List<(string Recipient, string Key)>());
        foreach (var decision in StoredDecision.ReadAll(write.Decisions))
        {
            var amount = decision.Events.IsEmpty
                ? 0
                : ((Booked)new EventDecoder(payloads).Read([0, .. decision.Events.Span])!.Payload).Amount;
            _balances[id] = _balances.GetValueOrDefault(id) + amount;
            if (amount != 0 || decision.Cause is HandledMessage) CheckHeaders(write, decision, amount);
            if (decision.Cause is HandledMessage(var message)) handled.Add((message.Recipient, message.Key));
            else _deposited += Math.Max(amount, 0);
        }

        return handled;
    }

    private void CheckHeaders(StoreDecisions write, StoredDecision decision, int amount)
    {
        var stored = ReminderEdit.ReadAll(decision.Edits.Span).ConvertAll(edit => HeadersOf(edit.Reminder));
        if (amount != 0) stored.Add(EventDecoder.HeadersOf([0, .. decision.Events.Span]));
        var isRight = decision.Cause is HandledMessage(var message)
            ? stored.TrueForAll(one => MessageKeys.IsMessage(message.Key)
                ? one.Equals(_pending[(message.Recipient, message.Key)].Headers)
                : one[Origin] == $"{nameof(StartInterest)} {IdOf(write.Id)}")
            : stored.TrueForAll(one => one.Equals(stored[0]) && (amount > 0 && one.Count == 0
                || one[Origin] == $"{(amount > 0 ? nameof(Deposit) : nameof(Transfer))} {IdOf(write.Id)}"));
        var hasLevel = write is StoreDecisionsWithHeaders || stored.TrueForAll(one => one.Count == 0);
        require(NamesOrigin, isRight && hasLevel, $"{IdOf(write.Id)}: {stored[0][Origin]}, {hasLevel}");
    }

    private static EventHeaders HeadersOf(StoredReminder message) =>
        RawReminder.Of(message).Headers ?? EventHeaders.Empty;

    private void FollowMessages(IStateReader state, List<(string Recipient, string Key)> handled)
    {
        foreach (var (recipient, key) in handled.Where(one => MessageKeys.IsMessage(one.Key)))
        {
            var oldest = _pending.Keys.Except(handled.TakeWhile(one => one.Key != key)).First(one =>
                one.Recipient == recipient && MessageKeys.PrefixOf(one.Key) == MessageKeys.PrefixOf(key));
            require(KeepsOrder, oldest.Key == key, $"{key} has overtaken {oldest.Key}");
        }

        var (before, oldestBefore) = (_pending, OldestOfEachSender().ToHashSet());
        _pending = [];
        for (var query = new ListReminders(default, long.MaxValue);
            ReminderReads.List(query, state) is [_, ..] page;
            query = query with { After = page[^1].Name() })
            foreach (var one in page.Where(one => MessageKeys.IsMessage(one.Key)))
                _pending[(one.Recipient, one.Key)] =
                    before.Remove((one.Recipient, one.Key), out var known) ? known : PendingOf(one);

        foreach (var oldest in OldestOfEachSender().Except(oldestBefore)) oldest.ReadyAt = now();
        foreach (var (name, gone) in before)
        {
            if (handled.Contains(name)) Seen.Add(gone.From == Account.Picky ? "refund" : "credit");
            else WriteOff(gone);
        }
    }

    private Pending PendingOf(StoredReminder message)
    {
        var manifest = default(RepeatedText);
        var credit = (Credit)payloads.Read(new(MessageHeaders.Split(message.Message, out _)), ref manifest);
        var recipient = message.Recipient["account/".Length..];
        return new Pending(credit.From, recipient, message.Key, credit is CheckedCredit, sentAt: now())
        {
            Headers = HeadersOf(message),
        };
    }

    // An erase may drop a message that is newer than itself, and one that it has waited for in vain.
    private void WriteOff(Pending message)
    {
        var erases = new[] { message.From, message.To }.Select(_erases.GetValueOrDefault).OfType<Erase>();
        var excused = erases.Where(erase => message.SentAt >= erase.Start || HasWaited(erase)).ToList();
        require(MoneyAddsUp, excused is not [], $"{message.Key} to {message.To} is lost");
        if (erases.Count() == 1 && excused is [var only] && message.SentAt < only.Start)
        {
            only.Dropped.Add(message.Key);
            Seen.Add("dropped message");
        }

        _writtenOff++;

        bool HasWaited(Erase erase) => now() - erase.Start >= Bank.CallTimeout;
    }

    private sealed class Pending(string from, string to, string key, bool isChecked, TimeSpan sentAt)
    {
        public string From => from;

        public string To => to;

        public string Key => key;

        public bool IsChecked => isChecked;

        public TimeSpan SentAt => sentAt;

        public required EventHeaders Headers { get; init; }

        /// <summary>
        /// When it became its sender's oldest, or when its last back-off ends at the latest.
        /// </summary>
        public TimeSpan ReadyAt { get; set; }

        /// <summary>The most time that the claims and handlers before it have needed since.</summary>
        public TimeSpan Allowed { get; set; }
    }

    private sealed record Erase(TimeSpan Start)
    {
        public bool IsUnknown { get; set; }

        public List<string> Dropped { get; } = [];
    }
}
