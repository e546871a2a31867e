using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// The settings of a client. <c>reference.conf</c> has the same defaults, and the reason for each.
/// </summary>
public sealed record RaftClientSettings
{
    /// <summary>The cluster's name. Servers of another cluster refuse the client. Required.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>The name of the Raft group. Default <c>raft</c>.</summary>
    public GroupName Group { get; init; } = new("raft");

    /// <summary>
    /// The addresses (<c>host:port</c>) of one or more servers, from which the client learns the others.
    /// Required.
    /// </summary>
    public required IReadOnlyList<string> Seeds
    {
        get;
        // In canonical form, so that they can be compared with the members' addresses.
        init => field = value.All(seed => Addresses.Canonical(seed) == seed) ? value : [.. value.Select(Addresses.Canonical)];
    }

    /// <summary>The name of the servers' actor system. Default <c>raftakka</c>.</summary>
    public string ServerSystem { get; init; } = "raftakka";

    /// <summary>The time limit of a call for which the caller sets none. Default 10 s.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time to wait for a server's answer before trying the next server. Default 1 s.</summary>
    public TimeSpan ServerTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Whether calls may exceed their timeouts while the connection to a server is busy. For a client that
    /// calls on behalf of other callers, which have their own deadlines.
    /// </summary>
    internal bool WaitsForBusyLinks { get; init; }

    /// <summary>
    /// Whether each call comes from a work item of the thread pool, as in a web server. The calls of all queued items
    /// then share a batch, and their results return on the pool.
    /// </summary>
    internal bool IsCalledOnPool { get; init; }

    /// <summary>
    /// The number of consecutive query batches after which the client connects to witnesses.
    /// </summary>
    internal int ReadsBeforeWitnesses { get; init; } = 16;

    /// <summary>
    /// The shortest pause after witnesses have failed, and the interval at which a read asks all followers to
    /// find the fastest.
    /// </summary>
    internal TimeSpan WitnessInterval { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Selects the long polls that few commands complete. These are sent to the leader, because a follower
    /// with any waiting poll needs a message for each commit, and applies each entry at once.
    /// </summary>
    internal Func<ReadOnlySpan<byte>, bool>? PollsAtLeader { get; init; }

    /// <summary>
    /// The interval of the keep-alives that an idle client sends, which also renew its session. Default 5 s.
    /// </summary>
    public TimeSpan KeepAliveInterval { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The servers that answer queries. Default <see cref="ReadFrom.Leader"/>. The consistency of the answers
    /// does not depend on this setting: each query has its own <see cref="ReadConsistency"/>.
    /// </summary>
    public ReadFrom ReadFrom { get; init; }

    /// <summary>
    /// The maximum size of a batch in bytes; a single larger command forms its own batch. Default 60 KiB.
    /// </summary>
    public int BatchBytesMax { get; init; } = 60 * 1024;

    /// <summary>
    /// The maximum number of unanswered batches of commands, and also of queries; never more than the server
    /// accepts. Calls that queue meanwhile form the next batch, so a small number leads to large batches.
    /// Default 8.
    /// </summary>
    public int BatchesInFlightMax { get; init; } = 8;

    /// <summary>
    /// The maximum number of unfinished calls; further calls are refused as busy. It also limits the distance
    /// between the oldest unfinished command and the newest one that is sent. Calls of client actors, journals
    /// and coordinators wait instead, and do not count. Default 4096.
    /// </summary>
    public int CallsInFlightMax { get; init; } = 4096;

    /// <summary>Throws if the settings are invalid. A client calls this before it starts.</summary>
    /// <exception cref="RaftConfigurationException">
    /// A setting is missing, out of range or inconsistent with another; the message lists all mistakes.
    /// </exception>
    public void Validate() => SettingRules.Require(nameof(RaftClientSettings), SettingTables.Client.Mistakes(this));
}
