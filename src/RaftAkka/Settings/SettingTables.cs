using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Settings;

/// <summary>
/// All settings below <c>raft</c>. A new setting needs a property in its record, a row here, and an entry in
/// <c>reference.conf</c> with its unit, its default and the reason.
/// </summary>
internal static class SettingTables
{
    private const int KiB = 1024;
    private const int GiB = 1 << 30;
    private const int PayloadMax = RecordCodec.PayloadBytesMax;
    public const string MemberExample = "{ id = n1, address = \"192.0.2.1:4051\" }";

    /// <summary>The settings of a server.</summary>
    public static readonly SettingTable<RaftNodeSettings> Node = new SettingTable<RaftNodeSettings>()
        .Add("cluster-id", s => s.Cluster, (s, x) => s with { Cluster = x },
            (reader, key, _) => reader.RequiredName(key, "orders", text => new ClusterId(text)),
            (cluster, name) => SettingRules.NotEmpty(cluster.Value, name))
        .Add("group", s => s.Group, (s, x) => s with { Group = x },
            (reader, key, usual) => reader.Name(key, usual, text => new GroupName(text)),
            (group, name) => SettingRules.NotEmpty(group.Value, name))
        .Add("id", s => s.Server, (s, x) => s with { Server = x },
            (reader, key, usual) => reader.Has("servers")
                ? reader.Name(key, usual, text => new ServerId(text))
                : reader.RequiredName(key, "n1", text => new ServerId(text)),
            (server, name) => SettingRules.NotEmpty(server.Value, name))
        .Unless(s => s.Servers.Count > 0)
        .Add("members", s => s.Members, (s, x) => s with { Members = x },
            (reader, key, _) => reader.Has("servers") && !reader.Has(key) ? [] : reader.RequiredMembers(key, MemberExample),
            SettingRules.Members)
        .Add("servers", s => s.Servers, (s, x) => s with { Servers = x }, (reader, key, _) => reader.Texts(key), ServerList.Mistakes)
        .Add("address", s => s.Address, (s, x) => s with { Address = x }, (reader, key, _) => reader.Text(key), SettingRules.Address)
        .Add("listen", s => s.Listen, (s, x) => s with { Listen = x },
            (reader, key, _) => reader.Text(key), SettingRules.Listen)
        .Add("listen-clients", s => s.ListenClients, (s, x) => s with { ListenClients = x },
            (reader, key, _) => reader.Text(key), SettingRules.Address)
        .Add("join", s => s.Joins, (s, x) => s with { Joins = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("initialize-until", s => s.InitializeUntil, (s, x) => s with { InitializeUntil = x },
            (reader, key, _) => reader.Text(key))
        .Add("member-addresses", s => s.PrefersMembersAddresses, (s, x) => s with { PrefersMembersAddresses = x },
            (reader, key, usual) => reader.OneOf(key, usual, ("file", true), ("log", false)))
        .Add("data-directory", s => s.DataDirectory, (s, x) => s with { DataDirectory = x },
            (reader, key, _) => reader.RequiredText(key, "\"/var/lib/raft/n1\""), SettingRules.NotEmpty)
        .Duration("election-timeout.min", s => s.ElectionTimeoutMin, (s, x) => s with { ElectionTimeoutMin = x })
        .Duration("election-timeout.max", s => s.ElectionTimeoutMax, (s, x) => s with { ElectionTimeoutMax = x })
        .Duration("heartbeat-interval", s => s.HeartbeatInterval, (s, x) => s with { HeartbeatInterval = x })
        .Add("random-seed", s => s.RandomSeed, (s, x) => s with { RandomSeed = x }, (reader, key, _) => reader.Seed(key))
        .Bytes("append-bytes-max", s => s.AppendBytesMax, (s, x) => s with { AppendBytesMax = x }, KiB, PayloadMax)
        .Count("window-entries-max", s => s.WindowEntriesMax, (s, x) => s with { WindowEntriesMax = x })
        .Bytes("window-bytes-max", s => s.WindowBytesMax, (s, x) => s with { WindowBytesMax = x }, 64 * KiB, GiB)
        .Bytes("cache-bytes-max", s => s.CacheBytesMax, (s, x) => s with { CacheBytesMax = x }, 64 * KiB, GiB)
        .Bytes("uncommitted-bytes-max", s => s.UncommittedBytesMax, (s, x) => s with { UncommittedBytesMax = x }, 64 * KiB, GiB)
        .Bytes("unsynced-bytes-max", s => s.UnsyncedBytesMax, (s, x) => s with { UnsyncedBytesMax = x }, 64 * KiB, GiB)
        .Add("reads", s => s.Reads, (s, x) => s with { Reads = x },
            (reader, key, usual) => reader.OneOf(key, usual, ("read-index", ReadMode.ReadIndex), ("lease", ReadMode.Lease)))
        .Add("clock-drift", s => s.ClockDrift, (s, x) => s with { ClockDrift = x },
            (reader, key, usual) => reader.Duration(key, usual))
        .Bytes("reads-waiting-bytes-max", s => s.ReadsWaitingBytesMax, (s, x) => s with { ReadsWaitingBytesMax = x }, 64 * KiB, GiB)
        .Bytes("segment-bytes", s => s.SegmentBytes, (s, x) => s with { SegmentBytes = x }, 64 * KiB, GiB)
        .Add("disk-reserve", s => s.ReservesDiskSpace, (s, x) => s with { ReservesDiskSpace = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("hold-feature-level", s => s.HoldsFeatureLevel, (s, x) => s with { HoldsFeatureLevel = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("purge-within", s => s.PurgeWithin, (s, x) => s with { PurgeWithin = x }, ReadPurgeWithin,
            (time, name) => time == TimeSpan.Zero ? [] : SettingRules.BackupDuration(time, name))
        .Add("schedule-collections", s => s.ScheduleCollections, (s, x) => s with { ScheduleCollections = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Count("snapshots.every-entries", s => s.SnapshotEveryEntries, (s, x) => s with { SnapshotEveryEntries = x })
        .Bytes("snapshots.every-bytes", s => s.SnapshotEveryBytes, (s, x) => s with { SnapshotEveryBytes = x }, 64 * KiB, int.MaxValue)
        .Count("snapshots.keep-entries", s => s.SnapshotKeepEntries, (s, x) => s with { SnapshotKeepEntries = x }, min: 0)
        .Count("snapshots.keep", s => s.SnapshotsKept, (s, x) => s with { SnapshotsKept = x })
        .Add("verify-interval", s => s.VerifyInterval, (s, x) => s with { VerifyInterval = x },
            (reader, key, usual) => reader.Duration(key, usual),
            (interval, name) => interval == TimeSpan.Zero ? [] : SettingRules.Duration(interval, name))
        .Add("healing.enabled", s => s.Heals, (s, x) => s with { Heals = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("healing.replace-empty", s => s.ReplacesEmpty, (s, x) => s with { ReplacesEmpty = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("healing.accept-replay-through", s => s.AcceptReplayThrough,
            (s, x) => s with { AcceptReplayThrough = x },
            (reader, key, usual) => reader.LongCount(key, usual),
            (index, name) => SettingRules.Count(index, min: 0, name))
        .Add("healing.spares", s => s.Spares, (s, x) => s with { Spares = x }, (reader, key, _) => reader.Texts(key), SettingRules.Spares)
        .Duration("healing.spare-after", s => s.SpareAfter, (s, x) => s with { SpareAfter = x })
        .Add("healing.scrub-interval", s => s.ScrubInterval, (s, x) => s with { ScrubInterval = x },
            (reader, key, usual) => reader.Duration(key, usual),
            (interval, name) => interval == TimeSpan.Zero ? [] : SettingRules.Duration(interval, name))
        .Bytes("healing.scrub-bytes-per-second", s => s.ScrubBytesPerSecond,
            (s, x) => s with { ScrubBytesPerSecond = x }, 64 * KiB, 1024 * 1024 * KiB)
        .Add("backup.target", s => s.BackupTarget, (s, x) => s with { BackupTarget = x },
            (reader, key, _) => reader.Text(key), SettingRules.BackupTarget)
        .Add("backup.loss-max", s => s.BackupLossMax, (s, x) => s with { BackupLossMax = x },
            (reader, key, usual) => reader.Duration(key, usual), SettingRules.BackupDuration)
        .Add("backup.interval", s => s.BackupInterval, (s, x) => s with { BackupInterval = x },
            (reader, key, usual) => reader.Duration(key, usual), SettingRules.BackupDuration)
        .Add("backup.retention", s => s.BackupRetention, (s, x) => s with { BackupRetention = x },
            (reader, key, usual) => reader.Duration(key, usual), SettingRules.BackupDuration)
        .Add("backup.restore", s => s.BackupRestore, (s, x) => s with { BackupRestore = x },
            (reader, key, _) => reader.Text(key) is not "off" and var text ? text : null, RestoreTimes.Mistakes)
        .Add("backup.source-cluster", s => s.BackupSourceCluster,
            (s, x) => s with { BackupSourceCluster = x },
            (reader, key, _) => reader.Text(key), SettingRules.OptionalName)
        .Add("backup.restore-paused", s => s.BackupRestorePaused,
            (s, x) => s with { BackupRestorePaused = x },
            (reader, key, usual) => reader.Boolean(key, usual))
        .Add("backup.later-erases", s => s.BackupLaterErases, (s, x) => s with { BackupLaterErases = x },
            (reader, key, _) => reader.Text(key), SettingRules.LaterErases)
        .Bytes("batch-bytes-max", s => s.BatchBytesMax, (s, x) => s with { BatchBytesMax = x }, KiB, PayloadMax)
        .Count("batches-in-flight-max", s => s.BatchesInFlightMax, (s, x) => s with { BatchesInFlightMax = x })
        .Count("clients-max", s => s.ClientsMax, (s, x) => s with { ClientsMax = x })
        .Count("clients-per-host-max", s => s.ClientsPerHostMax, (s, x) => s with { ClientsPerHostMax = x })
        .Count("registrations-per-host-max", s => s.RegistrationsPerHostMax, (s, x) => s with { RegistrationsPerHostMax = x })
        .Duration("client-idle-timeout", s => s.ClientIdleTimeout, (s, x) => s with { ClientIdleTimeout = x })
        .Duration("session-timeout", s => s.SessionTimeout, (s, x) => s with { SessionTimeout = x })
        .Relate(
            nameof(RaftNodeSettings.Server), nameof(RaftNodeSettings.Members),
            s => (s.Servers.Count > 0 && !s.IsResolved) || s.Members.Any(member => member.Server == s.Server),
            (s, id, members) => $"{id} is {s.Server}, which is not in {members} "
                + $"({string.Join(", ", s.Members.Select(member => member.Server))}). Correct the id or add the server.")
        .Relate(
            nameof(RaftNodeSettings.Servers), nameof(RaftNodeSettings.Members),
            s => s.Servers.Count == 0 || s.Members.Count == 0 || s.IsResolved,
            (_, servers, members) => $"{servers} and {members} are both set, but one replaces the other. Remove one.")
        .Relate(
            nameof(RaftNodeSettings.Address), nameof(RaftNodeSettings.Servers),
            s => s.Address is null || s.Servers.Count > 0,
            (_, address, servers) => $"{address} has no effect without {servers}. Remove it: the members have their addresses.")
        .Relate(
            nameof(RaftNodeSettings.BackupRestore), nameof(RaftNodeSettings.BackupTarget),
            s => s.BackupRestore is null || s.BackupTarget is not null,
            (_, restore, target) => $"{restore} is set, but {target} is not. Say where the backups are.")
        .Relate(
            nameof(RaftNodeSettings.BackupRestore), nameof(RaftNodeSettings.Servers),
            s => s.BackupRestore is null || !s.Servers.Any(entry => entry.Contains("dns:", StringComparison.Ordinal)),
            (_, restore, servers) => $"{restore} is set, but {servers} has dns:, which may show only a part of a living "
                + "cluster. List the servers, or use 'raftakka restore' and 'raftakka init'.")
        .Relate(
            nameof(RaftNodeSettings.BackupRestore), nameof(RaftNodeSettings.Joins),
            s => s.BackupRestore is null || !s.Joins,
            (_, restore, join) => $"{restore} is set, but with {join} on, the server bootstraps no cluster. Remove one.")
        .Relate(
            nameof(RaftNodeSettings.ElectionTimeoutMin), nameof(RaftNodeSettings.ElectionTimeoutMax),
            s => s.ElectionTimeoutMin < s.ElectionTimeoutMax,
            (s, min, max) => $"{min} ({Units.Duration(s.ElectionTimeoutMin)}) is not less than {max} "
                + $"({Units.Duration(s.ElectionTimeoutMax)}). Servers with equal timeouts campaign at the same time and split "
                + "the votes. Set the maximum to twice the minimum.")
        .Relate(
            nameof(RaftNodeSettings.HeartbeatInterval), nameof(RaftNodeSettings.ElectionTimeoutMin),
            s => s.HeartbeatInterval * 2 <= s.ElectionTimeoutMin,
            (s, heartbeat, min) => $"{heartbeat} ({Units.Duration(s.HeartbeatInterval)}) is more than half of {min} "
                + $"({Units.Duration(s.ElectionTimeoutMin)}), so one late heartbeat would start an election. Set it "
                + "to a fifth.")
        .Relate(
            nameof(RaftNodeSettings.SessionTimeout), nameof(RaftNodeSettings.ClientIdleTimeout),
            s => s.ClientIdleTimeout <= s.SessionTimeout,
            (s, session, idle) => $"{session} ({Units.Duration(s.SessionTimeout)}) is less than {idle} "
                + $"({Units.Duration(s.ClientIdleTimeout)}), so sessions of connected clients would expire. Set it "
                + "to ten times as much.")
        .Relate(
            nameof(RaftNodeSettings.ClockDrift), nameof(RaftNodeSettings.ElectionTimeoutMin),
            s => s.Reads != ReadMode.Lease
                || (s.ClockDrift >= TimeSpan.Zero && s.ClockDrift + s.HeartbeatInterval < s.ElectionTimeoutMin),
            (s, drift, min) => $"{drift} ({Units.Duration(s.ClockDrift)}) and one heartbeat leave nothing of {min} "
                + $"({Units.Duration(s.ElectionTimeoutMin)}) for a lease. Set it to a fifth.")
        .Relate(
            nameof(RaftNodeSettings.AppendBytesMax), nameof(RaftNodeSettings.WindowBytesMax),
            s => s.AppendBytesMax <= s.WindowBytesMax,
            (s, append, window) => $"{append} ({Units.Bytes(s.AppendBytesMax)}) is more than {window} "
                + $"({Units.Bytes(s.WindowBytesMax)}), so no full message would fit. Raise the window to several messages.");

    /// <summary>The settings of a client.</summary>
    public static readonly SettingTable<RaftClientSettings> Client = new SettingTable<RaftClientSettings>()
        .Add("cluster-id", s => s.Cluster, (s, x) => s with { Cluster = x },
            (reader, key, _) => reader.RequiredName(key, "orders", text => new ClusterId(text)),
            (cluster, name) => SettingRules.NotEmpty(cluster.Value, name))
        .Add("group", s => s.Group, (s, x) => s with { Group = x },
            (reader, key, usual) => reader.Name(key, usual, text => new GroupName(text)),
            (group, name) => SettingRules.NotEmpty(group.Value, name))
        .Add("client.seeds", s => s.Seeds, (s, x) => s with { Seeds = x },
            (reader, key, _) => reader.SeedsOfServers()
                ?? reader.RequiredTexts(key, "[\"192.0.2.1:4051\", \"192.0.2.2:4051\"]"),
            SettingRules.Seeds)
        .Add("client.server-system", s => s.ServerSystem, (s, x) => s with { ServerSystem = x },
            (reader, key, usual) => reader.Text(key) ?? usual, SettingRules.ActorSystem)
        .Duration("client.timeout", s => s.Timeout, (s, x) => s with { Timeout = x })
        .Duration("client.server-timeout", s => s.ServerTimeout, (s, x) => s with { ServerTimeout = x })
        .Duration("client.keep-alive-interval", s => s.KeepAliveInterval, (s, x) => s with { KeepAliveInterval = x })
        .Add("client.read-from", s => s.ReadFrom, (s, x) => s with { ReadFrom = x },
            (reader, key, usual) => reader.OneOf(key, usual, ("leader", ReadFrom.Leader), ("any", ReadFrom.Any)))
        .Bytes("client.batch-bytes-max", s => s.BatchBytesMax, (s, x) => s with { BatchBytesMax = x }, KiB, PayloadMax)
        .Count("client.batches-in-flight-max", s => s.BatchesInFlightMax, (s, x) => s with { BatchesInFlightMax = x })
        .Count("client.calls-in-flight-max", s => s.CallsInFlightMax, (s, x) => s with { CallsInFlightMax = x })
        .Relate(
            nameof(RaftClientSettings.ServerTimeout), nameof(RaftClientSettings.Timeout),
            s => s.ServerTimeout < s.Timeout,
            (s, server, call) => $"{server} ({Units.Duration(s.ServerTimeout)}) is not less than {call} "
                + $"({Units.Duration(s.Timeout)}), so a call would end before the client tries a second server. "
                + "Set it to a tenth.");

    // "off" is stored as zero. A written 0 is refused, because the user means "at once" but would get
    // "never".
    private static TimeSpan ReadPurgeWithin(SettingReader reader, string key, TimeSpan usual)
    {
        if (reader.Text(key) is "off") return TimeSpan.Zero;

        var time = reader.Duration(key, usual);
        if (time == TimeSpan.Zero) reader.Refuse(key, "is 0. Expected 1 s to 3650 d, or off to never purge.");
        return time;
    }
}
