using RaftAkka.Settings;

namespace RaftAkka.TestKit;

/// <summary>The options of a <see cref="RaftTestCluster{TMachine}"/>.</summary>
public sealed record RaftTestOptions
{
    /// <summary>The number of servers, 1 to 5. Default 3.</summary>
    public int Servers { get; init; } = 3;

    /// <summary>
    /// Gets each line of the servers' log, from any thread: with xunit, the <c>WriteLine</c> of its output helper. Default:
    /// only the exception of a server that fails is printed, to standard error.
    /// </summary>
    public Action<string>? Log { get; init; }

    /// <summary>
    /// Changes the settings of the servers, for example <see cref="RaftNodeSettings.SnapshotEveryEntries"/>. Not their names
    /// and addresses. Default: no changes. Apart from these, the settings are those of a real server, but with elections after
    /// 150 to 300 ms, and a snapshot every 100 entries.
    /// </summary>
    public Func<RaftNodeSettings, RaftNodeSettings>? Tune { get; init; }

    /// <summary>
    /// Changes the settings of the client, for example <see cref="RaftClientSettings.ReadFrom"/>. Default: no changes.
    /// </summary>
    public Func<RaftClientSettings, RaftClientSettings>? TuneClient { get; init; }
}
