using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// A large erase deletes its events in steps. A projection that is registered or reset between those steps
/// must not get the remaining events. So until the erase ends, the key <c>f number</c> lists such
/// projections.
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

    public static void HideUnfinished(IStateWriter state, ReadOnlySpan<byte> name)
    {
        using var names = new Packer();
        using var erases = state.Scan("X"u8, "Y"u8);
        while (erases.MoveNext())
            if (Keys.Position(erases.Key) is var number && NamesOf(state, number) is var known
                && !new Unpacker(known).Contains(name))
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

    private static byte[] KeyOf(long number) => Keys.At("f"u8, number);
}
