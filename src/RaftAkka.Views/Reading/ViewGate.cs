using RaftAkka.Dispatch;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Reading;

/// <summary>
/// Lets queries wait for a view's file. To see the caller's earlier writes, a query needs a journal read that
/// began after the query, and a file that has reached that read's last offset. Queries share the view's own
/// journal reads for this, which also validate the file. All members are thread-safe.
/// </summary>
internal sealed class ViewGate
{
    private readonly Lock _lock = new();

    // A round groups the queries that arrived between two journal reads. Its result is the file, or null if
    // the view has stopped.
    private readonly List<TaskCompletionSource<SharedFile?>> _asked = [];
    private readonly Queue<(long End, TaskCompletionSource<SharedFile?> Round)> _answered = new();
    private TaskCompletionSource<SharedFile?>? _unasked;
    private TaskCompletionSource<SharedFile?> _opened = NewRound();
    private TaskCompletionSource _wanted = new();
    private bool _isWanted;
    private bool _hasEnded;

    /// <summary>Completes when the view should read the journal immediately.</summary>
    public Task Wanted => Volatile.Read(ref _wanted).Task;

    /// <summary>Whether a query has met damage since the file was opened.</summary>
    public bool IsDamaged { get; private set; }

    /// <returns>A built file; null if the view has stopped.</returns>
    public Task<SharedFile?> WaitAsync(bool allowsStale)
    {
        lock (_lock)
        {
            if (_hasEnded || (allowsStale && _opened.Task.IsCompleted)) return _opened.Task;

            Want();
            return allowsStale ? _opened.Task : (_unasked ??= NewRound()).Task;
        }
    }

    public void OnDamage()
    {
        lock (_lock)
        {
            // Ignore the report if no file is open: it concerns the previous file, not the one being
            // prepared.
            IsDamaged = _opened.Task.IsCompleted;
            Want();
        }
    }

    public void BeforeRead()
    {
        lock (_lock)
        {
            if (_unasked is not null) _asked.Add(_unasked);
            _unasked = null;
            if (_isWanted) _wanted = new();
            _isWanted = false;
        }
    }

    public void AfterRead(long lastOffset)
    {
        lock (_lock)
        {
            foreach (var round in _asked) _answered.Enqueue((lastOffset, round));
            _asked.Clear();
        }
    }

    /// <summary>
    /// Gives a built file to stale reads, and to the queries whose required offset it has reached.
    /// </summary>
    public void Open(SharedFile file, long reached)
    {
        lock (_lock)
        {
            _opened.TrySetResult(file);
            while (_answered.TryPeek(out var first) && first.End <= reached)
                _answered.Dequeue().Round.SetResult(file);
        }
    }

    /// <summary>
    /// Withdraws the file. Waiting queries need a new journal read, because the next file's offsets may
    /// differ.
    /// </summary>
    public void Close()
    {
        lock (_lock)
        {
            IsDamaged = false;
            if (_opened.Task.IsCompleted) _opened = NewRound();
            while (_answered.TryDequeue(out var waiting)) _asked.Add(waiting.Round);
        }
    }

    public void End()
    {
        lock (_lock)
        {
            _hasEnded = true;
            Close();
            BeforeRead();
            foreach (var round in _asked.Append(_opened)) round.TrySetResult(null);
        }
    }

    // The view's continuation runs inline in this work item, so it does not queue behind the waiting queries.
    private void Want()
    {
        if (!_isWanted) PoolWork.Shared.Run(_wanted.SetResult, preferLocal: true);
        _isWanted = true;
    }

    private static TaskCompletionSource<SharedFile?> NewRound() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);
}
