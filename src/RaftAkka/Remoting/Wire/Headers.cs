using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>Encodes and decodes the header of messages between servers.</summary>
internal static class Headers
{
    private const int Cluster = 1;
    private const int Group = 2;
    private const int Sender = 3;
    private const int Term = 4;
    private const int Disk = 5;
    private const int Founding = 6;
    private const int OwnKind = 7;
    private const int RecordedKind = 8;

    public static Proto.Header ToProto(MessageHeader header) => new()
    {
        Cluster = header.Cluster.Value,
        Group = header.Group.Value,
        Sender = header.Sender.Value,
        Term = header.Term.Value,
        Disk = header.Disk.Value,
        Founding = header.Founding.Value,
        OwnKind = header.Kinds.Own.Number,
        RecordedKind = header.Kinds.Recorded.Number,
    };

    public static MessageHeader FromProto(string manifest, Proto.Header? header)
    {
        header = Fields.Present(manifest, "header", header);
        return Checked(
            manifest, header.Cluster, header.Group, header.Sender, header.Term, header.Disk, header.Founding,
            Kinds(header.OwnKind, header.RecordedKind));
    }

    public static int Bytes(MessageHeader header) =>
        ProtoWriter.TextFieldBytes(header.Cluster.Value) + ProtoWriter.TextFieldBytes(header.Group.Value)
        + ProtoWriter.TextFieldBytes(header.Sender.Value) + ProtoWriter.NumberFieldBytes(header.Term.Value)
        + ProtoWriter.NumberFieldBytes(header.Disk.Value) + ProtoWriter.NumberFieldBytes(header.Founding.Value)
        + ProtoWriter.NumberFieldBytes(header.Kinds.Own.Number)
        + ProtoWriter.NumberFieldBytes(header.Kinds.Recorded.Number);

    public static void Write(ref ProtoWriter writer, MessageHeader header)
    {
        writer.TextField(Cluster, header.Cluster.Value);
        writer.TextField(Group, header.Group.Value);
        writer.TextField(Sender, header.Sender.Value);
        writer.NumberField(Term, header.Term.Value);
        writer.NumberField(Disk, header.Disk.Value);
        writer.NumberField(Founding, header.Founding.Value);
        writer.NumberField(OwnKind, header.Kinds.Own.Number);
        writer.NumberField(RecordedKind, header.Kinds.Recorded.Number);
    }

    public static MessageHeader Read(string manifest, ReadOnlyMemory<byte> bytes)
    {
        string cluster = "", group = "", sender = "";
        long term = 0, disk = 0, founding = 0;
        uint ownKind = 0, recordedKind = 0;
        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Cluster << 3 | ProtoReader.Bytes: cluster = reader.ReadName(); break;
                case Group << 3 | ProtoReader.Bytes: group = reader.ReadName(); break;
                case Sender << 3 | ProtoReader.Bytes: sender = reader.ReadName(); break;
                case Term << 3 | ProtoReader.Varint: term = (long)reader.ReadVarint(); break;
                case Disk << 3 | ProtoReader.Varint: disk = (long)reader.ReadVarint(); break;
                case Founding << 3 | ProtoReader.Varint: founding = (long)reader.ReadVarint(); break;
                case OwnKind << 3 | ProtoReader.Varint: ownKind = (uint)reader.ReadVarint(); break;
                case RecordedKind << 3 | ProtoReader.Varint: recordedKind = (uint)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        return Checked(manifest, cluster, group, sender, term, disk, founding, Kinds(ownKind, recordedKind));
    }

    private static KindReport Kinds(uint own, uint recorded) =>
        new(new StateKind(byte.CreateSaturating(own)), new StateKind(byte.CreateSaturating(recorded)));

    private static MessageHeader Checked(
        string manifest, string cluster, string group, string sender, long term, long disk, long founding,
        KindReport kinds) =>
        new(Fields.Cluster(manifest, "the cluster", cluster), Fields.Group(manifest, "the group", group),
            Fields.Server(manifest, "the sender", sender), Fields.Term(manifest, "the term", term))
        {
            Disk = Fields.Disk(manifest, disk),
            Founding = new(Fields.Number(manifest, "the founding id", founding)),
            Kinds = kinds,
        };
}
