namespace RaftAkka.Cluster.Aggregates.Calling;

/// <summary>
/// A call's answer, or else its failure. In an overload, most calls fail, and each throw would cost time.
/// </summary>
internal readonly record struct CallResult<TAnswer>(TAnswer Answer, AggregateCallException? Failure = null)
{
    public static CallResult<TAnswer> Of(AggregateCallException failure) => new(default!, failure);
}
