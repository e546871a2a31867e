using System.Diagnostics;
using SQLitePCL;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Watches the statements of one open connection, through SQLite's progress handler. It interrupts a canceled
/// statement, and lets a slow one run only while it holds one of the <see cref="QuerySlots"/>. An
/// asynchronous call also needs a permit before it may block its thread to wait for a slot. A quick lookup
/// needs neither, because it finishes before SQLite first calls the handler.
/// </summary>
internal sealed class StatementWatch : IDisposable
{
    // About a millisecond of work.
    private const int StepsPerCheck = 20_000;

    // A statement gives up its slot after this time. So neither a long report nor an idle reader can keep
    // other queries waiting.
    private static readonly TimeSpan TimeSlice = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly QuerySource _source;
    private readonly sqlite3 _handle;
    private Timer? _sliceEnd;
    private long? _takenAt;
    private bool _hasPermit;
    private bool _isSlow;
    private bool _wasActive;
    private Call? _call;
    private Exception? _interruption;

    public StatementWatch(QuerySource source, sqlite3 handle)
    {
        (_source, _handle) = (source, handle);
        raw.sqlite3_progress_handler(handle, StepsPerCheck, _ => MayContinue() ? 0 : 1, null);
    }

    private enum Call { Synchronous, Asynchronous, WithoutPermit }

    /// <summary>Cancels the statement that runs, even while it is fetching later rows.</summary>
    public CancellationToken Token { get; set; }

    /// <summary>Whether the last call was interrupted because no permit was free.</summary>
    public bool IsTurnedAway { get; private set; }

    /// <summary>Whether the next asynchronous call should first wait for a permit.</summary>
    public bool NeedsPermit => _isSlow && !_hasPermit;

    /// <summary>
    /// Runs a statement up to its next row. SQLite only reports "interrupted", so this throws an exception
    /// with the reason.
    /// </summary>
    public T Run<T>(Func<T> step, bool isAsync)
    {
        (_interruption, IsTurnedAway) = (null, false);
        lock (_lock) (_call, _wasActive) = (isAsync ? Call.Asynchronous : Call.Synchronous, true);
        try
        {
            return step();
        }
        catch when (_interruption is { } reason)
        {
            throw reason;
        }
        finally
        {
            lock (_lock) _call = null;
        }
    }

    /// <summary>Waits without blocking a thread.</summary>
    public async Task WaitForPermitAsync(CancellationToken token)
    {
        Release();
        if (!await _source.Slots.WaitForPermitAsync(_source.Timeout, token).ConfigureAwait(false))
            throw _source.Busy();

        KeepPermit();
    }

    /// <summary>Call it when no statement runs any more.</summary>
    public void OnIdle()
    {
        _isSlow = false;
        Release();
    }

    // Removes the progress handler, because the pool will reuse the handle for another connection.
    public void Dispose()
    {
        raw.sqlite3_progress_handler(_handle, 0, null, null);
        Release();
    }

    private bool MayContinue()
    {
        _isSlow = true;
        if (Token.IsCancellationRequested) return Interrupt();
        if (_call is null or Call.Synchronous || _hasPermit || TryTakePermit())
            return HasSlot() || TryTakeSlot() || Interrupt();

        // No permit is free. Allow one more interval, in which most calls reach a row. Their reader can then
        // await a permit without blocking a thread. Interrupt the call only if it needs longer.
        IsTurnedAway = _call == Call.WithoutPermit;
        lock (_lock) _call = Call.WithoutPermit;
        return !IsTurnedAway || Interrupt();
    }

    private bool Interrupt()
    {
        Release();
        _interruption =
            Token.IsCancellationRequested ? new OperationCanceledException(Token) : _source.Busy();
        return false;
    }

    private bool TryTakePermit()
    {
        if (!_source.Slots.TryTakePermit()) return false;

        KeepPermit();
        return true;
    }

    private void KeepPermit()
    {
        lock (_lock)
        {
            (_hasPermit, _isSlow) = (true, true);
            StartSlice();
        }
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
            StartSlice();
        }

        return true;
    }

    private void StartSlice()
    {
        _wasActive = true;
        _sliceEnd?.Dispose();
        _sliceEnd = new Timer(_ => OnSliceEnd(), null, TimeSlice, TimeSlice);
    }

    // Between two rows, a reader loses its slot. It loses its permit too, once it has been idle for a whole
    // slice.
    private void OnSliceEnd()
    {
        lock (_lock)
        {
            if (_call is not null) return;

            if (_wasActive) HasSlot();
            else Release();
            _wasActive = false;
        }
    }

    private void ReleaseSlot()
    {
        if (_takenAt is not null) _source.Slots.Release();
        _takenAt = null;
    }

    private void Release()
    {
        lock (_lock)
        {
            ReleaseSlot();
            _sliceEnd?.Dispose();
            if (_hasPermit) _source.Slots.ReleasePermit();
            (_hasPermit, _sliceEnd) = (false, null);
        }
    }
}
