using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Persistence.Storage;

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

    /// <summary>Begins the poll of a projection's worker. The state may be replaced while it waits.</summary>
    public ILongPoll BeginSlices(in JournalCall request, Action wake, Func<ProjectionCommands?> projections)
    {
        var (name, worker, token) = (request.Name.ToArray(), request.Earliest, request.Upload);

        // A worker that owns nothing gets its answer before the record matters.
        var owned = projections()?.OwnedBy(name, worker, token);
        var record = owned ?? new([], [default], []);
        var pending = new PendingEvents(name, record, Slices.OfWorker(worker, record.Owners.Length))
        {
            IsOwned = () => owned is not null && projections()?.OwnedBy(name, worker, token) is not null,
            PageBytes = Page.SliceBytes(request),
        };
        return Begin(
            new(CallKind.Poll, record.Tag) { Source = record.Source, From = request.To }, wake, pending);
    }

    public ILongPoll Begin(in JournalCall request, Action wake, PendingEvents? pending = null)
    {
        _tail ??= new EventTail(_counters.LastOffset);
        var name = request.Source is Source.Id or Source.Tag ? request.Name.ToArray() : [];
        return new Poll(this, request.Source, name, request.From, wake) { Pending = pending };
    }

    public void Wake(Source source, ReadOnlySpan<byte> name, long offset)
    {
        var table = _waiting[(int)source];
        if (table.Dictionary.Count == 0 || !table.Remove(name, out _, out var polls)) return;

        foreach (var poll in polls) poll.Wake(offset);
    }

    private sealed class Poll(Polls owner, Source source, byte[] name, long after, Action wake) : ILongPoll
    {
        // While the poll waits, no event concerns it. So it never looks at the events of that time.
        private bool _waits;

        public PendingEvents? Pending { get; init; }

        private Dictionary<byte[], HashSet<Poll>> Table => owner._waiting[(int)source].Dictionary;

        private long Head => source == Source.Ids ? owner._counters.LastId : owner._counters.LastOffset;

        public void Wake(long offset)
        {
            if (source != Source.Ids) after = Math.Max(after, offset - 1);
            _waits = false;
            wake();
        }

        public bool TryAnswer(out ReadOnlyMemory<byte> answer)
        {
            answer = default;
            if (Pending?.IsOwned() == false) return true;
            if (_waits) return false;

            using var items = new Packer();
            Collect(items);
            if (items.Length > 0 || after < Head || Pending?.Passed >= Page.PassedMax)
            {
                answer = Encode(items);
                return true;
            }

            owner._tail ??= new EventTail(owner._counters.LastOffset);
            if (!Table.TryGetValue(name, out var polls)) Table[name] = polls = [];
            polls.Add(this);
            _waits = true;
            return false;
        }

        public ReadOnlyMemory<byte> Answer()
        {
            if (Pending?.IsOwned() == false) return default;

            using var items = new Packer();
            if (_waits) after = Math.Max(after, Head);
            else Collect(items);
            return Encode(items);
        }

        public void Dispose()
        {
            if (Table.TryGetValue(name, out var polls) && polls.Remove(this) && polls.Count == 0)
                Table.Remove(name);
        }

        private void Collect(Packer items)
        {
            if (source == Source.Ids || owner._tail is not { } tail || after < tail.Before) return;

            var bytesMax = Pending?.PageBytes ?? Page.BytesMax;
            for (var head = Head; after < head; after++)
            {
                var record = tail[after + 1];
                if (!Concerns(record) || Pending?.Selects(after + 1, record) == false) continue;
                if (!Page.TryAdd(items, after + 1, record, bytesMax)) return;
            }
        }

        private bool Concerns(ReadOnlySpan<byte> record)
        {
            var added = EventFields.OfRecord(record, out var id);
            return source == Source.All
                || (source == Source.Id ? id.SequenceEqual(name) : added.HasTag(name));
        }

        private byte[] Encode(Packer items) =>
            Page.Encode(after, Head, owner._counters.LastOffset, Pending?.Passed ?? 0, items.Written);
    }
}
