namespace RaftAkka.Cluster.Projections;

/// <summary>A handler that removes an erased id from what it has written outside the journal.</summary>
public interface IErasingProjectionHandler : IProjectionHandler
{
    /// <summary>
    /// Removes an id's data. It is called after the id's events, and before any events stored after the
    /// erase. It is called for every erased id, so the handler may have seen none of the id's events. After a
    /// crash or a failure it is retried, even with <see cref="ProjectionFailure.Skip"/>.
    /// </summary>
    /// <param name="persistenceId">The erased id.</param>
    /// <param name="cancellationToken">As <see cref="ProjectionContext.CancellationToken"/>.</param>
    Task EraseAsync(string persistenceId, CancellationToken cancellationToken);
}
