using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Membership;
using RaftAkka.Settings;
using RaftAkka.Snapshots;

namespace RaftAkka.Server.Healing;

/// <summary>
/// Starts a server whose log begins after its newest valid snapshot. Its log and vote are intact, so it keeps
/// its identity. Until it has the leader's snapshot, it acts like a server whose state was outvoted.
/// </summary>
internal static class LostState
{
    /// <summary>Whether healing is on, and another voter may have the state.</summary>
    public static bool MayFetch(RaftNodeSettings settings, LogOpened log)
    {
        if (!settings.Heals || log.IsNew) return false;

        var (index, bytes) =
            log.Configurations is [.., var last] ? last : (log.Base.Index, Kept(log) ?? default);
        return bytes.IsEmpty
            ? settings.Members.Count > 1 || settings.Joins || settings.Servers.Count > 0
            : Members.Decode(index, bytes.Span)
                .Servers.Any(other => other.IsVoter && other.Id != settings.Server);
    }

    /// <summary>What the server knows of its lost snapshot; null if it has lost none, or must stop.</summary>
    public static StoredSnapshot? Find(RaftNodeSettings settings, LogOpened log, SnapshotsOpened found)
    {
        if (log.Base.Index <= (found.Newest?.Last.Index ?? LogIndex.Zero)) return null;
        if (found.HasReadErrors || !MayFetch(settings, log)) return null;

        // Do not fall back to the member list in the settings: it may be outdated, so a majority of it need
        // not be a majority of the cluster. Without members the server never campaigns. It still grants
        // votes, which depend only on its log.
        return StoredSnapshot.StandIn(log.Base, Kept(log) ?? ConfigurationCodec.Encode(Configuration.Empty));
    }

    // The configuration that the log has kept for a snapshot. It is ignored if that snapshot is older than
    // the log's base, because the members may have changed in entries that are gone.
    private static ReadOnlyMemory<byte>? Kept(LogOpened log) =>
        log.Members?.Snapshot >= log.Base.Index ? log.Members?.Configuration : null;
}
