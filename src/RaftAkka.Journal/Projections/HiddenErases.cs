using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// A large erase deletes its events in steps. A projection that is registered between those steps, or is
/// reset after it has passed those events, must not get the remaining ones: no notice might follow them. So
/// until the erase ends, the key <c>f number</c> lists such projections.
/// </summary>
internal sealed class HiddenErases
{
    private readonly IStateReader _view;
    private readonly List<long> _numbers = [];

    /// <summary>Reads the erases that are hidden from a projection.</summary>
    public HiddenErases(IStateReader view, ReadOnlySpan<byte> name)
    {
        _view = view;
        using var all = view.Scan("f"u8, "g"u8);
        while (all.MoveNext())
            if (new Unpacker(all.Value).Contains(name)) _numbers.Add(Keys.Position(all.Key));
    }

    /// <param name="state">The state.</param>
    /// <param name="name">The projection's name.</param>
    /// <param name="before">
    /// Its record before a reset. An erase with an event beyond that record's offsets is not hidden.
    /// </param>
    public static void HideUnfinished(IStateWriter state, ReadOnlySpan<byte> name, ProjectionRecord? before)
    {
        using var names = new Packer();
        using var erases = state.Scan("X"u8, "Y"u8);
        while (erases.MoveNext())
            if (Keys.Position(erases.Key) is var number && NamesOf(state, number) is var known
                && !new Unpacker(known).Contains(name)
                && (before is null || HasPassed(before, number, state)))
                state.Put(KeyOf(number), names.Clear().Raw(known).Bytes(name).Written);
    }

    /// <summary>The length-prefixed names of the projections from which an id's erase is hidden.</summary>
    public static byte[] NamesOf(IStateReader view, long number) => view.Find(KeyOf(number)) ?? [];

    public static void OnFinished(IStateWriter state, long number)
    {
        if (NamesOf(state, number) is not []) state.Delete(KeyOf(number));
    }

    /// <summary>Whether an event belongs to one of the hidden erases.</summary>
    public bool Covers(long sequenceNr, long offset)
    {
        Span<byte> key = stackalloc byte[Keys.ShortBytes];
        foreach (var number in _numbers)
            if (_view.Find(new Keys(key).Sequence(number, sequenceNr)) is { } index
                && new Unpacker(index).Number() == offset)
                return true;
        return false;
    }

    private static bool HasPassed(ProjectionRecord record, long number, IStateReader view)
    {
        using var last = new IdRecord(number, DeletedTo: 0, HighestMin: 0)
            .ScanEvents(view, after: 0, long.MaxValue, descending: true);
        if (!last.MoveNext()) return true;

        // The record may be missing: a data loss deletes the event records of an unfinished erase, but leaves
        // their index entries.
        var offset = new Unpacker(last.Value).Number();
        return view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset)) is not { } stored
            || offset <= record.Offsets[Slices.Of(new Unpacker(stored).Bytes())];
    }

    private static byte[] KeyOf(long number) => Keys.At("f"u8, number);
}
