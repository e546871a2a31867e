using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Typed.Shapes;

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
        var request = new EntityRequest(EntityValues.Of(ActorAccess.SystemOf(region)), region, command);
        var answer = await request.SendAsync(timeout, cancellationToken).ConfigureAwait(false);
        return answer is TAnswer expected ? expected : throw WrongAnswer<TAnswer>(command, answer, null);
    }

    /// <summary>
    /// Asks a <see cref="PersistentEntity{TState}"/>, which stores the events of a command with this id once.
    /// Within the timeout, the command is repeated after <see cref="EntityFailure.Unavailable"/>, after
    /// <see cref="EntityFailure.OutcomeUnknown"/>, and when the cluster removes a member. So its handler may
    /// run again. Use this only when all instances have RaftAkka 0.6.0 or later.
    /// </summary>
    /// <param name="region">A shard region of this node, its proxy, or an entity.</param>
    /// <param name="command">The command, or a read.</param>
    /// <param name="id">Your caller's key for the command, or <see cref="EntityCommandId.New"/>.</param>
    /// <param name="timeout">The time for all attempts. A takeover waits up to 10 s for a lease.</param>
    /// <param name="cancellationToken">Ends the wait, but does not recall the command.</param>
    /// <exception cref="EntityException">The command has failed, or has no answer in time.</exception>
    public static async Task<TAnswer> AskEntityAsync<TAnswer>(
        this IActorRef region, object command, EntityCommandId id, TimeSpan timeout,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(region);
        ArgumentNullException.ThrowIfNull(command);
        ArgumentNullException.ThrowIfNull(id);
        var system = ActorAccess.SystemOf(region);
        var removals = MemberRemovals.Of(system);
        var request = new RepeatedRequest(
            new EntityRequest(EntityValues.Of(system), region, command), id, () => removals.Next, Task.Delay);
        var answer = await request.RunAsync(timeout, cancellationToken).ConfigureAwait(false);
        if (answer is TAnswer expected) return expected;

        const string Cure = "The command was stored earlier. Override AnswerForRepetition in the entity.";
        throw WrongAnswer<TAnswer>(command, answer, request.IsRepetition ? Cure : null);
    }

    private static EntityException WrongAnswer<TAnswer>(object command, object answer, string? cure) => new(
        EntityFailure.Faulted,
        $"The entity has answered a {command.GetType().Display()} with a {answer.GetType().Display()}, and "
        + $"the caller expects a {typeof(TAnswer).Display()}.", cure);
}
