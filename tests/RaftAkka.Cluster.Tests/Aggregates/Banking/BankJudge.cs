using System.Text;
using System.Text.RegularExpressions;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// Keeps the bank's books in the order of the log, and compares the journal with them. Each pending message
/// is a credit of 1, so a message that leaves the journal without a booking is lost money.
/// </summary>
internal sealed class BankJudge(Action<string, bool, string> require, Payloads payloads, Func<TimeSpan> now)
{
    public const string MoneyAddsUp = "the money adds up";
    public const string EraseWaits = "no client's erase passes a pending message to its id";
    public const string TakesEffectOnce = "a command takes effect once, and is only called done if it has";
    public const string StaysErased = "erased data stays away";
    public const string HasOneState = "a version never means two states";
    public const string ChargesOnce = "a provider sees each charge under one key";
    public const string IsOnTime = "no message is late";
    public const string RunsOnce = "a nightly job runs once for each night";
    public const string KeepsOrder = "a sender's messages take effect in their order";
    public const string KeepsPace = "no more checks begin in a second than their limit allows";
    public const string CountsFailures = "an attempt's number counts only failures";
    public const string KeepsInvariants = "the journal's state keeps its invariants";
    public const string NamesOrigin = "each event and message has the headers of the command behind it";

    /// <summary>The header with a command's class and id.</summary>
    public const string Origin = "origin";

    /// <summary>Begins each name of an owner. A number and a full stop follow.</summary>
    public const string Person = "person-";

    private static readonly byte[] PersonBytes = Encoding.UTF8.GetBytes(Person);

    // No restore takes these back.
    private readonly Dictionary<(string Id, long Version), Funds> _states = [];
    private readonly Dictionary<string, HashSet<string>> _causes = [];
    private readonly HashSet<string> _everDone = [];
    private readonly HashSet<string> _droppable = [];

    private BankBooks _backup = new();

    public long Applied { get; private set; }

    public BankBooks Books { get; private set; } = new();

    /// <summary>The number of restores.</summary>
    public int Era { get; private set; }

    public TimeSpan LastRestore { get; private set; }

    /// <summary>Whether the application has asked its erases to drop the messages to their id.</summary>
    public bool ForcesErases { get; set; }

    /// <inheritdoc cref="IBankServices.HandlesErased"/>
    public bool HandlesErased { get; set; }

    /// <summary>Null if messages may wait for any time.</summary>
    public DelayJudge? Delays { get; init; }

    public required HashSet<string> Seen { get; init; }

    public static byte[] NameOf(string id) => Encoding.UTF8.GetBytes($"account-{id}");

    public void Require(string promise, bool holds, string facts) => require(promise, holds, facts);

    /// <summary>A charge has a second cause if it had no caller's key, or an erase came between.</summary>
    public int CountCausesOf(string charge) => _causes[charge].Count;

    /// <summary>Only an operator may drop a message, although instances send the same command.</summary>
    public void PermitDrop(string key) => _droppable.Add(key);

    public void OnHeardDone(string key) =>
        require(TakesEffectOnce, _everDone.Contains(key), $"{key} is called done");

    /// <summary>Call it before a query, and give its answer to the result.</summary>
    public Action<Statement> BeginRead(string id)
    {
        var (before, era) = (Books[id], Era);
        return answer =>
        {
            var funds = answer.Version == 0 ? new Funds(0) : _states.GetValueOrDefault((id, answer.Version));
            require(HasOneState, answer.Funds == funds, $"{id} answers {answer}, not {funds}");
            var isFresh = answer.Version == 0
                ? before.Version == 0 || Books[id].Erases > before.Erases
                : answer.Version == before.Version || answer.Version > before.LastNumber;
            require(StaysErased, isFresh || Era > era, $"{id} answers {answer} after {before}");
        };
    }

    /// <summary>Call it before an erase, and call the result if that has succeeded.</summary>
    public Action BeginErase(string id)
    {
        var (before, era) = (Books[id], Era);
        return () => require(
            StaysErased, !before.HasDecisions || Books[id].Erases > before.Erases || Era > era,
            $"{id} has outlived its erase");
    }

    public void OnBackup(long count) => (Applied, _backup) = (count, Books);

    public void OnRestore(long count, IStateReader state)
    {
        if (Books.Ledgers.Any(one => one.Value.Erases > _backup[one.Key].Erases)) Seen.Add("undone erase");
        (Applied, Books, LastRestore) = (count, _backup, now());
        Era++;
        CompareMessages(state);
        Delays?.OnRestore();
    }

