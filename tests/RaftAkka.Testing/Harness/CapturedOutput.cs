using System.Text;
using System.Text.RegularExpressions;

namespace RaftAkka.Testing.Harness;

/// <summary>What a process has written to one stream so far.</summary>
internal sealed class CapturedOutput
{
    private readonly StringBuilder _text = new();
    private readonly TaskCompletionSource _closed = NewEvent();
    private TaskCompletionSource _grown = NewEvent();

    /// <param name="stream">The stream, which is read to its end.</param>
    /// <param name="keeps">Chooses among whole lines. Null keeps all text at once, also a prompt.</param>
    public CapturedOutput(TextReader stream, Func<string, bool>? keeps)
    {
        // On Windows, an asynchronous read of a child's pipe would block a thread of the pool.
        new Thread(() => Read(stream, keeps)) { IsBackground = true }.Start();
    }

    /// <summary>Completes when no process has the stream open, and all of it has been read.</summary>
    public Task Closed => _closed.Task;

    /// <summary>Waits for a match at or after a position. It fails if the stream closes first.</summary>
    public async Task<Match> MatchAsync(Regex pattern, int start)
    {
        while (true)
        {
            // Read before the text, so that no later output goes unnoticed.
            var (wasClosed, grown) = (Closed.IsCompleted, Volatile.Read(ref _grown).Task);
            var match = pattern.Match(ToString(), start);
            if (match.Success || wasClosed) return match;

            await Task.WhenAny(grown, Closed).ConfigureAwait(false);
        }
    }

    public override string ToString()
    {
        lock (_text) return _text.ToString();
    }

    private static TaskCompletionSource NewEvent() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Read(TextReader stream, Func<string, bool>? keeps)
    {
        if (keeps is null)
        {
            var buffer = new char[4096];
            while (stream.Read(buffer) is > 0 and var count) Append(buffer.AsSpan(0, count));
        }
        else
        {
            while (stream.ReadLine() is { } line)
                if (keeps(line)) Append($"{line}\n");
        }

        stream.Dispose();
        _closed.SetResult();
    }

    private void Append(ReadOnlySpan<char> text)
    {
        lock (_text) _text.Append(text);
        Interlocked.Exchange(ref _grown, NewEvent()).SetResult();
    }
}
