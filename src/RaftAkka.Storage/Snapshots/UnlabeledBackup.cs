using RaftAkka.Protocol;

namespace RaftAkka.Snapshots;

/// <summary>
/// Releases before 0.5.0 wrote no <see cref="StateLabel"/>, so this recognizes their journals by the state
/// itself. Later formats of the journal only occur in files with a label, and never need a change here.
/// </summary>
internal static class UnlabeledBackup
{
    private const byte LastFormatWithoutLabel = 3;

    /// <returns>The label of a journal, or that of an unknown machine.</returns>
    public static StateLabel Infer(SnapshotFileReader backup)
    {
        try
        {
            using var pairs = StatePairs.Read(backup.Open(SnapshotSection.Machine));

            // A journal's first full backup usually precedes its first write, and then has no keys. An empty
            // machine of an application looks the same, but overlooking a journal does more harm: its
            // application could start empty beside the restored directory.
            if (!pairs.MoveNext()) return new(StateKind.Journal);

            // Only the mark of an unfinished import sorts before the counters.
            if (pairs.Key is [(byte)'!'] && !pairs.MoveNext()) return new(StateKind.Journal);

            // The counters are varints: the format, the last offset, and at least two more.
            if (pairs.Key is not [(byte)'#']
                || pairs.Value is not [>= 1 and <= LastFormatWithoutLabel, _, _, _, ..])
                return new(StateKind.Unknown);

            using var counters = new BinaryReader(new MemoryStream(pairs.Value[1..].ToArray()));
            return new(StateKind.Journal, counters.Read7BitEncodedInt64());
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or FormatException)
        {
            return new(StateKind.Unknown);
        }
    }
}
