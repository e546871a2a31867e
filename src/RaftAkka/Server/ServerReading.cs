using RaftAkka.Protocol;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Handlers;
using RaftAkka.Server.Roles;
using RaftAkka.Telemetry;

namespace RaftAkka.Server;

/// <summary>
/// Reads a server's state for the gauges, on the thread that collects metrics, without synchronizing with the
/// server. So this class only reads single numbers and references, which are atomic on 64-bit machines, and
/// arrays that are replaced but never changed. The values in one sample may come from different points in
/// time.
/// </summary>
internal sealed class ServerReading(RoleContext context, Func<Role> role, BackupHealth? backups) : IObservedServer
{
    public KeyValuePair<string, object?>[] Tags => context.Server.Metrics.Tags;

    public ServerSample Sample()
    {
        var (server, state, current) = (context.Server, context.Server.State, role());
        var last = state.Log.Last.Index.Value;
        var managed = server.Parts.Managed;
        return new ServerSample
        {
            Term = state.Term.Value,
            KnowsLeader = server.View.Current.Leader is not null,
            LastIndex = last,
            CommitIndex = state.CommitIndex.Value,
            AppliedIndex = context.Applier.AppliedIndex.Value,
            Sessions = context.Applier.Sessions.Count,
            SnapshotBytes = context.Snapshots.Newest?.TotalBytes ?? 0,
            BacklogPercent = context.Applier.Backlog.Latest.Percent,
            SlowsWrites = current.WriteRate?.IsLimited ?? false,
            HasDiverged = context.Replica.HasDiverged,
            ComparedIndex = context.Replica.ComparedIndex.Value,
            Usage = managed?.Usage,
            StateQuota = managed?.Usage.Quota(managed.PlannedMemoryLimit),
            LastOffset = server.Parts.Features is { IsValueCreated: true, Value.Journal: { } journal }
                ? journal.LastOffset
                : null,
            DataDirectory = server.Settings.DataDirectory,
            BackupAge = (long?)backups?.SafeAge.TotalSeconds,
            FullBackupAge = (long?)backups?.FullBackupAge.TotalSeconds,
            FailuresTolerated = current.Tolerance?.LastFailures,
            Rejoins = current.Name == ServerRole.Recovering ? null : Generations.Split(server.Id).Generation - 1,
            Healing = TaggedValues.OneOf(TelemetryNames.HealingStep, ServerReports.Healing(context)),
            Roles = TaggedValues.OneOf(TelemetryNames.Role, current.Name),
            Disk = TaggedValues.OneOf(TelemetryNames.DiskState, context.Disk.LastState),
            PeerLags = new(TelemetryNames.Peer,
                [.. current.Progress.GroupBy(peer => peer.Server.WithoutGeneration().Value)
                    .Select(peer => (peer.Key, long.Max(0, last - peer.Min(one => one.Match.Value))))]),
            PeerClocks = new(TelemetryNames.Peer,
                [.. server.PeerClocks.Of(current.Progress.Select(peer => peer.Server))]),
            Queues = new(TelemetryNames.Queue,
                [(Unsynced, state.Ledger.PendingBytes), (Uncommitted, context.Applier.Awaited.Bytes)]),
            QueueLimits = new(TelemetryNames.Queue,
                [(Unsynced, server.Settings.UnsyncedBytesMax), (Uncommitted, server.Settings.UncommittedBytesMax)]),
        };
    }

    private const string Unsynced = "unsynced";
    private const string Uncommitted = "uncommitted";
}
