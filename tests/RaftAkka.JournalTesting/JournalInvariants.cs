using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.State;
using RaftAkka.Persistence.Views;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.JournalTesting;

/// <summary>
/// What holds in the journal's state between any two commands. The check reads every key.
/// <see cref="Keys"/> has the layout.
/// </summary>
internal sealed class JournalInvariants
{
    private readonly IStateReader _state;
    private readonly Counters _counters;
    private readonly List<string> _broken = [];

    // The ids by their numbers, and the numbers whose erase is unfinished.
    private readonly Dictionary<long, byte[]> _ids;
    private readonly HashSet<long> _erasing;

    private JournalInvariants(IStateReader state)
    {
        _state = state;
        _counters = Counters.Read(state);
        _ids = All("N"u8).ToDictionary(pair => Keys.Position(pair.Key), pair => pair.Value);
        _erasing = [.. All("X"u8).Select(pair => Keys.Position(pair.Key))];
    }

    /// <summary>The invariants that a state breaks. Its counters must be written.</summary>
    public static IReadOnlyList<string> BrokenIn(IStateReader state)
    {
        var check = new JournalInvariants(state);
        check.CheckIds();
        check.CheckEvents();
        check.CheckCommandIds();
        check.CheckOutcomes();
        check.CheckIdsWithOnlyDecisions();
        check.CheckSnapshots();
        check.CheckReminders();
        check.CheckStatuses();
        check.CheckProjections();
        check.CheckKeptEvents();
        check.Require(check.All("p"u8) is [] || check._counters.HasCatalog, "a purge's record has its level");
        return [.. check._broken.Distinct()];
    }

    private static Keys NewKeys() => new(new byte[Keys.Bytes]);

    private static long OwnerOf(byte[] key) => Keys.Owner(key);

    private void CheckIds()
    {
        Require(All("I"u8).Count == _ids.Count, "each id has one number");
        foreach (var (number, id) in _ids)
        {
            Require(IdRecord.Find(_state, id)?.Number == number, "a number and its id name each other");
            Require(number <= _counters.LastId, "no id's number is above the counter");
            Require(!_erasing.Contains(number), "an erased number has no id");
        }
    }

    private void CheckEvents()
    {
        var (records, tags) = (0, 0);
        foreach (var (key, index) in All("E"u8))
        {
            Require(IsInUse(OwnerOf(key)), "an event belongs to an id, or to an unfinished erase");
            var fields = new Unpacker(index);
            var offset = fields.Number();
            var record = _state.Find(NewKeys().Offset(offset));

            // A loss deletes the doubtful records of an unfinished erase, and leaves their index to it.
            Require(record is not null || _erasing.Contains(OwnerOf(key)), "an indexed event has its record");
            if (record is null) continue;

            records++;
            tags += CheckRecord(key, offset, fields.Rest, record);
        }

        Require(All("O"u8).Count == records, "each record is in the index of one id");
        Require(All("T"u8).Count == tags, "each key of a tag has its event");
    }

    // Returns the number of its different tags.
    private int CheckRecord(byte[] indexKey, long offset, ReadOnlySpan<byte> indexTags, byte[] record)
    {
        var stored = EventFields.OfRecord(record, out var id);
        Require(IsGivenOut(offset), "an event's offset is at most the last one, and in no gap");
        Require(
            stored.SequenceNr == Keys.Position(indexKey) && stored.Tags.SequenceEqual(indexTags),
            "an index repeats its event's number and tags");
        if (_ids.TryGetValue(OwnerOf(indexKey), out var owner))
        {
            Require(id.SequenceEqual(owner), "an event is in the index of its own id");
            Require(stored.SequenceNr > IdRecord.Find(_state, owner)?.DeletedTo, "no deleted event remains");
        }

        var different = new HashSet<string>(StringComparer.Ordinal);
        for (var tags = new Unpacker(stored.Tags); tags.HasMore;)
        {
            var tag = tags.Bytes();
            different.Add(Convert.ToHexString(tag));
            Require(_state.Find(NewKeys().Tag(tag, offset)) is not null, "each tag of an event has its key");
        }

        return different.Count;
    }

