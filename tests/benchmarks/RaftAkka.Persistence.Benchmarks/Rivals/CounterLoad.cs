using static RaftAkka.Persistence.Benchmarks.Rivals.CounterCallers;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>A closed loop: each connection sends a request for a random counter after each answer.</summary>
/// <param name="Name">As on the command line.</param>
/// <param name="WriteShare">The share of the requests that are writes, from 0 to 1.</param>
/// <param name="Ids">The number of counters that it uses.</param>
/// <param name="Connections">The number of requests in flight.</param>
internal sealed record CounterLoad(string Name, double WriteShare, int Ids, int Connections)
{
    public static CounterLoad Writes { get; } = new("writes", WriteShare: 1, Counters, ConnectionsMax);

    public static CounterLoad Reads { get; } = new("reads", WriteShare: 0, Counters, ConnectionsMax);

    public static CounterLoad Mixed { get; } = new("mixed", WriteShare: 0.1, Counters, ConnectionsMax);

    public static IReadOnlyList<CounterLoad> All { get; } =
    [
        Writes,
        Reads,
        Mixed,
        Writes with { Name = "one-id", Ids = 1 },
        Writes with { Name = "single-writes", Connections = 1 },
        Reads with { Name = "single-reads", Connections = 1 },
    ];

    /// <summary>Each request of these goes to a further counter, which no instance has in memory.</summary>
    public static IReadOnlyList<CounterLoad> Cold { get; } =
        [Writes with { Name = "cold-writes" }, Reads with { Name = "cold-reads" }];
}
