using System.Runtime.CompilerServices;

namespace RaftAkka.Telemetry;

/// <summary>A running server whose state the gauges read.</summary>
internal interface IObservedServer
{
    /// <summary>The attributes that identify the server.</summary>
    KeyValuePair<string, object?>[] Tags { get; }

    /// <summary>Reads the state. Called on the thread that collects metrics, while the server runs.</summary>
    ServerSample Sample();
}

/// <summary>The servers that run in this process.</summary>
internal static class ObservedServers
{
    // Weak, because a server that is killed in a simulation never unregisters.
    private static readonly ConditionalWeakTable<IObservedServer, object> Servers = [];

    public static void Add(IObservedServer server) => Servers.Add(server, server.Tags);

    public static void Remove(IObservedServer server) => Servers.Remove(server);

    public static IEnumerable<(KeyValuePair<string, object?>[] Tags, ServerSample Sample)> Sample() =>
        [.. Servers.Select(server => (server.Key.Tags, server.Key.Sample()))];
}
