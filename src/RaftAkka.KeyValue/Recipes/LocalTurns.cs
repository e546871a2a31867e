namespace RaftAkka.KeyValue.Recipes;

/// <summary>
/// The callers of one coordinator that wait in each line. None is served before the first one, so only that
/// one watches the store. A line of any length then needs one poll, and a change wakes one. Thread-safe.
/// </summary>
internal sealed class LocalTurns
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, SortedDictionary<long, TaskCompletionSource>> _lines = [];
    private long _arrivals;

    /// <summary>Adds a caller to a line, until the result is disposed.</summary>
    /// <param name="line">The name of the line.</param>
    /// <param name="rank">The caller's unique place; null in a line in the order of these calls.</param>
    public Turn Join(string line, long? rank = null)
    {
        lock (_lock)
        {
            var turn = new Turn(this, line, rank ?? ++_arrivals);
            if (!_lines.TryGetValue(line, out var callers)) _lines.Add(line, callers = []);
            callers.Add(turn.Rank, turn.Signal);
            if (callers.Keys.First() == turn.Rank) turn.Signal.SetResult();
            return turn;
        }
    }

    // Returns the signal of the caller that is first afterwards.
    private TaskCompletionSource? Remove(string line, long rank)
    {
        lock (_lock)
        {
            var callers = _lines[line];
            callers.Remove(rank);
            if (callers.Count == 0) _lines.Remove(line);
            return callers.Values.FirstOrDefault();
        }
    }

    internal sealed class Turn(LocalTurns turns, string line, long rank) : IDisposable
    {
        public long Rank => rank;

        /// <summary>Set once the callers before this one have left.</summary>
        public TaskCompletionSource Signal { get; } = new();

        /// <summary>Waits for the turn, or in its turn for a change. The caller then reads again.</summary>
        public Task WaitAsync(Func<Task> change, CancellationToken stop) =>
            Signal.Task.IsCompleted ? change() : Signal.WaitInlineAsync(stop);

        public void Dispose() => turns.Remove(line, rank)?.TrySetResult();
    }
}
