using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>The injected client. Services can get it before the actor system has started.</summary>
internal sealed class AggregateClient<TAggregate>(AggregateHost host, TimeSpan timeout)
    : IAggregateClient<TAggregate>
    where TAggregate : Aggregate
{
    private volatile IAggregateAccess? _region;

    public Task<TAnswer> ExecuteAsync<TAnswer>(
        string id, ICommand<TAnswer> command, string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        CallAsync<TAnswer>(InputKind.Command, id, command, idempotencyKey, cancellationToken);

    public Task ExecuteAsync(
        string id, ICommand command, string? idempotencyKey = null,
        CancellationToken cancellationToken = default) =>
        CallAsync<NoAnswer>(InputKind.Command, id, command, idempotencyKey, cancellationToken);

    public Task<TAnswer> QueryAsync<TAnswer>(
        string id, IQuery<TAnswer> query, CancellationToken cancellationToken = default) =>
        CallAsync<TAnswer>(InputKind.Query, id, query, key: null, cancellationToken);

    public async Task<TAnswer> QueryAtVersionAsync<TAnswer>(
        string id, long version, IQuery<TAnswer> query, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(query);
        var region = _region ?? await FindRegionAsync(cancellationToken).ConfigureAwait(false);
        return await region.Caller.QueryAtAsync<TAnswer>(id, version, query, cancellationToken)
            .ConfigureAwait(false);
    }

    public IAsyncEnumerable<AggregateEvent> ReadEventsAsync(
        string id, long afterVersion = 0, CancellationToken cancellationToken = default) =>
        ReadAsync(id, afterVersion, follows: false, cancellationToken);

    public IAsyncEnumerable<AggregateEvent> FollowEventsAsync(
        string id, long afterVersion = 0, CancellationToken cancellationToken = default) =>
        ReadAsync(id, afterVersion, follows: true, cancellationToken);

    public async IAsyncEnumerable<string> ListIdsAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var region = await FindRegionAsync(cancellationToken).ConfigureAwait(false);
        await foreach (var id in new IdReader(region.Services).ReadAsync(cancellationToken)
            .ConfigureAwait(false))
            yield return id;
    }

    public async Task EraseAsync(string id, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(id);
        var region = await FindRegionAsync(cancellationToken).ConfigureAwait(false);
        var (type, plugin) = (region.Services.Type, RaftReminders.Get(region.System).Settings.Journal);
        var subject = $"The erase of the {type.Describe(id)}";
        try
        {
            type.RequireId(id);
            await region.Caller.CountAsync(subject, () => RaftPersistence.Get(region.System)
                .EraseAsync(type.PersistenceIdOf(id), plugin, cancellationToken)).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutcomeUnknownException
            && (e.InnerException is EraseRefusedException || ReleaseRefusedException.HasCaused(e)))
        {
            throw new AggregateCallException(AggregateFailure.Unavailable, e.Message);
        }
        catch (Exception e) when (e is ArgumentException or RaftClientException)
        {
            var (failure, result) = e switch
            {
                ArgumentException => (AggregateFailure.Invalid, "was refused"),
                OutcomeUnknownException => (AggregateFailure.OutcomeUnknown, "has an unknown outcome"),
                NotPermittedException => (AggregateFailure.Faulted, "has removed nothing"),
                _ => (AggregateFailure.Unavailable, "has removed nothing"),
            };
            throw new AggregateCallException(failure, $"{subject} {result}. {Outcome.ReasonOf(e)}");
        }
    }

    private Task<TAnswer> CallAsync<TAnswer>(
        InputKind kind, string id, object input, string? key, CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(id);
        ArgumentNullException.ThrowIfNull(input, kind == InputKind.Query ? "query" : "command");
        return _region?.Caller.CallAsync<TAnswer>(kind, id, input, key, token) ?? CallAfterStartAsync();

        async Task<TAnswer> CallAfterStartAsync()
        {
            var region = await FindRegionAsync(token).ConfigureAwait(false);
            return await region.Caller.CallAsync<TAnswer>(kind, id, input, key, token).ConfigureAwait(false);
        }
    }

    private async IAsyncEnumerable<AggregateEvent> ReadAsync(
        string id, long after, bool follows, [EnumeratorCancellation] CancellationToken token)
    {
        ArgumentNullException.ThrowIfNull(id);
        var region = _region ?? await FindRegionAsync(token).ConfigureAwait(false);
        await foreach (var one in region.Caller.ReadEventsAsync(id, after, follows, token)
            .ConfigureAwait(false))
            yield return one;
    }

    private async Task<IAggregateAccess> FindRegionAsync(CancellationToken token)
    {
        try
        {
            _ = host.EarlyCalls.WatchAsync(host.Regions, typeof(TAggregate).Display());
            await host.Regions.WaitAsync(timeout, token).ConfigureAwait(false);
            return _region = host.AccessTo(typeof(TAggregate));
        }
        catch (TimeoutException)
        {
            throw new AggregateCallException(
                AggregateFailure.Unavailable,
                $"The aggregates of {typeof(TAggregate).Display()} have not started, so this call has stored "
                + $"nothing. {EarlyCallWarning.Advice}");
        }
    }
}
