using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Entities;

/// <summary>Asks sharded entities.</summary>
public static class EntityRequests
{
    /// <summary>
    /// As <c>Ask</c>, but each failure says what became of the command. A command or an answer that cannot
    /// travel between nodes fails wherever the entity runs, so also in development and in tests. One that
    /// would arrive changed fails between nodes, and gets a warning within one. Members of a typed answer
    /// that this release does not know are skipped.
    /// </summary>
    /// <param name="region">A shard region, its proxy, or an entity.</param>
    /// <param name="command">The command.</param>
    /// <param name="timeout">How long to wait for the answer.</param>
    /// <param name="cancellationToken">Ends the wait, but does not recall the command.</param>
    /// <exception cref="EntityException">The command has failed, or has no answer in time.</exception>
    public static async Task<TAnswer> AskEntityAsync<TAnswer>(
        this IActorRef region, object command, TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(region);
        ArgumentNullException.ThrowIfNull(command);
        var values = EntityValues.Of(((IInternalActorRef)region).Provider.Guardian.Underlying.System);
        var extractor = EntityRoute.ExtractorOf(region);
        if (CheckRoute(extractor, command) is { } unsent) throw unsent;

        var request = new EntityRequest(values, command, extractor);
        var answer = await request.SendAsync(region, timeout, cancellationToken).ConfigureAwait(false);
        return answer is TAnswer expected
            ? expected
            : throw new EntityException(
                EntityFailure.Faulted,
                $"The entity has answered a {command.GetType().Name} with a {answer.GetType().Name}, and the "
                + $"caller expects a {typeof(TAnswer).Name}.");
    }

    // A region drops a message without an id, and restarts if its extractor throws.
    private static EntityException? CheckRoute(IMessageExtractor? extractor, object command)
    {
        if (command is ShardingEnvelope || extractor is null) return null;

        try
        {
            return string.IsNullOrEmpty(extractor.EntityId(command)) ? Unsent("gives no entity id") : null;
        }
        catch (Exception e)
        {
            return Unsent($"throws {e.GetType().Name} ({MessageText.Line(e.Message)})");
        }

        EntityException Unsent(string fact) => new(
            EntityFailure.Rejected,
            $"The command was not sent. The region's extractor {fact} for this {command.GetType().Name}. "
            + "Correct the command or the extractor.");
    }
}
