using RaftAkka.Protocol;

namespace RaftAkka.Machine;

/// <summary>How long a request takes. A batch has the highest cost of its requests.</summary>
internal enum RequestCost
{
    /// <summary>Microseconds.</summary>
    Short,

    /// <summary>Long, and nothing else may use the machine meanwhile.</summary>
    Long,

    /// <summary>Perhaps far longer, but the query can run on a view while commands continue.</summary>
    LongOnView,
}

/// <summary>A state machine that answers long queries from a captured view of its state.</summary>
internal interface IReadViews
{
    /// <summary>Whether the machine keeps something for its readers that expires.</summary>
    bool NeedsSweep { get; }

    /// <summary>
    /// Lets this server's own time pass, which no replicated state may depend on. It may wake polls.
    /// </summary>
    void Sweep(TimeSpan elapsed);

    /// <summary>
    /// The cost, in the current state, of a request that may be long (<see cref="ILongRequests.IsLong"/>).
    /// </summary>
    RequestCost CostOf(ReadOnlySpan<byte> request);

    /// <summary>Captures the state for a query that costs <see cref="RequestCost.LongOnView"/>.</summary>
    /// <returns>Computes the answer. Another thread calls it at most once, beside later commands.</returns>
    Func<ReadOnlyMemory<byte>> Capture(ReadOnlyMemory<byte> query);
}
