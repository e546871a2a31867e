using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Events;

/// <summary>The reader behind a poll. By default, it takes every event of the poll's source.</summary>
internal interface IPollReader
{
    int PageBytes => Page.BytesMax;

    /// <summary>Whether it may read no more. Its poll then ends with no bytes.</summary>
    bool IsDismissed => false;

    /// <summary>Whether its poll is to end although it has selected nothing.</summary>
    bool WantsEmptyPage => false;

    bool Selects(long offset, ReadOnlySpan<byte> record) => true;

    byte[] Encode(Page page);
}

/// <summary>
/// The live queries that wait at this server. They are answered from memory. An answer that has not reached
/// the head and has no events tells the client to read the state.
/// </summary>
internal sealed class Polls
{
    private readonly Dictionary<byte[], HashSet<Poll>>.AlternateLookup<ReadOnlySpan<byte>>[] _waiting =
        [.. Enum.GetValues<Source>().Select(_ => NameComparer.NewTable<HashSet<Poll>>())];

    private Counters _counters = new();
    private EventTail? _tail;   // A server without live queries needs none.

    /// <summary>The machine has another state, whose events the polls have not seen.</summary>
    public void OnOpened(Counters counters)
    {
        var all = _waiting.SelectMany(table => table.Dictionary.Values.SelectMany(polls => polls)).ToArray();
        foreach (var poll in all) poll.Wake(_counters.LastOffset + 1);
        foreach (var table in _waiting) table.Dictionary.Clear();
        (_counters, _tail) = (counters, null);
    }

    public void OnEvent(long offset, ReadOnlySpan<byte> record)
    {
        if (_tail is null) return;

        _tail.Add(offset, record);
        var added = EventFields.OfRecord(record, out var id);
        Wake(Source.All, [], offset);
        Wake(Source.Id, id, offset);
        for (var tags = new Unpacker(added.Tags); tags.HasMore;) Wake(Source.Tag, tags.Bytes(), offset);
    }

    /// <summary>Forgets the recent events, so that readers of the id or with a lag read the state.</summary>
    public void OnErased(ReadOnlySpan<byte> id)
    {
        _tail?.Clear(_counters.LastOffset);
        Wake(Source.Id, id, _counters.LastOffset);
    }

    public void OnIdAdded() => Wake(Source.Ids, [], 0);

    public ILongPoll Begin(PollPage query, IPollReader reader, Action wake)
    {
        _tail ??= new EventTail(_counters.LastOffset);
        return new Poll(this, query, reader, wake);
    }

    public void Wake(Source source, ReadOnlySpan<byte> name, long offset)
    {
        var table = _waiting[(int)source];
        if (table.Dictionary.Count == 0 || !table.Remove(name, out _, out var polls)) return;

        foreach (var poll in polls) poll.Wake(offset);
    }

    private sealed class Poll(Polls owner, PollPage query, IPollReader reader, Action wake) : ILongPoll
    {
        private readonly Source _source = query.Source;

        // The poll outlasts the bytes of its query.
        private readonly byte[] _name = query.Source is Source.Id or Source.Tag ? query.Name.ToArray() : [];
        private long _after = query.After;

        // While the poll waits, no event concerns it. So it never looks at the events of that time.
        private bool _waits;

        private Dictionary<byte[], HashSet<Poll>> Table => owner._waiting[(int)_source].Dictionary;

        private long Head => _source == Source.Ids ? owner._counters.LastId : owner._counters.LastOffset;

        public void Wake(long offset)
        {
            if (_source != Source.Ids) _after = Math.Max(_after, offset - 1);
            _waits = false;
            wake();
        }

        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            answer = default;
            if (reader.IsDismissed) return true;
            if (_waits) return false;

            using var items = new Packer();
            Collect(items);
            if (items.Length > 0 || _after < Head || reader.WantsEmptyPage)
            {
                answer = Encode(items);
                return true;
            }

            owner._tail ??= new EventTail(owner._counters.LastOffset);
            if (!Table.TryGetValue(_name, out var polls)) Table[_name] = polls = [];
            polls.Add(this);
            _waits = true;
            return false;
        }

        public ReadOnlyMemory<byte> Answer()
        {
            if (reader.IsDismissed) return default;

            using var items = new Packer();
            if (_waits) _after = Math.Max(_after, Head);
            else Collect(items);
            return Encode(items);
        }

        public void Dispose()
        {
            if (Table.TryGetValue(_name, out var polls) && polls.Remove(this) && polls.Count == 0)
                Table.Remove(_name);
        }

        private void Collect(Packer items)
        {
            if (_source == Source.Ids || owner._tail is not { } tail || _after < tail.Before) return;

            for (var head = Head; _after < head; _after++)
            {
                var record = tail[_after + 1];
                if (!Concerns(record) || !reader.Selects(_after + 1, record)) continue;
                if (!Page.TryAdd(items, _after + 1, record, reader.PageBytes)) return;
            }
        }

        private bool Concerns(ReadOnlySpan<byte> record)
        {
            var added = EventFields.OfRecord(record, out var id);
            return _source == Source.All
                || (_source == Source.Id ? id.SequenceEqual(_name) : added.HasTag(_name));
        }

        private byte[] Encode(Packer items) =>
            reader.Encode(new(_after, Head, owner._counters.LastOffset, DeletedTo: 0, items.WrittenMemory));
    }
}
