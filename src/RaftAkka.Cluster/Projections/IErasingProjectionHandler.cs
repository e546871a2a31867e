namespace RaftAkka.Cluster.Projections;

/// <summary>A handler that removes an erased id from what it has written outside the journal.</summary>
public interface IErasingProjectionHandler : IProjectionHandler
{
    /// <summary>
    /// Forgets an id. The call follows the id's events, and precedes those that it stores after the erase. It
    /// is made for every erased id, so the handler may have seen none of its events. After a crash or a
    /// failure it is retried, even with <see cref="ProjectionFailure.Skip"/>.
    /// </summary>
    /// <param name="persistenceId">The erased id.</param>
    /// <param name="cancellationToken">As <see cref="ProjectionContext.CancellationToken"/>.</param>
    Task EraseAsync(string persistenceId, CancellationToken cancellationToken);
}
