using RaftAkka.TestKit.Checks;
using RaftAkka.Testing.Judging;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// Checks stale reads. Each must return a state that the cluster once had: a value whose write had started by then, and was
/// not refused. Every value is written once.
/// </summary>
internal sealed class StaleReads
{
    private readonly List<(string Key, string? Value, long At)> _seen = [];

    public int Count => _seen.Count;

    /// <param name="key">The key that was read.</param>
    /// <param name="value">The value; null if the key was absent, as every key once was.</param>
    /// <param name="at">When the answer came.</param>
    public void Add(string key, string? value, long at) => _seen.Add((key, value, at));

    /// <summary>Compares the stale reads with all writes.</summary>
    public void Check(IEnumerable<KeyOperation> history, Violations violations)
    {
        var writes = history
            .Where(operation => operation.Kind is OperationKind.Put or OperationKind.Cas && MayHaveWritten(operation))
            .ToDictionary(operation => (operation.Key, operation.Value!), operation => operation.Call);
        foreach (var (key, value, at) in _seen)
        {
            if (value is null) continue;
            violations.Require(
                writes.TryGetValue((key, value), out var call) && call < at,
                "a stale read shows a state that there was",
                $"{key} was read as {value}, which nobody had written");
        }
    }

    private static bool MayHaveWritten(KeyOperation operation) =>
        operation.Outcome switch
        {
            Outcome.Failed => false,
            Outcome.Unknown => true,
            _ => operation.Kind != OperationKind.Cas || operation.Swapped,
        };
}
