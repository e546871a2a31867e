using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>Keeps the <see cref="OffsetMarker"/> of a running journal on disk.</summary>
/// <param name="disk">The directory of the snapshots, once it is open.</param>
internal sealed class JournalEndFile(Func<IDisk> disk) : IDisposable
{
    private readonly Lock _writing = new();
    private volatile OffsetMarker? _end;
    private volatile OffsetMarker? _noted;
    private IDiskFile? _file;
    private volatile DiskException? _failure;
    private bool _isDisposed;

    /// <summary>Whether the file lacks the noted marker. A start notes old entries again.</summary>
    public bool IsBehind => _noted?.Index > (_end?.Index ?? LogIndex.Zero);

    /// <returns>The marker on disk; null unless the machine is a journal.</returns>
    public OffsetMarker? Load() => _end = OffsetMarker.Find(disk());

    /// <summary>Call after each batch. This never waits for the disk.</summary>
    public void Note(OffsetMarker end) => _noted = end;

    /// <summary>Writes the noted marker. Only the next checkpoint syncs the file, so this is cheap.</summary>
    public void Write()
    {
        lock (_writing)
        {
            if (_isDisposed || !IsBehind) return;

            var noted = _noted!;
            try
            {
                _file ??= _end is null ? disk().Create(OffsetMarker.Name) : disk().Open(OffsetMarker.Name);
                noted.WriteTo(_file);
                (_end, _failure) = (noted, null);
            }
            catch (DiskException e)
            {
                _failure = e;   // The earlier marker serves until the log is compacted.
            }
        }
    }

    /// <summary>Call after a checkpoint. Also throws if the last marker was not written.</summary>
    public void Sync()
    {
        Write();
        (_failure is { } failure ? throw failure : _file)?.Sync();
    }

    public void Dispose()
    {
        lock (_writing)
        {
            _isDisposed = true;
            _file?.Dispose();
        }
    }
}
