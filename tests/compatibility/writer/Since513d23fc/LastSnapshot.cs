using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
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

        // The hashes are the upper halves of the two numbers after the format.
        var fields = new Unpacker(found.LastBytes.Span);
        _ = fields.Number();
        return new(header.SequenceNr, (int)(fields.Number() >> 32), (int)(fields.SignedNumber() >> 32));
    }
}
