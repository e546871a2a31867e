using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>One hold with the parts of its key.</summary>
internal sealed record NamedHold(byte[] Name, ViewSelection Selection, ViewHold Hold)
{
    public byte[] Key => ViewKeys.Named(ViewKeys.Holds, Name, Selection.Encode());

    public bool KeepsAllTags => Hold.AwaitsSearch || Selection.Tag.Length == 0;

    public bool Keeps(ReadOnlySpan<byte> id, ReadOnlySpan<byte> tags) =>
        KeepsAllTags ? Selection.ReadsId(id) : Selection.Reads(id, tags);

    /// <exception cref="InvalidDataException">The pair is no hold.</exception>
    public static NamedHold Decode(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var (name, selection) = ViewKeys.Split(key);
        return new NamedHold(name, ViewSelection.Decode(selection), ViewHold.Decode(value));
    }
}

/// <summary>The holds of all views, in the state and in memory. They rarely change.</summary>
internal sealed class HoldTable(IStateWriter state)
{
    /// <summary>A later change leaves the list alone.</summary>
    public IReadOnlyList<NamedHold> All { get; private set; } = Read(state);

    public NamedHold? Find(ReadOnlyMemory<byte> name, ViewSelection selection) => All.FirstOrDefault(
        one => name.Span.SequenceEqual(one.Name) && one.Selection.Encode().SequenceEqual(selection.Encode()));

    /// <summary>Whether a hold keeps an event.</summary>
    public bool Selects(ReadOnlySpan<byte> id, ReadOnlySpan<byte> tags)
    {
        for (var at = 0; at < All.Count; at++)
            if (All[at].Keeps(id, tags)) return true;
        return false;
    }

    /// <summary>The holds that may keep events of an id. Any thread may ask.</summary>
    public List<NamedHold> Of(ReadOnlyMemory<byte> id) =>
        [.. All.Where(hold => hold.Selection.ReadsId(id.Span))];

    public void Put(NamedHold hold)
    {
        state.Put(hold.Key, hold.Hold.Encode());
        All = Read(state);
    }

    public void Remove(NamedHold hold)
    {
        state.Delete(hold.Key);
        All = Read(state);
    }

    public static List<NamedHold> Read(IStateReader state)
    {
        var holds = new List<NamedHold>();
        using var all = state.Scan(ViewKeys.Holds, ViewKeys.EndOf(ViewKeys.Holds));
        while (all.MoveNext()) holds.Add(NamedHold.Decode(all.Key, all.Value));
        return holds;
    }
}
