using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>
/// The settings of one server of a Raft group. <c>reference.conf</c> has the same defaults, and the reason
/// for each.
/// </summary>
public sealed record RaftNodeSettings
{
    internal const int DefaultCacheBytesMax = 32 * 1024 * 1024;

    internal const int DefaultSnapshotEveryEntries = 500_000;
    internal const int DefaultSnapshotEveryBytes = 256 * 1024 * 1024;

    /// <summary>The cluster's name. Servers refuse messages from another cluster. Required.</summary>
    public required ClusterId Cluster { get; init; }

    /// <summary>The name of the Raft group and of its actor below <c>/user</c>. Default <c>raft</c>.</summary>
    public GroupName Group { get; init; } = new("raft");

    /// <summary>
    /// This server's permanent id, one of <see cref="Members"/>. Required. With <see cref="Servers"/>, leave it
    /// <c>default</c> to derive it from the address.
    /// </summary>
    public required ServerId Server { get; init; }

    /// <summary>
    /// All servers of the cluster, including this one, with their addresses (<c>host:port</c>). Required.
    /// With <see cref="Servers"/>, leave it empty; settings from a configuration then have only this server here.
    /// </summary>
    public required IReadOnlyList<MemberAddress> Members { get; init; }

    /// <summary>
    /// Where the servers are, in place of <see cref="Members"/>: addresses, a pattern or a DNS name. Such
    /// servers join the cluster that they find, and only <c>raftakka init</c> or
    /// <see cref="InitializeUntil"/> bootstraps a new one. Default: none.
    /// </summary>
    public IReadOnlyList<string> Servers { get; init => field = ServerList.Split(value); } = [];

    /// <summary>
    /// With <see cref="Servers"/>: the address (<c>host:port</c>) at which the others reach this server. It
    /// need not be in that list. Default: the entry whose host is this machine.
    /// </summary>
    public string? Address { get; init; }

    /// <summary>
    /// Lets empty servers bootstrap a new cluster without <c>raftakka init</c>, until the end of a day in
    /// UTC, such as <c>2027-01-06</c>. It is valid only during the last week before that, and a server with
    /// data ignores it.
    /// Default: none.
    /// </summary>
    public string? InitializeUntil { get; init; }

    /// <summary>Whether <see cref="AddressSearch"/> has found this server among <see cref="Servers"/>.</summary>
    internal bool IsResolved { get; init; }

    /// <inheritdoc cref="FounderKind"/>
    internal FounderKind Founder { get; init; }

    /// <summary>The groups that are restored together with this one.</summary>
    internal IReadOnlyList<SiblingGroup> Siblings { get; init; } = [];

    /// <summary>
    /// Whether a new cluster reports a data loss to its state machine, because it may replace an earlier
    /// cluster that left no backup.
    /// </summary>
    internal bool BeginsAsAfterLoss { get; init; }

    /// <summary>
    /// Whether this is a trial cluster: several servers, all on loopback. A single server on loopback may be
    /// in production.
    /// </summary>
    internal bool IsTrial => Seeds is { Count: > 1 } all && all.All(Addresses.IsLoopback);

    /// <summary>The seeds of a client in this server's process.</summary>
    internal IReadOnlyList<string> Seeds =>
        [.. Members.Select(member => member.Address).Union(new ServerList(Servers).Seeds)];

    /// <summary>Whether <see cref="Server"/> comes from the address, so that an id in the log takes precedence.</summary>
    internal bool HasDerivedId { get; init; }

    /// <summary>
    /// Whether this server joins an existing cluster. <see cref="Members"/> then only says where to find the
    /// cluster, and the server has no vote before it has been added. False for the initial members of a new
    /// cluster. Has no effect once the server has a log. Default off.
    /// </summary>
    public bool Joins { get; init; }

    /// <summary>
    /// Whether the addresses in <see cref="Members"/> take precedence over those in the log (<c>file</c>). By
    /// default the log's addresses apply, which include those of members that have moved. Default <c>log</c>.
    /// </summary>
    public bool PrefersMembersAddresses { get; init; }

    /// <summary>
    /// The address (<c>host:port</c>) on which this server listens, if it differs from the server's address
    /// in <see cref="Members"/>: behind a port mapping, or in a container. The host may be a wildcard,
    /// <c>0.0.0.0</c> or <c>[::]</c>. Only the code that configures remoting for the server uses this
    /// setting: <c>raftakka node</c> and <c>WithRaft</c>. Default: the address in <see cref="Members"/>.
    /// </summary>
    public string? Listen { get; init; }

    /// <summary>
    /// A second address (<c>host:port</c>) of this server, at which only clients can connect. Only the code that configures
    /// remoting for the server uses this setting: <c>raftakka node</c> and <c>WithRaft</c>. Default: none, and clients connect
    /// to the address in <see cref="Members"/>.
    /// </summary>
    public string? ListenClients { get; init; }

    /// <summary>
    /// The directory of this server's log, with its snapshots in the subdirectory <c>snapshots</c>. No other
    /// server may use it. Required.
    /// </summary>
    public required string DataDirectory { get; init; }