    /// <param name="count">The command's number in the log.</param>
    /// <param name="command">As its client has sent it.</param>
    /// <param name="reply">The journal's.</param>
    /// <param name="state">The state after the command.</param>
    public void OnCommand(long count, JournalCommand command, JournalReply reply, IStateReader state)
    {
        Applied = count;
        var erases = Books.Ledgers.Sum(one => one.Value.Erases);
        if (command is StoreDecisions write && reply is Done)
            StoredDecision.ReadAll(write.Decisions).ForEach(one => Book(write, one));
        if (command is ChangeMessages change) OnMessagesChanged(change, reply, state);
        if (reply is MessagePending) Seen.Add("refused erase");
        else if (command is EraseWithRecipients erase) OnErase(IdOf(erase.Id));
        if (command is not ClaimReminders && reply is not JournalRefusal) CompareMessages(state);

        if (count % 64 == 0 || erases < Books.Ledgers.Sum(one => one.Value.Erases)) CheckState(state);
    }

    /// <summary>Reads the whole state.</summary>
    public void CheckState(IStateReader state)
    {
        CompareMessages(state);
        if (JournalInvariants.BrokenIn(state) is [var broken, ..]) require(KeepsInvariants, false, broken);

        using var pairs = state.Scan([], [0xF0]);
        while (pairs.MoveNext())
        {
            if (pairs.Value.IndexOf(PersonBytes) < 0) continue;

            foreach (Match name in Regex.Matches(Encoding.Latin1.GetString(pairs.Value), $@"{Person}\d+\."))
            {
                var isAlive = Books.Ledgers.Any(one => one.Value.Names.Contains(name.Value));
                require(StaysErased, isAlive, $"a key that begins with {(char)pairs.Key[0]} has {name}");
            }
        }
    }

    private static string IdOf(ReadOnlyMemory<byte> name) =>
        Encoding.UTF8.GetString(name.Span)["account-".Length..];

    private static string IdOf(StoredReminder message) => message.Recipient["account/".Length..];

    private static EventHeaders HeadersOf(StoredReminder message) =>
        RawReminder.Of(message).Headers ?? EventHeaders.Empty;

    private void OnMessagesChanged(ChangeMessages change, JournalReply reply, IStateReader state)
    {
        foreach (var (action, message) in MessageEdit.ReadAll(change.Edits.Span))
        {
            if (reply is RemindersChanged { Found: > 0 }) Seen.Add($"{action}");
            if (Books.Find(IdOf(message), message.Key) is not { } credit) continue;

            var stored = ReminderTable.Find(state, message.Name())?.Reminder;
            if (stored?.Status is { Step: LaneStep.Waiting }) Seen.Add("paced");
            if (action == MessageAction.Retry && credit.IsParked) credit.IsReleased = true;
            if (action == MessageAction.Drop && stored is null && _droppable.Contains(credit.Key))
                WriteOff(credit);
        }
    }

    private void OnErase(string id)
    {
        // A repeated erase drops nothing, even by force, and no message stops it.
        var ledger = Books[id];
        var incoming = ledger.IsErased ? [] : Books.Pending.FindAll(one => one.To == id);
        foreach (var credit in incoming)
        {
            require(EraseWaits, ForcesErases, $"{id} is erased before {credit}");
            Seen.Add("forced erase");
            WriteOff(credit);
        }

        if (ledger.HasDecisions || !incoming.IsEmpty) Erase(id, "erase");
    }

    private void Erase(string id, string kind)
    {
        Seen.Add(kind);
        if (Books.Pending.Exists(one => one.From == id)) Seen.Add("erased sender");
        Books = Books.With(id, Books[id].Erased()) with { Money = Books.Money - Books[id].Funds.Balance };
    }

    private void WriteOff(PendingCredit credit) =>
        Books = Books.Without(credit) with { Money = Books.Money - 1 };

    private void Book(StoreDecisions write, StoredDecision decision)
    {
        var id = IdOf(write.Id);
        var booked = decision.Events.IsEmpty
            ? null
            : (Booked)new EventDecoder(payloads).Read([0, .. decision.Events.Span])!.Payload;
        var sent = ReminderEdit.ReadAll(decision.Edits.Span).ConvertAll(edit => edit.Reminder);
        var headers = sent.ConvertAll(HeadersOf);
        if (booked is not null) headers.Add(EventDecoder.HeadersOf([0, .. decision.Events.Span]));
        var credit = decision.Cause is HandledMessage(var message) ? Take(id, message, booked) : null;
        CheckHeaders(write, decision, credit, headers, booked);

        var cause = $"{credit?.Cause} {id} {Books[id].Erases}";
        if (decision.Cause is DecidedCommand { Key: var key } && headers is not [])
        {
            OnCommandDone(id, key.Text, booked);
            if (key.Expiry is not null) cause += $" {Applied}";
        }

        var hasReminder = Books[id].HasReminder || sent.Exists(one => !MessageKeys.IsMessage(one.Key));
        Books = Books.With(id, Books[id] with { HasDecisions = true, HasReminder = hasReminder });
        if (booked is not null) Store(id, EventFields.Of(decision.Events.Span).SequenceNr, booked);
        foreach (var one in sent.Where(one => MessageKeys.IsMessage(one.Key))) Send(one, cause);
        if (credit?.Credit is ClosingCredit || (credit is null && headers is [var first, ..]
            && first[Origin] == $"{nameof(Close)} {id}"))
            Erase(id, "own erase");

        var total = Books.Ledgers.Sum(one => one.Value.Funds.Balance) + Books.Pending.Count;
        require(MoneyAddsUp, total == Books.Money, $"{total} of {Books.Money} are left");
    }

