using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// A 31-bit hash that identifies the code that computes a state. The default value means no hash.
/// </summary>
/// <param name="Bits">The hash, with the sign bit set. It is never -1.</param>
internal readonly record struct CodeId(int Bits)
{
    public static CodeId None => default;

    public static CodeId Of(string description) => new(~SnapshotLabel.Of(description).Hash);
}

/// <summary>
/// Identifies the state version and the code that produced a snapshot. The snapshot is used without a replay
/// if both match the running release.
/// </summary>
/// <remarks>
/// The third number in a snapshot's header holds the serializer id in its lower 32 bits, and the code hash in
/// its upper bits. Release 0.8.0 stores its positive build id in the upper bits, so it treats any code hash
/// as a different build. Release 0.7.0 and entities read only the lower bits, and write 0 in the upper bits,
/// or -1 if the serializer id is negative.
/// </remarks>
/// <param name="Label">Identifies the state's members and <c>StateVersion</c>.</param>
/// <param name="Code">
/// None if an earlier release wrote the snapshot, or if no replay has confirmed it.
/// </param>
internal readonly record struct SnapshotStamp(SnapshotLabel Label, CodeId Code)
{
    private const int Shift = 32;

    /// <param name="snapshot">Its first bytes.</param>
    /// <returns>The default if it has a later format.</returns>
    public static SnapshotStamp Of(ReadOnlySpan<byte> snapshot)
    {
        var fields = new Unpacker(snapshot);
        if (fields.Number() != SnapshotCalls.Format) return default;

        var label = SnapshotLabel.Unpack(fields.Number()).Label;
        var bits = (int)(fields.SignedNumber() >> Shift);
        return new SnapshotStamp(label, bits < -1 ? new CodeId(bits) : CodeId.None);
    }

    /// <summary>Writes the three numbers that precede a snapshot's manifest.</summary>
    public Packer WriteTo(Packer head, int serializerId) => head
        .Number(SnapshotCalls.Format).Number(Label.PackWith(DateTimeKind.Utc))
        .Number(((long)Code.Bits << Shift) | (uint)serializerId);
}