    /// <summary>The minimum election timeout (§5.2). Default 250 ms.</summary>
    public TimeSpan ElectionTimeoutMin { get; init; } = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// The maximum election timeout. Each timeout is a random value between the two. Default 500 ms.
    /// </summary>
    public TimeSpan ElectionTimeoutMax { get; init; } = TimeSpan.FromMilliseconds(500);

    /// <summary>The interval of an idle leader's heartbeats. Default 50 ms.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The seed of this server's random numbers, for tests and simulations. Null for a random seed. Default
    /// off.
    /// </summary>
    public int? RandomSeed { get; init; }

    /// <summary>
    /// The maximum size of the entries in one replication message, in bytes; a larger single entry travels
    /// alone. Default 60 KiB.
    /// </summary>
    public int AppendBytesMax { get; init; } = 60 * 1024;

    /// <summary>The maximum number of unacknowledged entries per follower. Default 1024.</summary>
    public int WindowEntriesMax { get; init; } = 1024;

    /// <summary>The maximum number of unacknowledged bytes per follower. Default 4 MiB.</summary>
    public int WindowBytesMax { get; init; } = 4 * 1024 * 1024;

    /// <summary>The size of the cache for the newest entries, in bytes. Default 32 MiB.</summary>
    public int CacheBytesMax { get; init; } = DefaultCacheBytesMax;

    /// <summary>
    /// The maximum size of entries that are not committed and applied yet, in bytes. Beyond it a leader
    /// refuses commands as busy. Default 16 MiB.
    /// </summary>
    public int UncommittedBytesMax { get; init; } = 16 * 1024 * 1024;

    /// <summary>
    /// The maximum size of entries that wait for this server's disk, in bytes. Beyond it a leader refuses
    /// commands as busy, and a follower accepts no more entries. Default 32 MiB.
    /// </summary>
    public int UnsyncedBytesMax { get; init; } = 32 * 1024 * 1024;

    /// <summary>
    /// How a leader confirms its leadership for linearizable reads. Default <see cref="ReadMode.ReadIndex"/>.
    /// </summary>
    public ReadMode Reads { get; init; } = ReadMode.ReadIndex;

