using Akka.Configuration;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Plans;

/// <summary>The resolved settings of a hosted server.</summary>
/// <param name="Settings">Its settings.</param>
/// <param name="Machine">Creates its state machine.</param>
/// <param name="Config">The HOCON of all sources, for an actor system of its own.</param>
/// <param name="SourceWarnings">The warnings about its sources.</param>
internal sealed record ServerPlan(
    RaftNodeSettings Settings, Func<IServiceProvider, IStateMachine> Machine, Config Config,
    IReadOnlyList<string> SourceWarnings)
{
    /// <summary>Whether the application stops when the server fails.</summary>
    public bool StopsApplicationOnFailure { get; init; }

    /// <summary>The section of .NET's configuration that it has read; null if there is none.</summary>
    public string? Section { get; init; }

    /// <summary>Warnings about settings that look wrong but may be intentional.</summary>
    public IEnumerable<string> Warnings => SourceWarnings.Concat(SettingWarnings.Of(Config, Settings));

    /// <summary>The server's values, as a source for the client that is hosted with it.</summary>
    public SettingValues Values => new(Config);
}
