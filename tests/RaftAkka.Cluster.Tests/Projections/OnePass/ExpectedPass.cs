using System.Globalization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Tests.Projections.OnePass;

/// <summary>
/// What one projection owes. Its handler adds the number of its call to a total for the event's offset, so
/// the totals tell which calls were stored, and in which order they ran.
/// </summary>
internal sealed class ExpectedPass
{
    /// <summary>Each must happen in some seed, or the test would show little.</summary>
    public static readonly string[] Cases =
    [
        "a deleted event", "an erased event", "a notice", "a repeat after a reset",
        "late effects after a reset", "a skip", "an event of one of several workers", "an added class",
        "a dropped class", "effects that an operator repeats", "a kept event at a reset",
    ];

    private const string Complete = "a projection passes over no event or notice that it must handle";
    private const string InOrder = "a handler gets each event once, in order";
    private const string OnlyDue = "a handler gets only the events and erases of its pass";
    private const string Totals = "an id's total counts its events, until its erase";
    private const string EffectsOnce = "each handled event has its effects once, in order";

    private readonly JournalHistory _history;
    private readonly string _name;
    private readonly bool _isTagged;

    // The items since the last reset, in order. Each must be handled, unless it is excused.
    private readonly List<FeedItem> _due = [];
    private readonly HashSet<FeedItem> _excused = [];
    private readonly HashSet<FeedItem> _skipped = [];
    private readonly Dictionary<FeedItem, int> _handled = [];

    // These outlast a reset.
    private readonly HashSet<Type> _listed = [];
    private readonly List<(FeedItem Item, int Call)> _effects = [];
    private readonly List<(string Id, int Call)> _eraseCalls = [];
    private readonly Dictionary<FeedItem, int> _lastCallBefore = [];
    private long _reached;
    private long _reachedBeforeReset;
    private long _workers;
    private bool _repeatsEffects;

    public ExpectedPass(JournalHistory history, string name, bool isTagged)
    {
        (_history, _name, _isTagged) = (history, name, isTagged);
        Reset(after: 0);
    }

    /// <summary>Whether the journal's status says that the projection has reached the end.</summary>
    public bool IsAtEnd { get; private set; }

    /// <summary>How often an operator has dropped a class.</summary>
    public int Drops { get; private set; }

    /// <summary>A release has started. From now on, no event of its classes may be passed over.</summary>
    public void OnListed(IEnumerable<Type> classes)
    {
        foreach (var added in classes.Where(_listed.Add)) Note($"lists {added.Name}");
    }

    public void OnDropped(Type dropped)
    {
        Note($"drops {dropped.Name}");
        _history.Count("a dropped class");
        Drops++;
        _listed.Remove(dropped);
        _excused.UnionWith(_due.Where(item => dropped.IsInstanceOfType(item.Event)));
    }

    public void OnItem(FeedItem item)
    {
        if (item.Event is null) _lastCallBefore[item] = _history.Calls;
        else if (_isTagged && !item.Event.IsTagged) return;
        else if (!_listed.Contains(item.Event.GetType())) _excused.Add(item);

        _due.Add(item);
    }

    public void OnEraseCall(string id)
    {
        _eraseCalls.Add((id, ++_history.Calls));
        Note($"forgets {id} in call {_history.Calls}");
        Require(OnlyDue, _lastCallBefore.Keys.Any(notice => notice.Id == id), () => $"{id} is not erased");
    }

    public void OnCommand(ProjectionCommand command)
    {
        switch (command)
        {
            case RegisterProjection register when register.Workers != _workers:
                _workers = register.Workers;
                Note($"has {_workers} workers");
                break;
            case ResetProjection reset:
                Note($"is reset to {reset.AfterOffset}{(reset.DropsRepeats ? "" : ", and repeats effects")}");
                _repeatsEffects = !reset.DropsRepeats;
                Reset(reset.AfterOffset);
                break;
            case SkipEvent skip:
                Skip(skip.Offset);
                break;
            case StoreOffset store:
                Note($"stores offset {store.Offset} of worker {store.Worker}");
                foreach (var skip in store.Effects.OfType<RecordSkip>())
                    Skip(SkipDetails.Decode(skip.Details.Span).Offset);
                break;
        }
    }

    /// <summary>Compares the state after a command with the pass.</summary>
    public async Task CheckAsync(JournalClient journal)
    {
        var client = new ProjectionClient(() => journal);
        var (status, totals) = (await client.GetStatusAsync(_name), await client.GetTotalsAsync(_name));
        (_reached, IsAtEnd) = (status.Offset, status.Offset == status.LastOffset);

        var calls = totals.Where(total => char.IsDigit(total.Key[0])).ToDictionary(
            total => long.Parse(total.Key, CultureInfo.InvariantCulture), total => (int)total.Value);
        foreach (var (item, call) in _handled)
            Require(InOrder, calls.Remove(item.Offset, out var now) && now == call, () => $"{item}: {now}");

        var effects = _effects.Count;
        foreach (var (offset, call) in calls.OrderBy(pair => pair.Value)) OnHandled(offset, call);
        foreach (var item in _due.TakeWhile(item => item.Offset <= _reached))
            Require(Complete, IsDone(item, int.MaxValue), () => $"it is at {_reached} without {item}");

        foreach (var id in ProjectionUsers.Ids) CheckTotal(id, (int)totals.GetValueOrDefault(id));
        if (calls.Count > 0 || IsAtEnd) await CheckEffectsAsync(journal, effects);
    }

