using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>The resolved settings of a hosted client.</summary>
/// <param name="Settings">Its settings.</param>
/// <param name="Config">The HOCON of all sources.</param>
/// <param name="SourceWarnings">The warnings about its sources.</param>
internal sealed record ClientPlan(
    RaftClientSettings Settings, Config Config, IReadOnlyList<string> SourceWarnings)
{
    public static readonly TimeSpan DefaultDrainTimeout = TimeSpan.FromSeconds(5);

    /// <summary>How long a stopping client waits for results.</summary>
    public TimeSpan DrainTimeout { get; init; } = DefaultDrainTimeout;

    /// <summary>The host to listen on; null for none.</summary>
    public string? ListenOn { get; init; }

    /// <summary>Warnings about settings that look wrong but may be intentional.</summary>
    public IEnumerable<string> Warnings => SourceWarnings;
}
