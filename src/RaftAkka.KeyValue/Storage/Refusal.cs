using System.Text;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// The last data that did not fit into the store, for etcd's alarm. In a snapshot, it is the i64 version of
/// the records, or 0 for none, and then the three i64 of the growth.
/// </summary>
/// <param name="RecordsVersion">The version of the <see cref="RecordTable"/> at that time.</param>
/// <param name="Growth">What the data would have added.</param>
internal sealed record Refusal(long RecordsVersion, Footprint Growth)
{
    public static Refusal? Read(Stream source)
    {
        using var reader = new BinaryReader(source, Encoding.Latin1, leaveOpen: true);
        return reader.ReadInt64() is not 0 and var version
            ? new(version, new(reader.ReadInt64(), reader.ReadInt64(), reader.ReadInt64()))
            : null;
    }

    // One from before the first record counts as none, because a server with an older snapshot lacks it.
    public static void Write(Stream destination, Refusal? refusal)
    {
        if (refusal is (not 0 and var version, var (bytes, memory, permanent)))
            CanonicalState.Write(destination, version, bytes, memory, permanent);
        else CanonicalState.Write(destination, 0);
    }
}
