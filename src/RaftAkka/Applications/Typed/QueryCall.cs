using RaftAkka.Typed.Json;

namespace RaftAkka.Typed;

/// <summary>Decodes one type of query, calls its handler, and encodes the answer.</summary>
internal abstract class QueryCall
{
    public abstract byte[] Answer(IStateMachineCodec codec, ReadOnlySpan<byte> query);

    /// <summary>The calls for all <see cref="IQueryHandler{TQuery, TAnswer}"/> of a state machine, by name.</summary>
    public static IReadOnlyDictionary<string, QueryCall> AllOf(object machine)
    {
        var calls = new SortedDictionary<string, QueryCall>(StringComparer.Ordinal);
        foreach (var handler in machine.GetType().GetInterfaces())
        {
            if (!handler.IsGenericType || handler.GetGenericTypeDefinition() != typeof(IQueryHandler<,>)) continue;

            var types = handler.GetGenericArguments();
            var call = (QueryCall)Activator.CreateInstance(typeof(QueryCall<,>).MakeGenericType(types), machine)!;
            if (!calls.TryAdd(types[0].Name, call))
                throw new NotSupportedException(
                    $"{machine.GetType().Name} handles two types of queries with the name {types[0].Name}. Rename one.");
        }

        return calls;
    }
}

internal sealed class QueryCall<TQuery, TAnswer>(IQueryHandler<TQuery, TAnswer> handler) : QueryCall
    where TQuery : IQuery<TAnswer>
{
    public override byte[] Answer(IStateMachineCodec codec, ReadOnlySpan<byte> query) =>
        codec.EncodeCheckedReply(
            handler.Query((TQuery)codec.DecodeRequest(query, typeof(TQuery))!), typeof(TAnswer), Strictness.Strict);
}