    private void CheckCommandIds()
    {
        var count = 0;
        foreach (var (key, index) in All("E"u8))
        {
            if (_state.Find(NewKeys().CommandAt(new Unpacker(index).Number())) is not { } id) continue;

            count++;
            Require(CommandIdTable.Contains(_state, OwnerOf(key), id), "an event's command id has its key");
        }

        Require(All("K"u8).Count == count && All("L"u8).Count == count, "each command id has one event");
        Require(count == 0 || _counters.MayHaveCommandIds, "a state with command ids has their level");
    }

    private void CheckOutcomes()
    {
        var clocks = ExpiryClocks.Read(_state);
        var count = 0;
        foreach (var (key, value) in All("B"u8))
        {
            var record = KeyRecord.Decode(value);
            var hasOutcome = _state.Find(DecisionKeys.Outcome(record.Expiry, key)) is not null;
            if (hasOutcome) count++;
            if (OwnerOf(key) == ErasedKeys.Owner)
                Require(record is { IsPermanent: false, Fingerprint: [] }, "an erased key is only a hash");
            else Require(OutcomeTable.ReadRevision(_state, OwnerOf(key)) > 0, "a key's id has a revision");
            Require(
                hasOutcome || (record.IsPermanent && record.Expiry <= clocks.NowFor(key)),
                "only a permanent key outlasts its outcome, and only after its expiry");
        }

        var outcomes = CountOutcomes(DecisionKeys.CallersOutcomes, clocks.OfCallers)
            + CountOutcomes(DecisionKeys.GeneratedOutcomes, clocks.OfGenerated);
        Require(outcomes == count, "each outcome has its key");
        Require(
            All("F"u8).TrueForAll(pair => IsInUse(OwnerOf(pair.Key)) && _counters.MayHaveDecisions),
            "a revision belongs to an id or an unfinished erase, in a state of its level");
        Require(
            All("G"u8).Concat(All("y"u8)).All(pair => _erasing.Contains(OwnerOf(pair.Key))),
            "only an unfinished erase has progress among keys");
    }

    // For such an id, the journal looks for a used key only among the aggregates' keys.
    private void CheckIdsWithOnlyDecisions()
    {
        foreach (var (key, _) in All("K"u8))
        {
            var owner = OwnerOf(key);
            if (!_ids.TryGetValue(owner, out var id)) continue;
            if (_state.Find(DecisionKeys.Revision(owner)) is not { } head) continue;
            if (AggregateHead.Decode(head).DecidedThrough != IdRecord.Find(_state, id)?.ReadHighest(_state))
                continue;

            var record = KeyRecord.Find(_state, DecisionKeys.Key(owner, key.AsSpan(DecisionKeys.HeadBytes)));
            Require(record is { IsPermanent: true }, "a command id among only decisions has a permanent key");
        }
    }

    private int CountOutcomes(char kind, ExpiryClock clock)
    {
        var outcomes = All([(byte)kind]);
        Require(
            outcomes is [] || outcomes[0].Key.AsSpan().SequenceCompareTo(clock.FirstOutcome(kind)) >= 0,
            "no outcome lies before the start of their deletion");
        return outcomes.Count;
    }

    private void CheckSnapshots()
    {
        var chunks = new Dictionary<long, long>();
        foreach (var (key, value) in All("U"u8))
        {
            var fields = new Unpacker(value);
            fields.Number();
            chunks[Keys.Position(key)] = fields.Number();
        }

        foreach (var (key, value) in All("S"u8))
        {
            var header = SnapshotHeader.Read(value, out _);
            Require(IsInUse(OwnerOf(key)), "a snapshot belongs to an id, or to an unfinished erase");
            Require(header.SequenceNr == Keys.Position(key), "a snapshot is stored under its number");
            Require(
                header.Upload == 0 || chunks.TryAdd(header.Upload, header.Chunks), "an upload has one owner");
        }

        var stored = All("C"u8).CountBy(pair => OwnerOf(pair.Key)).ToDictionary();
        Require(
            stored.Count == chunks.Count
                && chunks.All(upload => stored.GetValueOrDefault(upload.Key) == upload.Value),
            "the chunks are those of the uploads and the snapshots");
        Require(chunks.Keys.All(upload => upload <= _counters.LastUpload), "no upload is above the counter");
    }

