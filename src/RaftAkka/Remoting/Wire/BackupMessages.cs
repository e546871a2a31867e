using Google.Protobuf;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Wire;

/// <summary>Converts the backup messages.</summary>
internal static class BackupMessages
{
    public static IMessage ToProto(OpenBackup message) => new Proto.OpenBackup
    {
        Cluster = message.Cluster.Value, Group = message.Group.Value, Identity = message.Identity,
    };

    public static OpenBackup FromProto(string manifest, Proto.OpenBackup proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster), Fields.Group(manifest, "the group", proto.Group))
    {
        Identity = Fields.Text(manifest, "the identity", proto.Identity),
    };

    public static IMessage ToProto(BackupOpened message) => new Proto.BackupOpened
    {
        Server = message.Server.Value,
        LastTerm = message.Last.Term.Value,
        LastIndex = message.Last.Index.Value,
        Bytes = message.Bytes,
        Checksum = message.Checksum,
    };

    public static BackupOpened FromProto(string manifest, Proto.BackupOpened proto)
    {
        if (proto.LastTerm == 0 || proto.LastIndex == 0)
            throw new WireFormatException(manifest, "its backup contains no entry");
        if (proto.Bytes == 0) throw new WireFormatException(manifest, "its backup has no bytes");
        return new BackupOpened(
            Fields.Server(manifest, "the server", proto.Server),
            new EntryId(
                Fields.Term(manifest, "the last term", proto.LastTerm),
                Fields.Index(manifest, "the last index", proto.LastIndex)),
            Fields.Number(manifest, "the length", proto.Bytes),
            proto.Checksum);
    }

    public static IMessage ToProto(ContinueBackup message) => new Proto.ContinueBackup { Offset = message.Offset };

    public static ContinueBackup FromProto(string manifest, Proto.ContinueBackup proto) => new(
        Fields.Number(manifest, "the offset", proto.Offset));

    public static IMessage ToProto(OrderFullBackup message) => new Proto.OrderFullBackup
    {
        Cluster = message.Cluster.Value,
        Group = message.Group.Value,
        Id = message.Id,
    };

    public static OrderFullBackup FromProto(string manifest, Proto.OrderFullBackup proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster),
        Fields.Group(manifest, "the group", proto.Group),
        Fields.Number(manifest, "the id", proto.Id));

    public static IMessage ToProto(FullBackupProgress message) => new Proto.FullBackupProgress
    {
        Server = message.Server.Value,
        Stage = (int)message.Stage,
        Facts = Fields.CutText(message.Facts),
    };

    // A stage of a later release is not the end.
    public static FullBackupProgress FromProto(string manifest, Proto.FullBackupProgress proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        proto.Stage is >= 0 and <= (int)FullBackupStage.Verified
            ? (FullBackupStage)proto.Stage
            : FullBackupStage.Running,
        Fields.Text(manifest, "the facts", proto.Facts));

    // The bytes need no copy, because the sender created them for this message.
    public static IMessage ToProto(BackupChunk message) => new Proto.BackupChunk
    {
        Offset = message.Offset, Chunk = UnsafeByteOperations.UnsafeWrap(message.Chunk),
    };

    public static BackupChunk FromProto(string manifest, Proto.BackupChunk proto)
    {
        if (proto.Chunk.Length is 0 or > BackupChunk.ChunkBytesMax)
            throw new WireFormatException(
                manifest, $"its chunk has {proto.Chunk.Length} bytes; expected 1 to {BackupChunk.ChunkBytesMax}");
        return new BackupChunk(Fields.Number(manifest, "the offset", proto.Offset), proto.Chunk.Memory);
    }
}
