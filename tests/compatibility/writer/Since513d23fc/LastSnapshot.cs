using System.Text;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Compatibility;

/// <summary>The number of a small snapshot, and the two hashes of its stamp. A missing hash is 0.</summary>
internal sealed record LastSnapshot(long SequenceNr, int Label, int Build)
{
    /// <returns>Null if the id has no snapshot.</returns>
    public static async Task<LastSnapshot?> FindAsync(JournalClient journal, string persistenceId)
    {
        var query = new FindSnapshot(
            Encoding.UTF8.GetBytes(persistenceId), new(0, long.MaxValue), SnapshotExtras.LastOffsetAndEvents);
        var found = await journal.QueryAsync(query, default);
        if (found.Header is not { } header) return null;

        var stamp = SnapshotStamp.Of(found.LastBytes.Span);
        return new LastSnapshot(header.SequenceNr, stamp.Label.Hash, stamp.Build.Hash);
    }
}
