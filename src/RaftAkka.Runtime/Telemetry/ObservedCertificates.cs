using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace RaftAkka.Telemetry;

/// <summary>When the certificates of the servers in this process expire, for the gauge.</summary>
internal static class ObservedCertificates
{
    // Weak, because a server that is killed in a simulation never unregisters.
    private static readonly ConditionalWeakTable<object, Func<Measurement<long>[]>> Ends = [];

    /// <summary>Adds a server. The function returns null without TLS.</summary>
    public static void Add(object owner, KeyValuePair<string, object?>[] tags, Func<DateTimeOffset?> end) =>
        Ends.Add(owner, () => end() is { } time ? [new(time.ToUnixTimeSeconds(), tags)] : []);

    public static void Remove(object owner) => Ends.Remove(owner);

    public static IEnumerable<Measurement<long>> Measure() => [.. Ends.SelectMany(end => end.Value())];
}
