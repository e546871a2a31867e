using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Targets;

namespace RaftAkka.TestKit.Worlds;

/// <summary>What a world is made of. The same settings make the same world.</summary>
internal sealed record WorldSettings
{
    public ulong Seed { get; init; } = 1;

    /// <summary>The number of servers; 0 for a workload that brings its own, and checks them itself.</summary>
    public int Servers { get; init; } = 3;

    /// <summary>Whether the servers find each other without a list of members, and wait to be founded.</summary>
    public bool Discovers { get; init; }

    public Breakage Break { get; init; } = Breakage.None;

    /// <summary>The nodes' settings, except for their ids and members.</summary>
    public RaftNodeSettings Node { get; init; } = new()
    {
        Cluster = new ClusterId("unnamed"),
        Server = new ServerId("unnamed"),
        Members = [],
        DataDirectory = "",
        SegmentBytes = 16 * 1024,
        CacheBytesMax = 8 * 1024,
        SnapshotEveryEntries = 40,
        SnapshotKeepEntries = 10,
        Heals = false,
    };

    /// <summary>The backup target that a server sees; null without backups.</summary>
    public Func<SimulatedServer, IBackupTarget>? BackupTarget { get; init; }

    /// <summary>The founding id of a cluster that does not heal.</summary>
    public FoundingId Founding { get; init; } = new(1);

    /// <summary>The bytes of a snapshot that go in one message: few, so that it takes several.</summary>
    public int SnapshotChunkBytes { get; init; } = 500;

    /// <summary>The server timeouts from which each client chooses.</summary>
    public IReadOnlyList<TimeSpan> ServerTimeouts { get; init; } =
        [new RaftClientSettings { Cluster = new("unnamed"), Seeds = [] }.ServerTimeout];

    /// <summary>The clients' settings, except for the cluster's id and seeds.</summary>
    public RaftClientSettings Client { get; init; } = new() { Cluster = new ClusterId("unnamed"), Seeds = [] };
}
