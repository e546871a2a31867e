using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Asks the journal whether one incarnation of an entity is up to date. All answers that are made before a
/// read begins share that read. The entity continues with its commands meanwhile, but its writes wait.
/// </summary>
/// <param name="read">Makes one read, for some command ids.</param>
/// <param name="inTurn">Runs a call when the entity's earlier writes and reads have ended.</param>
internal sealed class AnswerConfirmations(
    Func<IReadOnlyList<string>, Task<Confirmation>> read, Func<Func<Task>, Task> inTurn)
{
    private readonly Lock _joining = new();
    private Batch? _waiting;

    /// <summary>Call it from the entity's thread, after the answer is made.</summary>
    public Task<Confirmation> ConfirmAsync(string? commandId)
    {
        Batch batch;
        lock (_joining)
        {
            var canJoin = _waiting is { CommandIds.Count: < JournalLimits.CommandIdsMax };
            batch = _waiting = canJoin ? _waiting! : new Batch();
            if (commandId is not null) batch.CommandIds.Add(commandId);
        }

        return batch.Result ??= ReadAsync(batch);
    }

    private async Task<Confirmation> ReadAsync(Batch batch)
    {
        Task<Confirmation>? result = null;
        await inTurn(() =>
        {
            // A read that has begun says nothing about a later command.
            lock (_joining)
                if (_waiting == batch) _waiting = null;
            return result = read(batch.CommandIds);
        }).ConfigureAwait(false);
        return await result!.ConfigureAwait(false);
    }

    private sealed class Batch
    {
        public List<string> CommandIds { get; } = [];

        public Task<Confirmation>? Result { get; set; }
    }
}
