using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Stands for the code that computes a state, as a hash of 31 bits. The default is none.</summary>
internal readonly record struct BuildId(int Hash);

/// <summary>Says what has made a snapshot. It is a build's own if both parts equal the build's.</summary>
/// <remarks>
/// The third number of a snapshot has the serializer's id in the lower 32 bits, and the build above them.
/// Release 0.7.0 and entities read only the lower bits, so they can use such a snapshot, and write no build.
/// </remarks>
/// <param name="Label">Stands for the state's members and <c>StateVersion</c>.</param>
/// <param name="Build">None if no build has confirmed the state.</param>
internal readonly record struct SnapshotStamp(SnapshotLabel Label, BuildId Build)
{
    private const int Shift = 32;

    /// <param name="snapshot">Its first bytes.</param>
    /// <returns>The default if it has a later format.</returns>
    public static SnapshotStamp Of(ReadOnlySpan<byte> snapshot)
    {
        var fields = new Unpacker(snapshot);
        if (fields.Number() != SnapshotCalls.Format) return default;

        var label = SnapshotLabel.Unpack(fields.Number()).Label;
        return new SnapshotStamp(label, new BuildId((int)(fields.SignedNumber() >> Shift)));
    }

    /// <summary>Writes the three numbers that precede a snapshot's manifest.</summary>
    public Packer WriteTo(Packer head, int serializerId) => head
        .Number(SnapshotCalls.Format).Number(Label.PackWith(DateTimeKind.Utc))
        .Number(((long)Build.Hash << Shift) | (uint)serializerId);
}
