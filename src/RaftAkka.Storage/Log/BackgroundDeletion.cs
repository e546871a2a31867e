// Part of FileDisk. Only this file uses the thread.
#pragma warning disable RS0030

namespace RaftAkka.Log;

/// <summary>
/// Frees the space of deleted files in small steps. Freeing 64 MiB at once keeps the kernel busy for 40 ms or
/// more, and if the file system discards free blocks on the disk, every sync of every file waits meanwhile.
/// Each snapshot deletes four segments, and at half load one write in a hundred took 140 ms.
/// </summary>
/// <param name="start">Starts the thread; null for the usual way.</param>
internal sealed class BackgroundDeletion(Action<Thread>? start = null) : IDisposable
{
    private const long PieceBytes = 4 * 1024 * 1024;

    // With more files than this in the queue, space is freed without pauses, so that the disk does not fill up.
    private const int WaitingMax = 8;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(40);

    // Also the lock for all fields.
    private readonly Queue<OpenFile> _files = new();
    private Thread? _thread;
    private bool _isOver;

    /// <summary>Frees the space of a deleted file, which must be open for writing, and then closes it.</summary>
    public void Add(OpenFile file)
    {
        lock (_files)
        {
            _files.Enqueue(file);
            if (_thread is not null) return;
            try
            {
                var thread = new Thread(Run) { Name = "raft.deletion", IsBackground = true };
                if (start is null) thread.UnsafeStart();
                else start(thread);
                _thread = thread;
            }
            catch (Exception)
            {
                // The process has no thread left. Closing the files frees their space at once.
                while (_files.TryDequeue(out var waiting)) waiting.Dispose();
            }
        }
    }

    /// <summary>Frees the remaining space without pauses.</summary>
    public void Dispose()
    {
        Thread? thread;
        lock (_files)
        {
            _isOver = true;
            Monitor.PulseAll(_files);
            thread = _thread;
        }

        thread?.Join();
    }

    private void Run()
    {
        while (Next() is { } file)
        {
            Shrink(file);
            file.Dispose();
        }
    }

    private OpenFile? Next()
    {
        lock (_files)
        {
            if (_files.TryDequeue(out var file)) return file;
            _thread = null;
            return null;
        }
    }

    private void Shrink(OpenFile file)
    {
        try
        {
            if (file.HasName) return;   // A backup with hard links still needs the content.
            for (var length = file.Length; length > PieceBytes; length -= PieceBytes)
            {
                RandomAccess.SetLength(file.Handle, length - PieceBytes);
                if (!HasTime()) return;
            }
        }
        catch (Exception)
        {
            // Closing the file then frees all of its space. An unhandled exception on this thread would end the process.
        }
    }

    private bool HasTime()
    {
        lock (_files)
        {
            if (!_isOver && _files.Count <= WaitingMax) Monitor.Wait(_files, Pause);
            return !_isOver && _files.Count <= WaitingMax;
        }
    }
}