    private void CheckReminders()
    {
        var rows = All("R"u8).ConvertAll(pair => ReminderTable.Decode(pair.Key.AsSpan(1), pair.Value));
        foreach (var (reminder, serial, writer) in rows)
        {
            var place = (reminder.Next, serial);
            var name = _state.Find(ReminderTable.DueKey(reminder.Queue, place));
            Require(name?.SequenceEqual(reminder.Name()) == true, "a reminder has its place in its queue");
            Require(
                ReminderTable.FindQueue(_state, reminder.Queue)?.First.CompareTo(place) <= 0,
                "no reminder lies before the start of its queue");
            Require(writer == 0 || IsInUse(writer), "a reminder's writer is an id, or an unfinished erase");
            Require(
                writer == 0 || _state.Find(ReminderTable.WriterKey(writer, reminder.Name())) is not null,
                "a reminder is in the index of its writer");
        }

        Require(
            All("xm"u8).TrueForAll(pair => _erasing.Contains(Keys.Position(pair.Key))),
            "only an unfinished erase marks its messages as surviving");
        Require(All("D"u8).Count == rows.Count, "each place in a queue has its reminder");
        Require(
            All("W"u8).Count == rows.Count(row => row.Writer > 0), "a writer's index has only its reminders");
        foreach (var queue in All("Q"u8).Select(pair => Encoding.UTF8.GetString(pair.Key.AsSpan(1))))
            Require(
                ReminderTable.FindQueue(
                    _state, queue)!.Count == rows.Count(row => row.Reminder.Queue == queue),
                "a queue counts its reminders");
    }

    private void CheckStatuses()
    {
        var messages = All("R"u8)
            .Select(pair => ReminderTable.Decode(pair.Key.AsSpan(1), pair.Value).Reminder)
            .Where(message => message.Status is not null).ToList();
        foreach (var message in messages)
        {
            var status = message.Status!;
            var isWaiting = status.Step == LaneStep.Waiting;
            Require(
                status.IsTroubled == _state.Find(StatusIndex.TroubledKey(message.Name())) is not null,
                "a failing or parked message is in their index");
            Require(
                !isWaiting || _state.Find(StatusIndex.TurnKey(message.Queue, status.Lane, status.Turn))
                    ?.SequenceEqual(message.Name()) == true,
                "a waiting message has its turn");
            Require(
                !(isWaiting || status.IsParked) || message.Next == StoredReminder.TicksMax,
                "no claim finds a waiting or parked message");
            Require(!status.IsPaused && _counters.HasCatalog, "a status is no answer, and has its level");
        }

        Require(
            All("Mt"u8).Count == messages.Count(one => one.Status!.IsTroubled)
                && All("Mw"u8).Count == messages.Count(one => one.Status!.Step == LaneStep.Waiting),
            "each key of a status has its message");
        foreach (var queue in ReminderTable.FindQueues(_state, []))
            CheckCounts(
                queue, [.. messages.Where(one => one.Queue == queue.Name).Select(one => one.Status!)]);
    }

    private void CheckCounts(ReminderQueue queue, List<MessageStatus> all)
    {
        Require(
            queue.Failing == all.Count(one => one.IsFailing)
                && queue.Parked == all.Count(one => one.IsParked),
            "a queue counts its failing and parked messages");
        Require(
            queue.Lanes.Sum(one => one.Waiting + one.Active) == all.Count(one => one.Step != LaneStep.None),
            "each paced message has its lane");
        foreach (var lane in queue.Lanes)
        {
            var waiting = all.FindAll(one => one.Step == LaneStep.Waiting && one.Lane == lane.Pace.Name);
            Require(
                lane.Waiting == waiting.Count && waiting.TrueForAll(one => one.Turn >= lane.FirstTurn),
                "a lane counts its waiting messages, and none lies before its start");
            Require(!lane.NeedsClaim || queue.First.Time <= lane.ClaimTime, "a lane gets its next claim");
        }
    }

