using System.Diagnostics;
using System.Text;
using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Persistence.Entities;

/// <summary>
/// Restarts this node's persistent actors, sharded or not, when their ids are erased. While the node has any
/// persistent actors, a single long poll reports which ids to check.
/// </summary>
internal sealed class EraseWatch(ActorSystem system, Func<JournalClient> journal)
{
    /// <summary>How long an erasure waits for an entity whose handler blocks its thread.</summary>
    public static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CleanUpInterval = TimeSpan.FromSeconds(5);

    private static readonly ParallelOptions Checks = new() { MaxDegreeOfParallelism = 64 };

    private readonly ShardingPaths _paths = new(system.Settings);
    private readonly Lock _changing = new();
    private readonly RunningEntities _entities = new();
    private bool _isFollowing;

    // Erasures up to this offset may already have been handled, so an entity that is added with an older
    // offset must be checked separately.
    private long _handledThrough;

    /// <summary>Calls <see cref="RestartAsync"/> on the other nodes, if this one knows them.</summary>
    public Func<string, Task>? RestartOnOtherNodes { get; set; }

    /// <summary>Call when the recovery of any actor has read its first page.</summary>
    public Task AddAsync(string id, ActorHistory? history, DroppedWrites writes)
    {
        if (history is not { Offset: { } offset } || LocalCell.Of(history.Actor) is not { } cell
            || _paths.IsOfAkka(cell))
            return Task.CompletedTask;

        var entity = new RunningEntity(cell, id, history, writes);
        lock (_changing)
        {
            _entities.Add(entity);
            if (!_isFollowing) BeginFollowing(offset);
            if (offset >= _handledThrough) return Task.CompletedTask;
        }

        return CheckAsync(entity);
    }

    /// <summary>
    /// Runs an erasure or a purge. If the caller is an entity, its <see cref="EntityCalls"/> tracks the call.
    /// </summary>
    /// <param name="erasedId">Null for a purge.</param>
    /// <param name="call">Must not throw; it reports failures through its task.</param>
    public Task<bool> RunForCallerAsync(string? erasedId, Func<Task<bool>> call)
    {
        // An entity's code may continue on a thread whose current actor is a different one. For example,
        // Akka's TestKit leaves its test actors set on pool threads.
        var entity = Find(CurrentActor.Self) ?? Find(EntityCalls.EarlierCaller);
        return entity is null ? call() : entity.Calls.RunAsync(call, entity.Id == erasedId);
    }

    /// <summary>Does <see cref="RestartAsync"/> on all nodes that answer.</summary>
    public Task RestartEverywhereAsync(string id, CancellationToken token) => Task.WhenAll(
        RestartAsync(id, RestartTimeout, token), RestartOnOtherNodes?.Invoke(id) ?? Task.CompletedTask);

    /// <summary>Restarts the entity of an id that was just erased, without waiting for the poll.</summary>
    public async Task RestartAsync(string id, TimeSpan timeout, CancellationToken token)
    {
        lock (_changing)
            if (!system.Settings.HasCluster && _entities.IsEmpty) return;

        var name = Encoding.UTF8.GetBytes(id);
        var erasedAt = (await journal().GapsAsync(token, name).ConfigureAwait(false)).ErasedAt;
        var restarts = Take(erasedAt, [EraseNews.FingerprintOf(name)])
            .Where(entity => entity.Id == id).Select(RestartIfErasedAsync);
        await Task.WhenAll(restarts).WaitAsync(timeout, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        async Task RestartIfErasedAsync(RunningEntity entity)
        {
            if (await entity.IsErasedAsync(journal(), erasedAt).ConfigureAwait(false))
                await entity.RestartAsync().ConfigureAwait(false);
        }
    }

    private RunningEntity? Find(IActorRef? actor)
    {
        if (ActorHistory.OfActor(actor) is not { } history) return null;

        var fingerprint = EraseNews.FingerprintOf(Encoding.UTF8.GetBytes(history.Id));
        lock (_changing) return _entities.Find([fingerprint]).Find(entity => entity.Cell.Self.Equals(actor));
    }

    private void BeginFollowing(long after)
    {
        (_isFollowing, _handledThrough) = (true, Math.Max(_handledThrough, after));

        // The loop must not send its requests on behalf of the actor that starts it.
        using (ExecutionContext.SuppressFlow()) _ = Task.Run(() => FollowAsync(after));
    }

    private async Task FollowAsync(long after)
    {
        var sinceCleanUp = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                var news = await journal().PollAsync(new PollErases(after), default).ConfigureAwait(false);
                after = await HandleAsync(news).ConfigureAwait(false);
            }
            catch (Exception e)
            {
                Logging.GetLogger(system, typeof(EraseWatch)).Debug("Cannot look for erases: {0}", e.Message);
                await Task.Delay(RetryDelay).ConfigureAwait(false);
            }

            if (sinceCleanUp.Elapsed < CleanUpInterval) continue;

            sinceCleanUp.Restart();
            lock (_changing)
            {
                _entities.RemoveStopped();
                _isFollowing = !_entities.IsEmpty;
                if (!_isFollowing) return;
            }
        }
    }

    private async Task<long> HandleAsync(EraseNews news)
    {
        var suspects = Take(news.LastOffset, news.Fingerprints);
        await Parallel.ForEachAsync(suspects, Checks, (entity, _) => new ValueTask(CheckAsync(entity)))
            .ConfigureAwait(false);
        return news.LastOffset;
    }

    // Runs under the lock, so each entity is either found here or checked by AddAsync.
    private List<RunningEntity> Take(long through, IEnumerable<ushort>? fingerprints)
    {
        lock (_changing)
        {
            _handledThrough = Math.Max(_handledThrough, through);
            return _entities.Find(fingerprints);
        }
    }

    private async Task CheckAsync(RunningEntity entity)
    {
        var gaps = await journal().GapsAsync(default, entity.Name).ConfigureAwait(false);
        if (await entity.IsErasedAsync(journal(), gaps.ErasedAt).ConfigureAwait(false))
            _ = entity.RestartAsync();
    }
}
