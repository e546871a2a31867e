using RaftAkka.Hosting.Health;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Tool.Live;

/// <summary>The cluster at one moment, for the live page. The page's scripts read it as JSON.</summary>
/// <param name="Name">The cluster.</param>
/// <param name="Observer">The server that has asked the others; null if a client has.</param>
/// <param name="At">The time of this moment.</param>
/// <param name="Leader">The leader; null if no reachable server knows one.</param>
/// <param name="Term">The highest term that a reachable server knows.</param>
/// <param name="HasQuorum">Whether the cluster serves clients.</param>
/// <param name="Servers">All members.</param>
/// <param name="Load">The load of the last second; null in the first moment, and in one that an event has caused.</param>
/// <param name="Changes">What has changed since the moment before.</param>
internal sealed record ClusterPicture(
    string Name, string? Observer, DateTimeOffset At, string? Leader, long Term, bool HasQuorum,
    IReadOnlyList<ServerPicture> Servers, LoadSample? Load, IReadOnlyList<ClusterChange> Changes)
{
    public LocalPicture? Local { get; init; }

    /// <summary>How many more failures the cluster can take; null if its leader has not told that.</summary>
    public int? FailuresTolerated { get; init; }

    /// <summary>The problems of the servers.</summary>
    public IReadOnlyList<Finding> Findings { get; init; } = [];

    /// <summary>What the leader knows of the backups; null without a leader.</summary>
    public BackupPicture? Backup { get; init; }

    /// <summary>All groups of the page, if it has several.</summary>
    public IReadOnlyList<GroupPicture> Groups { get; init; } = [];
}

/// <summary>One of the groups of a page. Its quorum is null until it has been observed.</summary>
internal sealed record GroupPicture(string Title, string? Leader, bool? HasQuorum)
{
    /// <summary>The name that <c>status</c> shows, and that <c>--group</c> takes.</summary>
    public string Group { get; init; } = "";

    public IReadOnlyList<Finding> Findings { get; init; } = [];

    public BackupPicture? Backup { get; init; }
}

/// <summary>The backups of a group, by its leader's clock.</summary>
/// <param name="HasTarget">Whether the leader writes backups.</param>
/// <param name="AgeSeconds">The age of the last moment that can be restored; null if there is none.</param>
/// <param name="FullAgeSeconds">The age of the last verified full backup; null if there is none.</param>
internal sealed record BackupPicture(bool HasTarget, long? AgeSeconds, long? FullAgeSeconds);

/// <summary>The observer's own copy of the store, and the hosts that most of its clients are on. It has no key and no value.</summary>
internal sealed record LocalPicture(long Revision, int Keys, long Bytes, int Leases, int Watches, IReadOnlyList<HostPicture> Hosts);

internal sealed record HostPicture(string Host, int Clients);

/// <summary>What the server has observed before a viewer came.</summary>
internal sealed record EarlierObservations(IReadOnlyCollection<LoadSample> Load, IReadOnlyCollection<ClusterChange> Changes);

/// <summary>One server. If it does not answer, its state is the last known one; null if it has never answered.</summary>
internal sealed record ServerPicture(string Id, string Address, MemberRole Member)
{
    /// <summary>How long the server has not answered, in seconds; null if it answers.</summary>
    public long? SilentSeconds { get; init; }

    /// <summary>False if its address is withheld. It then does not answer, but its silence stays at 0 s.</summary>
    public bool IsAsked { get; init; } = true;

    public ServerRole? Role { get; init; }

    public long? Term { get; init; }

    public long? LastIndex { get; init; }

    public long? CommitIndex { get; init; }

    public long? AppliedIndex { get; init; }

    public long? SnapshotIndex { get; init; }

    /// <summary>The entries that the server lacks or has not applied; null without a leader.</summary>
    public long? Lag { get; init; }

    /// <summary>How much the server has of the snapshot that the leader sends it, in percent; null if it is sent none.</summary>
    public int? SnapshotPercent { get; init; }

    public DiskState Disk { get; init; }

    /// <summary>The step of its joining or repair; null if there is none.</summary>
    public string? Healing { get; init; }

    public bool IsSpare { get; init; }

    public int Clients { get; init; }

    public string Version { get; init; } = "";

    public IReadOnlyList<string> Problems { get; init; } = [];
}

/// <summary>One point of the page's lines.</summary>
/// <param name="At">The end of the time that the point covers.</param>
/// <param name="Commits">Committed log entries per second.</param>
/// <param name="CommitMilliseconds">How long a commit takes; null if nothing was committed, or if the leader does not measure it.</param>
/// <param name="Clients">Connected clients, on all servers together.</param>
internal sealed record LoadSample(DateTimeOffset At, double Commits, double? CommitMilliseconds, int Clients);

/// <summary>One line of the page's list of events.</summary>
/// <param name="At">When it was noticed.</param>
/// <param name="Text">What has happened.</param>
/// <param name="IsProblem">Whether it needs attention.</param>
internal sealed record ClusterChange(DateTimeOffset At, string Text, bool IsProblem = false);
