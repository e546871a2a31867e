using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;

namespace RaftAkka.Cluster.Tests.Projections.OnePass;

/// <summary>An event of an id, or the notice of its erase.</summary>
/// <param name="Offset">Its place in the journal.</param>
/// <param name="Id">Its persistence id.</param>
/// <param name="Life">The number of that id's earlier erases.</param>
/// <param name="Event">Null for a notice.</param>
internal sealed record FeedItem(long Offset, string Id, int Life, Noted? Event)
{
    public long SequenceNr { get; init; }

    public bool SharesLifeWith(FeedItem other) => (Id, Life) == (other.Id, other.Life);

    public override string ToString() => $"{Event?.GetType().Name ?? "the erase"} of {Id} at {Offset}";
}

/// <summary>What the journal has acknowledged, in a plain list, and what each projection owes.</summary>
/// <param name="payloads">The journal's serializers.</param>
/// <param name="require">Takes a promise, whether it holds, and the facts.</param>
/// <param name="seen">Counts the cases that have happened, over all seeds.</param>
internal sealed class JournalHistory(
    Payloads payloads, Action<string, bool, string> require, IDictionary<string, int> seen)
{
    private const int StepsShown = 60;

    private readonly List<FeedItem> _items = [];
    private readonly HashSet<FeedItem> _deleted = [];
    private readonly Dictionary<string, int> _erases = [];
    private readonly Dictionary<string, ExpectedPass> _passes = [];
    private readonly List<string> _steps = [];

    /// <summary>The number of commands that it has heard of.</summary>
    public long Applied { get; private set; }

    /// <summary>Numbers the calls of all handlers.</summary>
    public int Calls { get; set; }

    /// <summary>The catalog's entries that drop a class, each with what the history must do for it.</summary>
    public Dictionary<string, Action> Drops { get; } = [];

    public Payloads Payloads => payloads;

    public IEnumerable<FeedItem> Surviving => _items.Where(item => item.Event is not null && Survives(item));

    public ExpectedPass this[string projection] => _passes[projection];

    public bool IsAtEnd(string projection) => _passes.GetValueOrDefault(projection)?.IsAtEnd == true;

    public bool IsErased(FeedItem item) => item.Life < _erases.GetValueOrDefault(item.Id);

    public bool Survives(FeedItem item) => !IsErased(item) && !_deleted.Contains(item);

    public void Count(string what) => seen[what] = seen.TryGetValue(what, out var count) ? count + 1 : 1;

    public void Note(string step) => _steps.Add(step);

    public void Require(string promise, bool holds, Func<string> facts)
    {
        if (holds) return;

        require(promise, false, $"{facts()}, after:\n{string.Join('\n', _steps.TakeLast(StepsShown))}");
    }

    public async Task OnCommandAsync(JournalCommand command, JournalReply reply, JournalClient journal)
    {
        Applied++;
        if (reply is JournalRefusal) return;

        switch (command)
        {
            case WriteEvents write:
                await OnWriteAsync(write, journal);
                break;
            case DeleteEvents delete:
                Note($"{Text(delete.Id)} deletes up to its event {delete.To}");
                _deleted.UnionWith(
                    [.. Surviving.Where(one => one.Id == Text(delete.Id) && one.SequenceNr <= delete.To)]);
                break;
            case EraseWithRecipients erase when reply is EraseContinues { HasRemovedId: true }:
                var (id, last) = (Text(erase.Id), (await ReadAsync(journal, Text(erase.Id))).LastOffset);
                Add(new FeedItem(last, id, _erases.GetValueOrDefault(id), Event: null));
                _erases[id] = _erases.GetValueOrDefault(id) + 1;
                break;
            case ChangeCatalog change:
                foreach (var (entry, drop) in Drops)
                    if (change.Entries.Span.IndexOf(Encoding.UTF8.GetBytes(entry)) >= 0) drop();
                break;
            case ProjectionCommand own:
                var name = Text(own.Name);
                if (own is RegisterProjection register && !_passes.ContainsKey(name))
                    _passes[name] = new ExpectedPass(this, name, isTagged: !register.Tag.IsEmpty);
                _passes[name].OnCommand(own);
                break;
        }

        foreach (var pass in _passes.Values) await pass.CheckAsync(journal);
    }

    public static Task<Page> ReadAsync(JournalClient journal, string id, long after = 0) =>
        journal.ReadAsync(Source.Id, Encoding.UTF8.GetBytes(id), after, long.MaxValue, default);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    private async Task OnWriteAsync(WriteEvents write, JournalClient journal)
    {
        var id = Text(write.Id);
        foreach (var item in (await ReadAsync(journal, id, write.Known)).ReadItems())
        {
            var stored = new EventDecoder(payloads).Read(item.Bytes.Span)!;
            Add(new FeedItem(item.Position, id, _erases.GetValueOrDefault(id), (Noted)stored.Payload)
            {
                SequenceNr = stored.SequenceNr,
            });
        }
    }

    private void Add(FeedItem item)
    {
        Note($"{item}");
        _items.Add(item);
        foreach (var pass in _passes.Values) pass.OnItem(item);
    }
}
