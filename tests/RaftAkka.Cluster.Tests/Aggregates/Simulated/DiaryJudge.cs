using System.Collections.Immutable;
using System.Text;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// Runs the diaries one decision at a time, in the order of the log. It judges what the journal stores, and
/// what callers hear.
/// </summary>
internal sealed class DiaryJudge(Action<string, bool, string> require, Payloads payloads)
{
    public const string IsTransaction = "a decision is stored whole";
    public const string IsFold = "each answer comes from the fold of the stored events";
    public const string HasOneOutcome = "a command has one outcome, and its callers hear that";
    public const string IsNeverStale = "no query is stale";
    public const string SkipsStoredKeys = "no awaiting handler runs for a stored key";
    public const string KeepsOrder = "messages take effect once each, in order";
    public const string HasRevision = "each decision requires and advances the revision";

    public static readonly string[] Ids = ["a", "b"];

    private static readonly Book Empty = new(new Pages(0, 0), [], Alarm: null, []);

    private readonly Dictionary<string, Order> _orders = [];
    private readonly HashSet<string> _everStored = [], _outcomes = [], _calledUnstored = [];
    private readonly HashSet<string> _everUsedKeys = [];
    private readonly List<ImmutableDictionary<string, Book>> _history = [];
    private ImmutableDictionary<string, Book> _books = Ids.ToImmutableDictionary(id => id, _ => Empty);
    private ImmutableDictionary<string, Book> _backup = Ids.ToImmutableDictionary(id => id, _ => Empty);
    private int _jumps;
    private bool _hasLevel7;

    public long Applied { get; private set; }

    /// <summary>Rises with each erase, restore and jump of the time, which may free a key.</summary>
    public int Era { get; private set; }

    /// <summary>Marks the start of a query.</summary>
    public int Moment => _history.Count;

    public required HashSet<string> Seen { get; init; }

    public string NewWord() => $"w{_orders.Count}";

    public void OnCall(Order order) => _orders[order.Word] = order;

    public void OnHeard(string outcome) => require(HasOneOutcome, _outcomes.Contains(outcome), outcome);

    public void OnHeardDone(Order order) =>
        require(HasOneOutcome, _everStored.Contains(order.Word), $"{order} is called done");

    public void OnHeardErasedKey(string key) =>
        require(HasOneOutcome, _everUsedKeys.Contains(key), $"{key} is called used before an erase");

    /// <summary>Call it only for an order that no other call has sent, or will send.</summary>
    public void OnHeardUnstored(Order order)
    {
        _calledUnstored.Add(order.Word);
        require(HasOneOutcome, !_everStored.Contains(order.Word), $"{order} is called unstored");
    }

    public void OnRead(string id, Pages pages, int since) => require(
        IsNeverStale, _history.Skip(since).Append(_books).Any(books => books[id].Pages == pages), $"{pages}");

    public void OnBackup() => _backup = _books;

    public void OnRestore() => BeginEra(_backup, "restore");

    public void OnJump()
    {
        _jumps++;
        BeginEra(_books, "jump");
    }

    public void OnCommand(JournalCommand command, JournalReply reply)
    {
        Seen.UnionWith([command.GetType().Name, reply.GetType().Name]);
        if (command is EraseId erase && IdOf(erase.Id) is var erased)
            BeginEra(_books.SetItem(erased, AfterErase(_books[erased])), "erase");
        if (command is not StoreDecisions write || reply is not Done) return;

        _history.Add(_books);
        var decisions = StoredDecision.ReadAll(write.Decisions);
        var book = _books[IdOf(write.Id)];
        require(HasRevision, write.Revision == book.Revision, $"{write.Revision} passes at {book.Revision}");
        _books = _books.SetItem(IdOf(write.Id), book with { Revision = book.Revision + decisions.Count });
        if (decisions.Count > 1) Seen.Add("shared write");
        foreach (var decision in decisions)
        {
            if (decision.Cause is DecidedCommand decided) OnDecided(IdOf(write.Id), decided);
            else OnHandled(IdOf(write.Id), ((HandledMessage)decision.Cause).Reminder.Key, WordOf(decision));
        }
    }

