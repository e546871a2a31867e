using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>Keeps the <see cref="OffsetMarker"/> of a running journal on disk.</summary>
/// <param name="disk">The directory of the snapshots, once it is open.</param>
internal sealed class JournalEndFile(Func<IDisk> disk) : IDisposable
{
    private OffsetMarker? _end;
    private IDiskFile? _file;
    private volatile DiskException? _failure;

    /// <returns>The marker on disk; null unless the machine is a journal.</returns>
    public OffsetMarker? Load() => _end = OffsetMarker.Find(disk());

    /// <summary>Call after each batch. Only the next checkpoint syncs the file, so this is cheap.</summary>
    public void Mark(OffsetMarker end)
    {
        // A start applies old entries again.
        if (end.Index <= (_end?.Index ?? LogIndex.Zero)) return;
        try
        {
            _file ??= _end is null ? disk().Create(OffsetMarker.Name) : disk().Open(OffsetMarker.Name);
            end.WriteTo(_file);
            (_end, _failure) = (end, null);
        }
        catch (DiskException e)
        {
            _failure = e;   // The earlier marker serves until the log is compacted.
        }
    }

    /// <summary>Call after a checkpoint. Also throws if the last marker was not written.</summary>
    public void Sync() => (_failure is { } failure ? throw failure : _file)?.Sync();

    public void Dispose() => _file?.Dispose();
}
