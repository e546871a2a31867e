using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Rocks;

/// <summary>Reads several cursors one after the other, and disposes them.</summary>
internal sealed class CursorChain(List<RocksCursor> cursors) : IStateCursor
{
    private int _index;

    public ReadOnlySpan<byte> Key => cursors[_index].Key;

    public ReadOnlySpan<byte> Value => cursors[_index].Value;

    public bool MoveNext()
    {
        while (!cursors[_index].MoveNext())
        {
            if (_index == cursors.Count - 1) return false;
            _index++;
        }

        return true;
    }

    public void Dispose()
    {
        foreach (var cursor in cursors) cursor.Dispose();
    }
}
