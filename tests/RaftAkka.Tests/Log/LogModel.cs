using RaftAkka.Log;

namespace RaftAkka.Tests.Log;

/// <summary>The expected log: the term, vote, base and entries after each record that was submitted.</summary>
internal sealed class LogModel(bool keepsHistory = false)
{
    private readonly List<object> _unacknowledged = [];   // HardState, LogEntry, or the EntryId of a base
    private State _acknowledged = new(default, EntryId.Zero, []);
    private State _now = new(default, EntryId.Zero, []);
    private EntryId? _ahead;   // A base that overtook other records.

    public HardState HardState => _now.HardState;

    public EntryId Base => _now.Base;

    /// <summary>The entries after the base.</summary>
    public List<LogEntry> Entries => _now.Entries;

    public EntryId Last => _now.Last;

    // The base and the entries of every state that the log ever had.
    private HashSet<string> History { get; } = [new State(default, EntryId.Zero, []).Log];

    public Term TermAt(long index) =>
        index == Base.Index.Value ? Base.Term : Entries[(int)(index - Base.Index.Value) - 1].Term;

    public void Submit(WriteLog write)
    {
        if (write.HardState is { } state) Submit(state);
        foreach (var entry in write.Entries) Submit(entry);
    }

    public void Submit(CompactLog compact) => Submit(compact.Base);

    /// <summary>All submitted records are durable.</summary>
    public void Acknowledge()
    {
        _acknowledged = _now.Copy();
        _unacknowledged.Clear();
        _ahead = null;
    }

    /// <summary>
    /// A recovered log must equal the model after some record, and include all acknowledged ones. The model continues from
    /// there, because an opened log is durable.
    /// </summary>
    public void ShouldHaveRecoveredTo(SegmentedLog journal)
    {
        ShouldBeDurable(journal);
        _now = _acknowledged.Copy();
        Acknowledge();
        ShouldBe(journal);
        AssertSame(
            Entries.Where(entry => entry.Kind == EntryKind.Configuration)
                .Select(entry => (entry.Index, Convert.ToHexString(entry.Payload.Span))),
            journal.Contents.Configurations.Select(found => (found.Index, Convert.ToHexString(found.Bytes.Span))));
    }

    /// <summary>A damaged log must have its latest term and vote, and entries that it once had.</summary>
    public void ShouldBeEarlier(SegmentedLog journal)
    {
        Assert.Equal(HardState, journal.Contents.HardState);
        Assert.Contains(State.Of(journal).Log, History);
    }

    /// <summary>A base overtakes the waiting records.</summary>
    public void SubmitAhead(EntryId @base) => _ahead = @base;

    /// <summary>A log must hold exactly what was submitted.</summary>
    public void ShouldBe(SegmentedLog journal)
    {
        var found = State.Of(journal);
        if (!_now.IsSameAs(found)) Assert.Fail($"The log should be\n{_now}\nbut it is\n{found}");
        Assert.Equal(_now.Last, journal.Contents.Last);
        AssertSame(
            Entries.Select(entry => entry.Id).Where((id, i) => i == 0 || Entries[i - 1].Term < id.Term),
            journal.Contents.Terms);
    }

    public static List<LogEntry> ReadAll(SegmentedLog journal)
    {
        var entries = new List<LogEntry>();
        var last = journal.Contents.Last.Index;
        for (var next = journal.Contents.Base.Index.Next; next <= last; next += 1)
        {
            journal.Read(next, last, 50_000, entries);
            next = entries[^1].Index;
        }

        return entries;
    }

    /// <summary>The log has all acknowledged records and a prefix of the others, and they are durable.</summary>
    public void ShouldBeDurable(SegmentedLog journal)
    {
        var durable = State.Of(journal);
        for (var taken = 0; ; taken++)
        {
            var state = _acknowledged.Copy();
            foreach (var record in _unacknowledged.Take(taken)) state.Apply(record);

            // The control file's term and vote may have overtaken other records. The log then has a doubt.
            var copy = journal.Contents.HardState;
            if (journal.Doubt == copy.Term && _unacknowledged.Skip(taken).Contains(copy)) state.Apply(copy);
            var isAhead = state.Copy();
            if (_ahead is { } @base) isAhead.Apply(@base);
            if (isAhead.IsSameAs(durable)) state = isAhead;
            if (state.IsSameAs(durable))
            {
                _acknowledged = state;
                _unacknowledged.RemoveRange(0, taken);
                return;
            }

            Assert.True(taken < _unacknowledged.Count,
                $"{journal.Contents.HardState}, {journal.Contents.Base} to {journal.Contents.Last} was never "
                + $"so, or not since {_acknowledged.HardState}, {_acknowledged.Base} to {_acknowledged.Last} "
                + "was acknowledged");
        }
    }

    // Xunit compares by reflection, which is too slow for a million starts. It only words the failure.
    private static void AssertSame<T>(IEnumerable<T> expected, IEnumerable<T> found)
    {
        if (!expected.SequenceEqual(found)) Assert.Equal(expected, found);
    }

    private void Submit(object record)
    {
        _unacknowledged.Add(record);
        _now.Apply(record);
        if (keepsHistory) History.Add(_now.Log);
    }

    private sealed class State(HardState hardState, EntryId @base, List<LogEntry> entries)
    {
        public HardState HardState { get; private set; } = hardState;

        public EntryId Base { get; private set; } = @base;

        public List<LogEntry> Entries { get; } = entries;

        public EntryId Last => Entries.Count == 0 ? Base : Entries[^1].Id;

        public static State Of(SegmentedLog journal) =>
            new(journal.Contents.HardState, journal.Contents.Base, ReadAll(journal));

        public State Copy() => new(HardState, Base, [.. Entries]);

        public bool IsSameAs(State other) =>
            HardState == other.HardState && Base == other.Base && Entries.Count == other.Entries.Count
            && Entries.Zip(other.Entries).All(pair => pair.First.Id == pair.Second.Id
                && pair.First.Record.Span.SequenceEqual(pair.Second.Record.Span));

        public string Log => string.Join(
            ' ', Entries.Select(entry => $"{entry.Id}:{Crc32C.Compute(entry.Record.Span)}").Prepend($"{Base}"));

        public override string ToString() => $"{HardState} {Log}";

        public void Apply(object record)
        {
            switch (record)
            {
                case HardState state:
                    HardState = state;
                    break;
                case LogEntry entry:
                    var place = (int)(entry.Index - Base.Index) - 1;
                    Entries.RemoveRange(place, Entries.Count - place);
                    Entries.Add(entry);
                    break;
                case EntryId @base when @base.Index > Base.Index:
                    var held = Entries.FindIndex(entry => entry.Id == @base);
                    Entries.RemoveRange(0, held < 0 ? Entries.Count : held + 1);
                    Base = @base;
                    break;
            }
        }
    }
}