    /// <summary>
    /// The maximum drift between the monotonic clocks of two servers within <see cref="ElectionTimeoutMin"/>.
    /// Only <see cref="ReadMode.Lease"/> depends on it. Default 50 ms.
    /// </summary>
    public TimeSpan ClockDrift { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The maximum size of unanswered queries at this server, including stale ones, in bytes. Beyond it the
    /// server refuses queries as busy. Default 16 MiB.
    /// </summary>
    public int ReadsWaitingBytesMax { get; init; } = 16 * 1024 * 1024;

    /// <summary>The size of one log segment in bytes; the first ones are smaller. Default 64 MiB.</summary>
    public int SegmentBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>
    /// Whether a journal refuses new events while this server's disk still has room to compact. Default on.
    /// </summary>
    public bool ReservesDiskSpace { get; init; } = true;

    /// <summary>
    /// Whether this server keeps its journal from adopting this release's feature level, so that you can
    /// still return to the release before. It has no effect once the level is adopted. Default off.
    /// </summary>
    public bool HoldsFeatureLevel { get; init; }

    /// <summary>
    /// The time within which a journal removes erased data from the files of all servers and views. Its
    /// leader begins the purge after half that time. Zero turns the automatic purge off. Default 168 h.
    /// </summary>
    public TimeSpan PurgeWithin { get; init; } = TimeSpan.FromDays(7);

    /// <summary>
    /// Whether the server schedules the garbage collections of its whole process, so that a large heap causes
    /// no elections. Default off.
    /// </summary>
    public bool ScheduleCollections { get; init; }

    /// <summary>The number of applied entries after which a server takes a snapshot. Default 500000.</summary>
    public int SnapshotEveryEntries { get; init; } = DefaultSnapshotEveryEntries;

    /// <summary>
    /// The size of applied entries, in bytes, after which a server takes a snapshot. Default 256 MiB.
    /// </summary>
    public int SnapshotEveryBytes { get; init; } = DefaultSnapshotEveryBytes;

    /// <summary>
    /// The number of entries before the newest snapshot that stay in the log for slow followers. Entries
    /// older than all kept snapshots and the one before them are deleted anyway. 0 or more. Default 10000.
    /// </summary>
    public int SnapshotKeepEntries { get; init; } = 10_000;

    /// <summary>The number of snapshots to keep, together with the log since the oldest of them. Default 2.</summary>
    public int SnapshotsKept { get; init; } = 2;

    /// <summary>
    /// The shortest pause between two regular comparisons of the servers' states; a large state makes it
    /// longer. Zero compares only on request. Default 30 s.
    /// </summary>
    public TimeSpan VerifyInterval { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Whether the server repairs corruption automatically and, as the leader, lets other servers do so.
    /// Default on.
    /// </summary>
    public bool Heals { get; init; } = true;

    /// <summary>Whether an empty server replaces the voter at its address. Default off.</summary>
    public bool ReplacesEmpty { get; init; }

    /// <summary>
    /// The log index up to which a replay may change acknowledged results. A server that refuses its replay
    /// reports the value to set. Default 0.
    /// </summary>
    public long AcceptReplayThrough { get; init; }

    /// <summary>The ids or addresses of the replicas that may take over from a silent voter. Default: none.</summary>
    public IReadOnlyList<string> Spares { get; init => field = ServerList.Split(value); } = [];

    /// <summary>How long a voter may be unresponsive before a spare takes over. Default 5 m.</summary>
    public TimeSpan SpareAfter { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How often a scrub of the server's files begins; zero for never. Default 1 m.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The most bytes that the scrub reads per second. Default 4 MiB.</summary>
    public int ScrubBytesPerSecond { get; init; } = 4 * 1024 * 1024;

    /// <summary>
    /// Where the leader keeps backups: a folder that all servers share, or <c>s3://bucket/prefix</c>.
    /// Default: none, and no backups.
    /// </summary>
    public string? BackupTarget { get; init; }

    /// <summary>
    /// The most recent span of writes that the loss of all volumes may cost, provided that the backup target
    /// works. Default 10 s.
    /// </summary>
    public TimeSpan BackupLossMax { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The time between two full backups. Default 24 h.</summary>
    public TimeSpan BackupInterval { get; init; } = TimeSpan.FromDays(1);

    /// <summary>How far back a restore can go. Default 168 h.</summary>
    public TimeSpan BackupRetention { get; init; } = TimeSpan.FromDays(7);

    /// <summary>
    /// What to restore at startup if all servers are empty: <c>latest</c>, a position that the tools print,
    /// or a time such as <c>2026-03-01T12:00:00Z</c>. Default off, which is null.
    /// </summary>
    public string? BackupRestore { get; init; }

    /// <summary>
    /// The name of another cluster whose backups <see cref="BackupRestore"/> may use, as in a restore
    /// rehearsal. Default: none, and it uses only backups with the name in <see cref="Cluster"/>.
    /// </summary>
    public string? BackupSourceCluster { get; init; }

    /// <summary>
    /// Whether a journal starts with its messages, reminders and projections paused after
    /// <see cref="BackupRestore"/> has restored it. A journal restored from another cluster's backups always
    /// does. Default off.
    /// </summary>
    public bool BackupRestorePaused { get; init; }

    /// <summary>
    /// What <see cref="BackupRestore"/> does with a journal's erasures after the restored point in time:
    /// <c>repeat</c> or <c>undo</c> them. Default: none, and a restore that has such erasures is refused.
    /// </summary>
    public string? BackupLaterErases { get; init; }

    /// <summary>Whether <see cref="BackupRestore"/> is a time or a position, and not <c>latest</c>.</summary>
    internal bool RestoresToPast =>
        BackupRestore is { } text && RestoreTimes.GoalOf(text) is not (null or Backups.RestoreGoal.Latest);

    /// <summary>Whether <see cref="Spares"/> names this server.</summary>
    internal bool IsSpare => Spares.Count > 0 && Spares.Any(
        spare => spare == Server.WithoutGeneration().Value || Addresses.Canonical(spare) == OwnAddress);

    /// <summary>This server's address in <see cref="Members"/>; null if it is not among them.</summary>
    internal string? OwnAddress => Members.FirstOrDefault(member => member.Server == Server)?.Address;

    /// <summary>
    /// The maximum size of a client's batch of commands, in bytes. Default 2112 KiB, which is also the upper
    /// limit.
    /// </summary>
    public int BatchBytesMax { get; init; } = RecordCodec.PayloadBytesMax;

    /// <summary>
    /// The bytes by which urgent entries may exceed a size limit. It is twice the batch size, because any
    /// batch may already exceed the limit by its own size.
    /// </summary>
    internal long UrgentReserveBytes => 2L * BatchBytesMax;

    /// <summary>The maximum number of unanswered batches per client. Default 64.</summary>
    public int BatchesInFlightMax { get; init; } = 64;

    /// <summary>The maximum number of clients connected to this server. Default 4096.</summary>
    public int ClientsMax { get; init; } = 4096;

    /// <summary>The maximum number of clients per host connected to this server. Default 1024.</summary>
    public int ClientsPerHostMax { get; init; } = 1024;

    /// <summary>
    /// The maximum number of sessions that the clients of one host may register in 10 seconds. Default 1024.
    /// </summary>
    public int RegistrationsPerHostMax { get; init; } = 1024;

    /// <summary>The time without a message after which a client counts as disconnected. Default 30 s.</summary>
    public TimeSpan ClientIdleTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The time after which an unused client session expires. The leader's setting applies to all servers. At
    /// least <see cref="ClientIdleTimeout"/>. Default 5 m.
    /// </summary>
    public TimeSpan SessionTimeout { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>Throws if the settings are invalid. A server calls this before it starts.</summary>
    /// <exception cref="RaftConfigurationException">
    /// A setting is missing, out of range or inconsistent with another; the message lists all mistakes.
    /// </exception>
    public void Validate() => SettingRules.Require(nameof(RaftNodeSettings), SettingTables.Node.Mistakes(this));
}
