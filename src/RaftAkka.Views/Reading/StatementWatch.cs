using System.Diagnostics;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Watches the statements of one open connection, through SQLite's progress handler. It stops a canceled one,
/// and lets a slow one compute only with one of the <see cref="QuerySlots"/>. A lookup ends before the first
/// look, so it needs no slot.
/// </summary>
internal sealed class StatementWatch : IDisposable
{
    // About a millisecond of work.
    private const int StepsPerLook = 20_000;

    // A long report must not keep shorter queries waiting, nor a reader whose caller does something else.
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly QuerySource _source;
    private readonly sqlite3 _handle;
    private Timer? _sliceEnd;
    private long? _takenAt;
    private bool _isExecuting;
    private Exception? _interruption;

    public StatementWatch(QuerySource source, sqlite3 handle)
    {
        (_source, _handle) = (source, handle);
        raw.sqlite3_progress_handler(handle, StepsPerLook, _ => MayGoOn() ? 0 : 1, null);
    }

    /// <summary>Cancels the statement that runs, also while it looks for its later rows.</summary>
    public CancellationToken Token { get; set; }

    /// <summary>Runs a statement up to its first row.</summary>
    public T Execute<T>(Func<T> execute)
    {
        _interruption = null;
        lock (_lock) _isExecuting = true;
        try
        {
            return execute();
        }
        catch when (_interruption is not null)
        {
            ThrowIfInterrupted();
            throw;
        }
        finally
        {
            lock (_lock) _isExecuting = false;
        }
    }

    /// <summary>SQLite only says "interrupted". This throws the reason instead, once.</summary>
    public void ThrowIfInterrupted()
    {
        if (Interlocked.Exchange(ref _interruption, null) is { } reason) throw reason;
    }

    public void ReleaseSlot()
    {
        lock (_lock)
        {
            if (_takenAt is null) return;

            _takenAt = null;
            _sliceEnd?.Dispose();
            _source.Slots.Release();
        }
    }

    // The pool lends the handle to another connection next.
    public void Dispose()
    {
        raw.sqlite3_progress_handler(_handle, 0, null, null);
        ReleaseSlot();
    }

    private bool MayGoOn()
    {
        if (!Token.IsCancellationRequested && (HasSlot() || TryTakeSlot())) return true;

        ReleaseSlot();
        _interruption =
            Token.IsCancellationRequested ? new OperationCanceledException(Token) : _source.Busy();
        return false;
    }

    private bool HasSlot()
    {
        lock (_lock)
        {
            if (_takenAt is { } since && Stopwatch.GetElapsedTime(since) >= TimeSlice) ReleaseSlot();
            return _takenAt is not null;
        }
    }

    private bool TryTakeSlot()
    {
        if (!_source.Slots.TryTake(_source.Timeout, Token)) return false;

        lock (_lock)
        {
            _takenAt = Stopwatch.GetTimestamp();
            _sliceEnd = new Timer(_ => OnSliceEnd(), null, TimeSlice, TimeSlice);
        }

        return true;
    }

    // Nothing tells when a reader is between two rows. If it computes, it asks again at its next look.
    private void OnSliceEnd()
    {
        lock (_lock)
            if (!_isExecuting) HasSlot();
    }
}
