using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Diagnosis;

/// <summary>The last failure of a message or a reminder.</summary>
/// <param name="Name">The name of its class.</param>
/// <param name="Reason">Why it has failed, in a sentence.</param>
/// <param name="Text">The whole warning, with its advice.</param>
/// <param name="Cause">The handler's exception, if there is one.</param>
internal sealed record MessageFailure(string Name, string Reason, string Text, Exception? Cause);

/// <summary>Describes failed messages and reminders for the health check and the page. Thread-safe.</summary>
internal sealed class FailingMessages(JournalClient journal)
{
    // Clearing at this limit is harmless: the health check reports only one message, and a forgotten message
    // is added again at its next failure.
    private const int CountMax = 2_000;
    private const int ChecksMax = 20;

    private readonly ConcurrentDictionary<(long Token, long Due), (byte[] Name, MessageFailure Failure)>
        _all = new();

    public void Add(StoredReminder message, MessageFailure failure)
    {
        if (_all.Count >= CountMax) _all.Clear();

        // Keep exceptions only for the first few messages: an exception may hold much of the application's
        // memory, and only the oldest messages are shown.
        var id = (message.Token, message.Due);
        var keepsCause = _all.TryGetValue(id, out var last) && last.Failure.Cause is not null;
        _all[id] =
            (message.Name(), keepsCause || _all.Count < ChecksMax ? failure : failure with { Cause = null });
    }

    public void Remove(StoredReminder message) => _all.TryRemove((message.Token, message.Due), out _);

    /// <summary>Describes the oldest failing message that is still pending; null if there is none.</summary>
    public async Task<string?> FindPendingAsync(CancellationToken token) =>
        await ListPendingAsync(token).Select(one => one.Failure.Text).FirstOrDefaultAsync(token)
            .ConfigureAwait(false);

    /// <summary>
    /// Lists the oldest failing messages that the journal still has as pending. Others may have been dropped,
    /// parked, or handled elsewhere.
    /// </summary>
    public async IAsyncEnumerable<(StoredReminder Pending, MessageFailure Failure)> ListPendingAsync(
        [EnumeratorCancellation] CancellationToken token)
    {
        foreach (var (id, (name, failure)) in _all.ToArray().OrderBy(one => one.Key.Due).Take(ChecksMax))
        {
            var found = await journal.QueryAsync(new ReadMessages(name, 1), token).ConfigureAwait(false);
            if (found is [{ Status: not { IsParked: true } } pending] && (pending.Token, pending.Due) == id)
                yield return (pending, failure);
            else
                _all.TryRemove(id, out _);
        }
    }
}
