using System.Globalization;
using RaftAkka.Log;
using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// A journal's last offset after one entry. The tool cannot open the journal's engine, so a server leaves the
/// empty file <c>last-offset-OFFSET-at-INDEX</c> beside its snapshots when it stops or loses its leader.
/// As a message, it has the <see cref="SnapshotWriter"/> do that.
/// </summary>
internal sealed record OffsetMarker(long Offset, LogIndex Index)
{
    public static OffsetMarker? Find(IEnumerable<string> names) =>
        names.Select(Parse).MaxBy(marker => marker?.Index.Value);

    /// <summary>Reads the first key of a journal's backup: its format and last offset, as varints.</summary>
    /// <returns>Null for another state machine, and for a journal that was never written.</returns>
    public static OffsetMarker? In(SnapshotFileReader backup)
    {
        try
        {
            using var pairs = StatePairs.Read(backup.Open(SnapshotSection.Machine));
            if (!pairs.MoveNext() || pairs.Key is not [(byte)'#'] || pairs.Value is not [1 or 2, _, _, _, ..])
                return null;

            using var fields = new BinaryReader(new MemoryStream(pairs.Value[1..].ToArray()));
            return new OffsetMarker(fields.Read7BitEncodedInt64(), backup.Head.Last.Index);
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException)
        {
            return null;
        }
    }

    /// <summary>Replaces the earlier marker. That one remains true, so a failure does no harm.</summary>
    public void WriteTo(IDisk disk)
    {
        try
        {
            var names = disk.List().Where(name => Parse(name) is not null).ToList();
            var own = string.Create(CultureInfo.InvariantCulture, $"last-offset-{Offset}-at-{Index.Value}");
            if (!names.Remove(own)) disk.Create(own).Dispose();
            foreach (var name in names) disk.Delete(name);
        }
        catch (DiskException)
        {
            // The log reports a disk's problems.
        }
    }

    private static OffsetMarker? Parse(string name) =>
        name.Split('-') is ["last", "offset", var last, "at", var at]
        && long.TryParse(last, CultureInfo.InvariantCulture, out var offset)
        && long.TryParse(at, CultureInfo.InvariantCulture, out var index)
            ? new OffsetMarker(offset, new LogIndex(index))
            : null;
}
