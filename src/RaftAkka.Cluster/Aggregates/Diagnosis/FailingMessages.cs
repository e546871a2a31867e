using System.Collections.Concurrent;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>Describes failed messages and reminders for the health check. Thread-safe.</summary>
internal sealed class FailingMessages(JournalClient journal)
{
    // The check names only one, and a forgotten one returns with its next failure.
    private const int CountMax = 2_000;
    private const int ChecksMax = 20;

    private readonly ConcurrentDictionary<(long Token, long Due), (byte[] Name, string Text)> _all = new();

    public void Add(StoredReminder message, string text)
    {
        if (_all.Count >= CountMax) _all.Clear();
        _all[(message.Token, message.Due)] = (message.Name(), text);
    }

    public void Remove(StoredReminder message) => _all.TryRemove((message.Token, message.Due), out _);

    /// <summary>
    /// Describes the oldest that is still pending. It may be canceled, or handled elsewhere.
    /// </summary>
    public async Task<string?> FindPendingAsync(CancellationToken token)
    {
        foreach (var (id, (name, text)) in _all.ToArray().OrderBy(one => one.Key.Due).Take(ChecksMax))
        {
            var found = await journal.QueryAsync(new ReadMessages(name, 1), token).ConfigureAwait(false);
            if (found is [var pending] && (pending.Token, pending.Due) == id) return text;

            _all.TryRemove(id, out _);
        }

        return null;
    }
}
