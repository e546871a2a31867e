using System.Collections.Immutable;
using System.Text;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// What the journal has acknowledged, in plain lists. An event is a word, and the snapshot of an actor is all
/// its words. Actors only delete what their snapshot has, so a recovery must always find every word.
/// </summary>
/// <param name="require">Takes a promise, whether it holds, and the facts.</param>
internal sealed class JournalModel(Action<string, bool, string> require)
{
    public const string Recovers = "a recovery sees every acknowledged event";
    public const string KeepsReminders = "the pending reminders are the scheduled ones";
    public const string Erases = "an erased id is gone from every record";
    public const string EmitsOnce = "a projection emits once for an event";
    public const string StoresOnce = "a command id is refused exactly while its event is stored";

    private Contents _now = new([], [], []);
    private Contents _backup = new([], [], []);
    private string _last = "";

    /// <summary>The number of commands that it has heard of.</summary>
    public long Applied { get; private set; }

    /// <summary>Counts the restores and erases, after which an id's words may be others.</summary>
    public int Epoch { get; private set; }

    /// <summary>How often each kind of reply or step has happened.</summary>
    public Dictionary<string, int> Seen { get; } = [];

    public ImmutableList<string> WordsOf(string id) => _now.Words.GetValueOrDefault(id, []);

    public void Count(string what) => Seen[what] = Seen.GetValueOrDefault(what) + 1;

    public void OnBackup() => _backup = _now;

    public void OnRestore()
    {
        _now = _backup;
        Epoch++;
        Count("restore");
    }

    public void OnCommand(JournalCommand command, JournalReply reply)
    {
        _last = reply is JournalRefusal ? reply.GetType().Name : command.GetType().Name;
        Count(_last);
        if (command is WriteEvents { CommandId: { } commandId } once) Judge(once, Text(commandId), reply);
        if (reply is JournalRefusal) return;

        if (command is DeleteEvents delete) ForgetCommands(Text(delete.Id), delete.To);
        if (command is WriteEvents write)
            for (var events = new Unpacker(write.Events.Span); events.HasMore;)
                Append(Text(write.Id), WordOf(EventFields.Read(ref events)));
        if (command is WriteWithReminders reminding) Edit(reminding.Edits, Text(reminding.Id));
        if (command is ChangeReminders change) Edit(change.Edits, writer: null);
        if (command is StoreOffset store)
            foreach (var emit in store.Effects.OfType<EmitEvent>()) Emit(emit);
        if (command is EraseId erase) Erase(Text(erase.Id));
    }

    /// <summary>Compares the state after a command with the model.</summary>
    public void Check(long applied, IStateReader state)
    {
        Applied = applied;
        foreach (var invariant in JournalInvariants.BrokenIn(state)) require(invariant, false, "");
        foreach (var id in JournalUsers.Ids)
        {
            var recovered = Recover(id, state);
            var facts = Difference($"{id} after {_last}", recovered, WordsOf(id));
            require(Recovers, recovered.SequenceEqual(WordsOf(id)), facts);
            if (IdRecord.Find(state, Encoding.UTF8.GetBytes(id)) is null) RequireNoTrace(id, state);
        }

        var pending =
            ReminderReads.List(new ListReminders(default, long.MaxValue), state).Select(one => one.Key);
        var wanted = _now.Reminders.Keys.Order(StringComparer.Ordinal);
        require(KeepsReminders, pending.SequenceEqual(wanted), Difference("reminders", pending, wanted));
    }

    public static string Difference(string name, IEnumerable<string> found, IEnumerable<string> wanted) =>
        $"{name}: missing [{string.Join(' ', wanted.Except(found))}], "
        + $"surplus [{string.Join(' ', found.Except(wanted))}]";

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private static string WordOf(EventFields stored) =>
        Text(RawEvent.Decode(0, [0, .. stored.Whole]).Payload);

    // As Akka does it: the newest snapshot, then the events after its number.
    private static List<string> Recover(string id, IStateReader state)
    {
        using var items = new Packer();
        var query = new FindSnapshot(
            Encoding.UTF8.GetBytes(
                id), new SnapshotRange(0, long.MaxValue), SnapshotExtras.LastOffsetAndEvents);
        var found = SnapshotReads.Find(query, state, lastOffset: 0, items);
        var words = new List<string>();
        if (found.Header is not null)
        {
            // Its format, the kind of its time, its serializer and its manifest precede the words.
            var fields = new Unpacker(found.LastBytes.Span);
            _ = (fields.Number(), fields.Number(), fields.Number(), fields.Text());
            words.AddRange(JournalUsers.WordsIn(fields.Rest.ToArray()));
        }

        words.AddRange(
            found.Events!.ReadItems().Select(item => WordOf(EventFields.OfRecord(item.Bytes.Span, out _))));
        return words;
    }

    private void RequireNoTrace(string id, IStateReader state)
    {
        var name = Encoding.UTF8.GetBytes(id);
        using var pairs = state.Scan([], [0x7F]);
        while (pairs.MoveNext())
            if (pairs.Key.IndexOf(name) >= 0 || pairs.Value.IndexOf(name) >= 0)
                require(Erases, false, $"{id} is in the pair {Convert.ToHexString(pairs.Key)}");
    }

    private void Judge(WriteEvents write, string commandId, JournalReply reply)
    {
        if (reply is not (Done or CommandAlreadyStored)) return;

        var key = (Text(write.Id), commandId);
        require(StoresOnce, _now.Commands.ContainsKey(key) == reply is CommandAlreadyStored, $"{key}");
        var sequenceNr = EventFields.Of(write.Events.Span).SequenceNr;
        if (reply is Done) _now = _now with { Commands = _now.Commands.SetItem(key, sequenceNr) };
    }

    private void ForgetCommands(string id, long to)
    {
        var ended = _now.Commands.Where(one => one.Key.Id == id && one.Value <= to).Select(one => one.Key);
        _now = _now with { Commands = _now.Commands.RemoveRange(ended) };
    }

    private void Append(string id, string word) =>
        _now = _now with { Words = _now.Words.SetItem(id, WordsOf(id).Add(word)) };

    private void Emit(EmitEvent emit)
    {
        var word = WordOf(EventFields.Of(emit.Event.Span));
        require(EmitsOnce, !WordsOf(Text(emit.Id)).Contains(word), word);
        Append(Text(emit.Id), word);
        Count("emit");
    }

    private void Edit(ReadOnlyMemory<byte> edits, string? writer)
    {
        foreach (var edit in ReminderEdit.ReadAll(edits.Span))
        {
            var (reminders, key) = (_now.Reminders, edit.Reminder.Key);
            reminders = edit.Schedules ? reminders.SetItem(key, writer) : reminders.Remove(key);
            _now = _now with { Reminders = reminders };
        }
    }

    private void Erase(string id)
    {
        var own = _now.Reminders.Where(reminder => reminder.Value == id).Select(reminder => reminder.Key);
        _now = new Contents(_now.Words.Remove(id), _now.Reminders.RemoveRange(own), _now.Commands);
        ForgetCommands(id, long.MaxValue);
        Epoch++;
    }

    /// <param name="Words">The events of each id, also the deleted ones.</param>
    /// <param name="Reminders">The key of each pending reminder, with the id that has scheduled it.</param>
    /// <param name="Commands">The number of the event of each stored command id.</param>
    private sealed record Contents(
        ImmutableDictionary<string, ImmutableList<string>> Words,
        ImmutableDictionary<string, string?> Reminders,
        ImmutableDictionary<(string Id, string CommandId), long> Commands);
}
