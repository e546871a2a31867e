using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace RaftAkka.Telemetry;

/// <summary>Counts the clients of the servers in this process, for the gauge.</summary>
internal static class ObservedClients
{
    // Weak, because a server that is killed in a simulation never unregisters.
    private static readonly ConditionalWeakTable<object, Func<Measurement<long>>> Counts = [];

    /// <summary>Adds the clients of a server.</summary>
    /// <param name="owner">The object that knows the clients.</param>
    /// <param name="tags">The attributes of the server.</param>
    /// <param name="count">Counts the clients. Called on the thread that collects metrics.</param>
    public static void Add(object owner, KeyValuePair<string, object?>[] tags, Func<int> count) =>
        Counts.Add(owner, () => new Measurement<long>(count(), tags));

    public static void Remove(object owner) => Counts.Remove(owner);

    public static IEnumerable<Measurement<long>> Measure() => [.. Counts.Select(count => count.Value())];
}
