namespace RaftAkka.Typed;

/// <summary>
/// A query, usually a record: <c>record BalanceOf(string Account) : IQuery&lt;decimal&gt;</c>. Clients and
/// servers recognize it by the name of its type without the namespace, so renaming the type is a change for
/// both.
/// </summary>
/// <typeparam name="TAnswer">The type of its answer.</typeparam>
public interface IQuery<out TAnswer>;

/// <summary>
/// Implemented by a <see cref="StateMachine{TState, TCommand, TResult}"/>, once for each type of query.
/// </summary>
/// <typeparam name="TQuery">The type of the query.</typeparam>
/// <typeparam name="TAnswer">The type of its answer.</typeparam>
public interface IQueryHandler<in TQuery, out TAnswer>
    where TQuery : IQuery<TAnswer>
{
    /// <summary>Answers a query from the current state, without changing it.</summary>
    /// <remarks>
    /// An exception only fails this query: the client gets a <c>QueryFailedException</c> with its type and text.
    /// </remarks>
    TAnswer Query(TQuery query);
}