    private void Reset(long after)
    {
        // An outside table must still forget the ids whose notices the projection has not had.
        FeedItem[] notices = [.. _lastCallBefore.Keys];

        // The journal keeps a deleted event until the projection has passed it. An excused one may be gone.
        var kept = _due.FindAll(item => item.Event is not null && !_history.Survives(item)
            && !_handled.ContainsKey(item) && !_skipped.Contains(item));
        if (kept.Exists(item => item.Offset > after && !_excused.Contains(item)))
            _history.Count("a kept event at a reset");
        _excused.RemoveWhere(item => item.Event is not null && !kept.Contains(item));
        _excused.UnionWith([.. notices.Where(item => IsDone(item, int.MaxValue))]);
        _due.Clear();
        _skipped.Clear();
        _handled.Clear();
        _reachedBeforeReset = Math.Max(_reachedBeforeReset, _reached);
        foreach (var item in _history.Surviving.Concat(kept).Concat(notices).OrderBy(item => item.Offset))
            if (item.Offset <= after) _excused.Add(item);
            else if (item.Event is null) _due.Add(item);
            else OnItem(item);
    }

    private void Skip(long offset)
    {
        Note($"skips {offset}");
        _history.Count("a skip");
        _skipped.UnionWith(_due.Where(item => item.Offset == offset));
    }

    private void OnHandled(long offset, int call)
    {
        var item = _due.Find(one => one.Offset == offset);
        Require(OnlyDue, item is not null && !_skipped.Contains(item), () => $"it has handled {offset}");
        if (item is null) return;

        Note($"has handled {item} in call {call}");
        foreach (var other in _due.Where(one => one.Id == item.Id || _workers == 1))
            if (other.Offset < offset)
                Require(Complete, IsDone(other, call), () => $"it has handled {item} without {other}");
            else if (other.Id == item.Id)
                Require(InOrder, !_handled.ContainsKey(other), () => $"{item} follows {other}");

        _handled[item] = call;
        foreach (var notice in _due.Where(one => one.Event is null && one.SharesLifeWith(item)))
            _lastCallBefore[notice] = Math.Max(_lastCallBefore[notice], call);

        var isRepeat = _effects.Exists(effect => effect.Item == item);
        if (!isRepeat || _repeatsEffects) _effects.Add((item, call));
        CountCases(item, isRepeat);
    }

    private void CountCases(FeedItem item, bool isRepeat)
    {
        _history.Count("an event");
        if (!_history.Survives(item))
            _history.Count(_history.IsErased(item) ? "an erased event" : "a deleted event");
        if (item.Offset <= _reachedBeforeReset)
            _history.Count(isRepeat ? "a repeat after a reset" : "late effects after a reset");
        if (isRepeat && _repeatsEffects) _history.Count("effects that an operator repeats");
        if (item.Life > 0) _history.Count("a notice");
        if (_workers > 1) _history.Count("an event of one of several workers");
        if (item.Event is not Opened && !_excused.Contains(item)) _history.Count("an added class");
    }

    // A notice is done once the handler has forgotten the id after all its events, and before that call.
    private bool IsDone(FeedItem item, int beforeCall) =>
        _excused.Contains(item) || _skipped.Contains(item) || _handled.ContainsKey(item)
        || (item.Event is null && _eraseCalls.Exists(
            erase => erase.Id == item.Id && erase.Call > _lastCallBefore[item] && erase.Call < beforeCall));

    private bool HasPassedEraseOf(FeedItem item) => _history.IsErased(item)
        && !_due.Exists(one => one.Event is null && one.SharesLifeWith(item) && one.Offset > _reached);

    private void CheckTotal(string id, int total)
    {
        var last = _handled.Keys.Where(item => item.Id == id).MaxBy(item => item.Offset);
        var count = last is null || HasPassedEraseOf(last) ? 0 : _handled.Keys.Count(last.SharesLifeWith);
        var holds = last is not null && _history.IsErased(last) ? total <= count : total == count;
        Require(Totals, holds, () => $"{id} has {total}, and not {count}");
    }

    private async Task CheckEffectsAsync(JournalClient journal, int known)
    {
        var calls = _effects.Select(effect => effect.Call).ToList();
        var emitted = (await JournalHistory.ReadAsync(journal, $"copies-{_name}", known)).ReadItems()
            .Select(item => (int)new EventDecoder(_history.Payloads).Read(item.Bytes.Span)!.Payload);
        RequireSame("new emitted events", [.. emitted], calls[known..]);

        // Nobody takes the messages, and the list has them in the order of their delivery.
        var pending = await journal.ListRemindersAsync([], long.MaxValue, default).ToListAsync();
        var messages = pending.Where(one => one.Recipient == $"{ProjectionUsers.Ledger}/{_name}");
        RequireSame("messages", [.. messages.Select(CallOf)], calls);

        // An erase removes the reminders that the id's events have scheduled, at the latest with its notice.
        var leaving = _effects.Where(one => _history.IsErased(one.Item) && !HasPassedEraseOf(one.Item));
        var reminders = pending.Where(one => one.Recipient == _name).Select(CallOf)
            .Except(leaving.Select(one => one.Call));
        var wanted = _effects.Where(one => !_history.IsErased(one.Item)).Select(one => one.Call);
        RequireSame("reminders", [.. reminders.Order()], [.. wanted.Order()]);

        static int CallOf(StoredReminder reminder) => BitConverter.ToInt32(reminder.Message.AsSpan(^4));
    }

    private void RequireSame(string what, List<int> found, List<int> wanted) => Require(
        EffectsOnce, found.SequenceEqual(wanted),
        () => $"the {what} are of the calls [{string.Join(' ', found)}], not [{string.Join(' ', wanted)}]");

    private void Note(string step) => _history.Note($"{_name} {step}");

    private void Require(string promise, bool holds, Func<string> facts) =>
        _history.Require(promise, holds, () => $"{_name}: {facts()}");
}