    private void CheckProjections()
    {
        var owned = _state.Find(Keys.SentByProjections) is null ? 0 : 1;
        var projections = All(Keys.Projection([]));
        foreach (var (key, value) in projections)
        {
            var (name, record) = (key[2..], ProjectionRecord.Decode(value));
            var skipped = All(Keys.Skipped(name));
            var kept = ProjectionFeed.PrefixesOf(name).SelectMany(prefix => All(prefix)).ToList();
            owned += skipped.Count + All(Keys.Totals(name)).Count + kept.Count;
            owned += All(Keys.Handled(name)).Count;
            foreach (var (at, item) in kept)
            {
                EventFields.OfRecord(item, out var id);
                Require(
                    Keys.Position(at) > record.Offsets[Slices.Of(id)] && IsGivenOut(Keys.Position(at))
                        && _counters.HasCatalog,
                    "a kept event or a notice lies ahead of its projection, in a state of its level");
            }

            Require(record.Offsets.Max() <= _counters.LastOffset, "no projection is beyond the last offset");
            Require(skipped.Count <= record.Skipped, "a projection counts its skipped events");
            foreach (var (skip, _) in skipped)
                Require(
                    IdRecord.Find(_state, skip.AsSpan((Keys.Skipped(name).Length + 2)..^8)) is not null,
                    "no record of a skipped event outlasts its id");
        }

        Require(
            All("f"u8).TrueForAll(pair => _erasing.Contains(Keys.Position(pair.Key))),
            "only an unfinished erase is hidden from projections");

        // An import brings the keys one after the other.
        Require(
            All("P"u8).Count == projections.Count + owned || ImportLock.IsHeldIn(_state),
            "totals and skipped events belong to a projection");
    }

    private void CheckKeptEvents()
    {
        var kept = All(ViewKeys.Kept);
        foreach (var (key, record) in kept)
        {
            var offset = Keys.Position(key);
            var sequenceNr = EventFields.OfRecord(record, out var id).SequenceNr;
            var hash = ViewKeys.HashOf(id);
            Require(
                _state.Find(Keys.At([.. ViewKeys.KeptIndex, .. hash], offset)) is not null,
                "a kept event is in the index of its id");
            Require(
                sequenceNr <= IdRecord.Find(_state, id)?.DeletedTo
                    || _state.Find([.. ViewKeys.Unfinished, .. hash]) is not null,
                "a kept event is a deleted one of its id, or belongs to an unfinished erase");
        }

        Require(All(ViewKeys.KeptIndex).Count == kept.Count, "each key of that index has its kept event");

        var views = HoldTable.Read(_state);
        foreach (var (key, _) in All(ViewKeys.Skips))
            Require(
                views.Exists(view => view.Name.SequenceEqual(ViewKeys.Split(key).Name))
                    && ViewMarks.Read(_state).SkipRevision > 0,
                "a skip belongs to a view, and has raised the revision");
    }

    private bool IsInUse(long number) => _ids.ContainsKey(number) || _erasing.Contains(number);

    private bool IsGivenOut(long offset) =>
        offset <= _counters.LastOffset && _counters.Gaps.Around(offset, Source.All) is null;

    private void Require(bool holds, string invariant)
    {
        if (!holds) _broken.Add(invariant);
    }

    private List<(byte[] Key, byte[] Value)> All(ReadOnlySpan<byte> prefix)
    {
        var pairs = new List<(byte[] Key, byte[] Value)>();
        using var cursor = _state.Scan(prefix, [.. prefix, 0xFF, 0xFF]);
        while (cursor.MoveNext()) pairs.Add((cursor.Key.ToArray(), cursor.Value.ToArray()));
        return pairs;
    }
}
