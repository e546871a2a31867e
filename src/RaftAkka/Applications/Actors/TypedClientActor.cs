using System.Reflection;
using RaftAkka.Client;
using RaftAkka.Typed;

namespace RaftAkka.Actors;

/// <summary>The client actor of a typed state machine.</summary>
internal sealed class TypedClientActor<TCommand, TResult>(IRaftClient connection, IStateMachineCodec codec)
    : ClientActor(connection)
{
    // Null for a type that is no query.
    private readonly Dictionary<Type, Query?> _queries = [];

    private delegate Task<object?> Query(StateMachineClient<TCommand, TResult> client, object query);

    protected override bool IsQuery(object request) => QueryOf(request.GetType()) is not null;

    protected override Task<object?> SendAsync(object request, IRaftClient raft)
    {
        var client = new StateMachineClient<TCommand, TResult>(raft, codec);
        if (QueryOf(request.GetType()) is { } query) return query(client, request);

        return request is TCommand command
            ? BoxAsync(client.ExecuteAsync(command))
            : throw new ArgumentException(
                $"This actor takes a {typeof(TCommand).Name}, or a query that implements one IQuery<T>.");
    }

    private static Task<object?> QueryAsync<TAnswer>(
        StateMachineClient<TCommand, TResult> client, object query) =>
        BoxAsync(client.QueryAsync((IQuery<TAnswer>)query));

    private Query? QueryOf(Type type)
    {
        if (_queries.TryGetValue(type, out var known)) return known;

        return _queries[type] = QueryTypes.AnswerOf(type) is { } answer
            ? typeof(TypedClientActor<TCommand, TResult>)
                .GetMethod(nameof(QueryAsync), BindingFlags.NonPublic | BindingFlags.Static)!
                .MakeGenericMethod(answer).CreateDelegate<Query>()
            : null;
    }
}

/// <summary>Recognizes queries among messages.</summary>
internal static class QueryTypes
{
    /// <summary>The type of a query's answer; null unless there is exactly one.</summary>
    public static Type? AnswerOf(Type type) =>
        Array.FindAll(type.GetInterfaces(), IsQuery) is [var query] ? query.GenericTypeArguments[0] : null;

    private static bool IsQuery(Type face) =>
        face.IsGenericType && face.GetGenericTypeDefinition() == typeof(IQuery<>);
}
