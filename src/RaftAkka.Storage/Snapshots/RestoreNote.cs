using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Snapshots;

/// <summary>
/// What a restore from a backup target tells the server, which needs it until the new cluster is founded. The
/// file is one record of <see cref="RecordCodec"/>, whose payload has the founding ids as little-endian i64,
/// the predecessor first.
/// </summary>
/// <param name="Last">The last restored entry.</param>
/// <param name="Predecessor">The cluster that the new one replaces; none if that has another name.</param>
/// <param name="Earlier">The clusters that have written to the target. A server of one may still run.</param>
internal sealed record RestoreNote(EntryId Last, FoundingId Predecessor, IReadOnlyList<FoundingId> Earlier)
{
    public const string Name = "restored-from";

    private const int BytesMax = 1024 * 1024;

    /// <summary>
    /// A bit for each kind of command that the restore has appended, stored as the record's kind. Restores
    /// with different choices have different entries under the same ids, so they must not elect each other.
    /// </summary>
    public byte Appended { get; init; }

    public bool AppendsOnlyPause => Appended is 1 << (int)LeaderCommandKind.PauseRestored
        or 1 << (int)LeaderCommandKind.PauseCopy;

    /// <returns>Null if the file is missing or damaged.</returns>
    public static RestoreNote? Find(IDisk snapshots)
    {
        if (!snapshots.List().Contains(Name)) return null;

        using var file = snapshots.Open(Name);
        var record = new byte[Math.Min(file.Length, BytesMax)];
        if (!RecordCodec.TryReadHeader(record.AsSpan(0, file.Read(0, record)), out var header)) return null;

        FoundingId[] ids =
        [
            .. record[header.PayloadOffset..header.RecordBytes].Chunk(sizeof(long))
                .Select(bytes => new FoundingId(BinaryPrimitives.ReadInt64LittleEndian(bytes))),
        ];
        return new RestoreNote(header.Id, ids[0], ids[1..]) { Appended = header.Kind };
    }

    /// <summary>The new cluster's founding id, from a random one.</summary>
    public FoundingId FoundingFrom(FoundingId random) =>
        Predecessor == FoundingId.None ? random : Predecessor.Successor(random.Value);

    /// <summary>Makes the file's content durable, but not its name.</summary>
    public void WriteTo(IDisk snapshots)
    {
        FoundingId[] ids = [Predecessor, .. Earlier];
        var payload = new byte[ids.Length * sizeof(long)];
        for (var i = 0; i < ids.Length; i++)
            BinaryPrimitives.WriteInt64LittleEndian(payload.AsSpan(i * sizeof(long)), ids[i].Value);

        using var file = snapshots.Create(Name);
        file.Write(0, RecordCodec.Encode(Last, Appended, payload));
        file.Sync();
    }
}