    public void Check(long applied, IStateReader state)
    {
        Applied = applied;
        _hasLevel7 = Counters.Read(state).HasCatalog;
        var broken = JournalInvariants.BrokenIn(state);
        require("the journal keeps its invariants", broken is [], string.Join("; ", broken));
        foreach (var (id, book) in _books)
        {
            var query = new ReadOutcomes(Encoding.UTF8.GetBytes($"diary-{id}"), []) { WithNumbering = true };
            var status = DecisionReads.StatusOf(query, state, Counters.Read(state));
            var events = status.Numbering.CountTo(status.Highest);
            require(IsTransaction, events == book.Pages.Count, $"{id} has {events} events for {book.Pages}");
        }

        var pending = ReminderReads.List(new ListReminders(default, long.MaxValue), state).Count;
        var expected = _books.Values.Sum(book => book.Outbox.Count + (book.Alarm is null ? 0 : 1));
        require(IsTransaction, pending == expected, $"{pending} messages are pending, and not {expected}");
    }

    private static string IdOf(ReadOnlyMemory<byte> name) => $"{(char)name.Span[^1]}";

    private static Book After(Book book, Order order) => order.Act switch
    {
        Act.NoteIfEven when book.Pages.Count % 2 == 1 => book,
        Act.Note or Act.NoteIfEven => book with { Pages = book.Pages.With(order.Word) },
        Act.NoteTwice => book with { Pages = book.Pages.With(order.Word).With(order.Word) },
        Act.Send => book with { Outbox = book.Outbox.Add(order) },
        Act.NoteAndSend => book with { Pages = book.Pages.With(order.Word), Outbox = book.Outbox.Add(order) },
        Act.Remind => book with { Alarm = order.Word },
        Act.Cancel => book with { Alarm = null },
        _ => book,
    };

    // From feature level 7 on, the sent messages and the revision stay, and the keys until they expire.
    private Book AfterErase(Book book) => !_hasLevel7 ? Empty : book with
    {
        Pages = Empty.Pages,
        Alarm = null,
        UsedThroughJump =
            book.UsedThroughJump.ToImmutableDictionary(key => key.Key, key => Math.Min(key.Value, _jumps)),
    };

    private void BeginEra(ImmutableDictionary<string, Book> books, string cause)
    {
        _history.Add(_books);
        _books = books;
        Era++;
        Seen.Add(cause);
    }

    private string WordOf(StoredDecision decision) =>
        ((Noted)new EventDecoder(payloads).Read([0, .. decision.Events.Span])!.Payload).Word;

    private void OnDecided(string id, DecidedCommand decided)
    {
        var outcome = Outcome.Decode(decided.Outcome.Span);
        var text = (outcome as Refused)?.Reason
            ?? ((Answered)outcome).Answer.ToAnswer<string>(payloads.TypedValues!);
        var (order, before) = (_orders[text.Split(' ')[0]], _books[id]);
        var after = After(before, order);
        require(IsFold, text == $"{order.Word} {after.Pages}", $"{text} is stored at {after.Pages}");

        // Only a caller's key that has changed nothing becomes free, and only when its outcome expires.
        var key = decided.Key.Expiry is null ? decided.Key.Text : order.Word;
        var isFree = before.UsedThroughJump.GetValueOrDefault(key, -1) < _jumps;
        require(HasOneOutcome, isFree && !_calledUnstored.Contains(order.Word), $"{order} is stored");
        var mayExpire = ReferenceEquals(before, after) && decided.Key.Expiry is null;
        var used = before.UsedThroughJump.SetItem(key, mayExpire ? _jumps : int.MaxValue);
        _books = _books.SetItem(id, after with { UsedThroughJump = used });
        _everStored.Add(order.Word);
        _everUsedKeys.Add(key);
        _outcomes.Add(text);
    }

    private void OnHandled(string id, string key, string word)
    {
        var senderId = key == "alarm" ? id : key.Split('/')[1][^1..];
        var sender = _books[senderId];
        var first = sender.Outbox.Find(order => order.To == id);
        require(KeepsOrder, word == (key == "alarm" ? sender.Alarm : first?.Word), $"{id} handles {word}");
        sender = key == "alarm"
            ? sender with { Alarm = null }
            : sender with { Outbox = sender.Outbox.Remove(first!) };
        _books = _books.SetItem(senderId, sender);
        _books = _books.SetItem(id, _books[id] with { Pages = _books[id].Pages.With(word) });
        Seen.Add(key == "alarm" ? "reminder" : "message");
    }

    private sealed record Book(
        Pages Pages, ImmutableList<Order> Outbox, string? Alarm,
        ImmutableDictionary<string, int> UsedThroughJump, long Revision = 0);
}
