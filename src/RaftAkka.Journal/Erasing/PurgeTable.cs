using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>
/// Records how long erased data has been waiting for a purge. Below feature level 7, the state has no key for
/// that. The table then only knows, in memory, that something was erased.
/// </summary>
internal sealed class PurgeTable
{
    private readonly IStateWriter _state;
    private readonly Counters _counters;
    private volatile Unpurged? _waiting;
    private bool _wasAdopted;
    private bool _hasErased;

    public PurgeTable(IStateWriter state, Counters counters)
    {
        (_state, _counters, _wasAdopted) = (state, counters, counters.HasCatalog);
        if (Read(state) is { Since: > 0 } stored) _waiting = stored;
        else if (!_wasAdopted && HasEverErased()) _waiting = new Unpurged(Revision: 0, Since: 0);
    }

    /// <summary>Null if no erase waits for a purge. Each erase creates a new object. Thread-safe.</summary>
    public Unpurged? Waiting => _waiting;

    private static ReadOnlySpan<byte> Key => "p"u8;

    public static Unpurged Read(IStateReader view) => Unpurged.Decode(view.Find(Key));

    /// <summary>Call it if the current command leaves data of an erased id in the files.</summary>
    public void OnErased() => _hasErased = true;

    /// <summary>
    /// After a restore or an import, the files may again contain data that a purge had removed.
    /// </summary>
    public void OnFilesReplaced() => _hasErased |= HasEverErased();

    public Done End(EndPurge purge, long now)
    {
        var stored = Read(_state);
        if (stored.Since > 0)
            Write(stored with
            {
                Since = stored.Revision == purge.Revision
                    ? 0
                    : Math.Max(stored.Since, Math.Min(purge.Began, now)),
            });
        return Done.Instance;
    }

    public void EndCommand(long now)
    {
        // The state has no record of purges before the adoption of level 7, so all earlier erases count as
        // unpurged.
        if (_counters.HasCatalog && !_wasAdopted)
        {
            (_wasAdopted, _waiting) = (true, null);
            _hasErased |= HasEverErased();
        }

        if (!_hasErased) return;

        _hasErased = false;
        var (revision, since) = Read(_state);
        if (_wasAdopted) Write(new Unpurged(revision + 1, since > 0 ? since : Math.Max(now, 1)));
        else _waiting = new Unpurged(Revision: 0, Since: 0);
    }

    private bool HasEverErased()
    {
        using var marks = EraseMarks.ScanAfter(_state, hash: []);
        return marks.MoveNext() || _state.Find(Key) is not null;
    }

    private void Write(Unpurged next)
    {
        _state.Put(Key, next.Encode());
        _waiting = next.Since > 0 ? next : null;
    }
}
