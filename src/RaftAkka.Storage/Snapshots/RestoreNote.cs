using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Snapshots;

/// <summary>
/// A file that a restore leaves for the server, which needs it until the new cluster is bootstrapped. It
/// holds one <see cref="RecordCodec"/> record, whose payload is the founding ids as little-endian i64, the
/// predecessor first.
/// </summary>
/// <param name="Last">The last restored entry.</param>
/// <param name="Predecessor">
/// The cluster that the new one replaces; none if the new one has another name.
/// </param>
/// <param name="Earlier">
/// The clusters that have written to the target. Their servers may still be running.
/// </param>
internal sealed record RestoreNote(EntryId Last, FoundingId Predecessor, IReadOnlyList<FoundingId> Earlier)
{
    public const string Name = "restored-from";

    private const int BytesMax = 1024 * 1024;

    /// <summary>
    /// One bit for each kind of command that the restore has appended, stored as the record's kind. Servers
    /// that were restored with different choices have different entries at the same index and term, so they
    /// must not vote for each other.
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

    /// <summary>
    /// Derives the new cluster's founding id from a random id and the predecessor's, if any.
    /// </summary>
    public FoundingId FoundingFrom(FoundingId random) =>
        Predecessor == FoundingId.None ? random : Predecessor.Successor(random.Value);

    /// <summary>Writes and syncs the file. The caller must sync the directory.</summary>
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