    // Returns null for a reminder.
    private PendingCredit? Take(string id, StoredReminder message, Booked? booked)
    {
        var credit = MessageKeys.IsMessage(message.Key) ? Books.Find(id, message.Key) : null;
        if (Books[id].IsErased)
        {
            var mayArrive = credit is null ? Books[id].HasReminder
                : HandlesErased ? booked is null
                : credit.IsReleased;
            require(StaysErased, mayArrive, $"{message.Key} has reached the erased {id}");
            if (credit is not null) Seen.Add(HandlesErased ? "credit to erased" : "retry to erased");
        }

        if (credit is null) return null;

        var oldest = Books.Pending.Find(one => (one.To, one.From) == (id, credit.From));
        require(KeepsOrder, oldest == credit, $"{credit} has overtaken {oldest}");
        Seen.Add(credit.From == Account.Picky ? "refund" : "credit");
        Books = Books.Without(credit);
        return credit;
    }

    private void OnCommandDone(string id, string key, Booked? booked)
    {
        var ledger = Books[id];
        require(TakesEffectOnce, !ledger.Keys.Contains(key), $"{key} has changed {id} twice");
        _everDone.Add(key);
        var names = booked?.Owner is { } name ? ledger.Names.Add(name) : ledger.Names;
        Books = Books.With(id, ledger with { Keys = ledger.Keys.Add(key), Names = names }) with
        {
            Money = Books.Money + Math.Max(booked?.Amount ?? 0, 0),
        };
    }

    private void Store(string id, long number, Booked booked)
    {
        var ledger = Books[id];
        var funds = ledger.Funds.After(booked);
        require(HasOneState, _states.TryAdd((id, number), funds), $"{id} has a second version {number}");
        var isNext = ledger.Era == Era ? number == ledger.LastNumber + 1 : number > ledger.LastNumber;
        require(HasOneState, isNext, $"{id} has version {number} after {ledger.LastNumber}");
        Books = Books.With(
            id, ledger with { Funds = funds, Version = number, LastNumber = number, Era = Era });
    }

    private void Send(StoredReminder message, string cause)
    {
        var manifest = default(RepeatedText);
        var credit = (Credit)payloads.Read(new(MessageHeaders.Split(message.Message, out _)), ref manifest);
        var pending = new PendingCredit(IdOf(message), message.Key, credit)
        {
            Headers = HeadersOf(message),
            Cause = cause,
        };
        Books = Books with { Pending = Books.Pending.Add(pending) };
        if (credit is not CheckedCredit { Charge: { } charge }) return;

        _causes.TryAdd(charge, []);
        if (!_causes[charge].Add(cause)) Seen.Add("repeated charge");
    }

    private void CheckHeaders(
        StoreDecisions write, StoredDecision decision, PendingCredit? credit, List<EventHeaders> stored,
        Booked? booked)
    {
        if (stored is not [var first, ..]) return;

        string[] commands = booked?.Owner is not null ? [nameof(Rename)]
            : booked is null ? [nameof(StartInterest)]
            : booked.Amount > 0 ? [nameof(Deposit)]
            : [nameof(Order), nameof(Close)];
        var id = IdOf(write.Id);
        var isRight = credit is not null
            ? first.Equals(credit.Headers)
            : commands.Any(command => first[Origin] == $"{command} {id}")
                || (first.Count == 0 && booked?.Amount > 0 && decision.Cause is DecidedCommand);
        var hasLevel = first.Count == 0 || RequestFrame.FeatureLevelOf(write.Encode()) >= 6;
        require(
            NamesOrigin, isRight && hasLevel && stored.TrueForAll(first.Equals),
            $"{id}: {first[Origin]}, {hasLevel}");
    }

    private void CompareMessages(IStateReader state)
    {
        var missing = Books.Pending.ToList();
        for (var query = new ListReminders(default, long.MaxValue);
            ReminderReads.List(query, state) is [_, ..] page;
            query = query with { After = page[^1].Name() })
            foreach (var one in page.Where(one => MessageKeys.IsMessage(one.Key)))
            {
                var credit = Books.Find(IdOf(one), one.Key);
                if (credit is null) require(MoneyAddsUp, false, $"{one.Key} has no sender");
                credit?.IsParked = one.Status?.IsParked == true;
                missing.Remove(credit!);
            }

        if (missing is [var lost, ..]) require(MoneyAddsUp, false, $"{lost} is lost");
        Delays?.OnPending(Books.Pending);
    }
}
