using RaftAkka.Protocol;

namespace RaftAkka.Telemetry;

/// <summary>The state of a server at one moment, for the gauges.</summary>
internal sealed record ServerSample
{
    public required long Term { get; init; }

    public required bool KnowsLeader { get; init; }

    public required long LastIndex { get; init; }

    public required long CommitIndex { get; init; }

    public required long AppliedIndex { get; init; }

    public required long Sessions { get; init; }

    public required long SnapshotBytes { get; init; }

    public int BacklogPercent { get; init; }

    public bool SlowsWrites { get; init; }

    public required bool HasDiverged { get; init; }

    public required long ComparedIndex { get; init; }

    /// <summary>The size of a managed state; null for other state machines.</summary>
    public StateUsage? Usage { get; init; }

    public (long Used, long? Limit)? StateQuota { get; init; }

    /// <summary>The last offset of a journal; null for other state machines.</summary>
    public long? LastOffset { get; init; }

    public string? DataDirectory { get; init; }

    /// <summary>The age of the last restorable moment, in seconds; null without backups.</summary>
    public long? BackupAge { get; init; }

    public long? FullBackupAge { get; init; }

    /// <summary>Null unless the server leads.</summary>
    public int? FailuresTolerated { get; init; }

    /// <summary>Null until the server has read its id from its log.</summary>
    public int? Rejoins { get; init; }

    public required TaggedValues Healing { get; init; }

    public required TaggedValues Roles { get; init; }

    public required TaggedValues Disk { get; init; }

    public required TaggedValues PeerLags { get; init; }

    public required TaggedValues PeerClocks { get; init; }

    public required TaggedValues Queues { get; init; }

    public required TaggedValues QueueLimits { get; init; }
}

/// <summary>Values that one attribute distinguishes.</summary>
/// <param name="Tag">The attribute.</param>
/// <param name="Values">Its values, and the measurement for each.</param>
internal sealed record TaggedValues(string Tag, IReadOnlyList<(string Name, long Value)> Values)
{
    // The value of a state that an older or later release reports. No server is in it.
    private const string Unknown = "Unknown";

    /// <summary>1 for the current value of an enumeration, and 0 for the others, so that no old 1 remains in a graph.</summary>
    public static TaggedValues OneOf<T>(string tag, T current) where T : struct, Enum => new(
        tag,
        [
            .. Enum.GetValues<T>().Where(value => value.ToString() != Unknown)
                .Select(value => (TelemetryNames.Of(value), value.Equals(current) ? 1L : 0L)),
        ]);
}
