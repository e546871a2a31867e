using SQLitePCL;

namespace RaftAkka.Views.Files;

/// <summary>Calls a watcher before each statement of a connection. Thread-safe.</summary>
/// <remarks>
/// To remove or replace a hook, SQLitePCL frees it before it tells SQLite. If another thread runs a statement
/// in between, SQLite calls the freed hook, which ends the process. So the hook only removes itself: during
/// its call, SQLite's mutex keeps other threads out. It cannot simply stay, because SQLite formats all values
/// of each statement for it, which makes the insert of a blob many times as slow.
/// </remarks>
internal sealed class StatementTrace(sqlite3 connection)
{
    private readonly Lock _lock = new();
    private volatile Action? _watcher;
    private bool _isHooked;

    /// <param name="watcher">Runs on the statement's thread, and must not throw.</param>
    public void Start(Action watcher)
    {
        lock (_lock)
        {
            _watcher = watcher;
            if (!_isHooked) raw.sqlite3_trace(connection, OnStatement, null);
            _isHooked = true;
        }
    }

    public void Stop() => _watcher = null;

    private void OnStatement(object state, utf8z sql)
    {
        lock (_lock)
        {
            if (_watcher is null) Unhook();
        }

        _watcher?.Invoke();
    }

    private void Unhook()
    {
        _isHooked = false;
        try
        {
            raw.sqlite3_trace(connection, (delegate_trace?)null, null);
        }
        catch (ObjectDisposedException)
        {
            // Another thread is closing the connection. An exception in a hook would end the process.
        }
    }
}
