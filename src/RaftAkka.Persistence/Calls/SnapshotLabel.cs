using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Identifies which form of an aggregate's state a snapshot holds, as a hash of 31 bits. The default is no
/// label.
/// </summary>
/// <remarks>
/// A snapshot's second field holds the timestamp's <c>DateTimeKind</c> in the lower 32 bits, and the label
/// above them. The entities of releases 0.6.0 to 0.8.0 wrote labels, too. An export drops the label, which
/// costs the aggregate one replay.
/// </remarks>
internal readonly record struct SnapshotLabel(int Hash)
{
    private const int Shift = 32;

    public static SnapshotLabel None => default;

    public static SnapshotLabel Of(string description)
    {
        var hash = BinaryPrimitives.ReadInt32LittleEndian(
            SHA256.HashData(Encoding.UTF8.GetBytes(description)));
        return new SnapshotLabel(Math.Max(hash & int.MaxValue, 1));
    }

    public static (DateTimeKind Kind, SnapshotLabel Label) Unpack(long number) =>
        ((DateTimeKind)(int)number, new SnapshotLabel((int)(number >> Shift)));

    public long PackWith(DateTimeKind kind) => ((long)Hash << Shift) | (uint)kind;
}
