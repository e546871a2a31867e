using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using static RaftAkka.Wire.ProtoWriter;

namespace RaftAkka.Wire;

/// <summary>
/// A hand-written codec for the replication messages, which are most of the traffic. When sending, entries
/// are copied once, from their records into the message. When receiving, they refer to the message's bytes
/// without a copy.
/// </summary>
internal static class AppendCodec
{
    private const int Header = 1;
    private const int PreviousTerm = 2;
    private const int PreviousIndex = 3;
    private const int LeaderCommit = 4;
    private const int Round = 5;
    private const int IsAnnouncement = 6;
    private const int Outline = 7;
    private const int Need = 10;
    private const int IsSpare = 11;
    private const int Release = 12;
    private const int Level = 13;
    private const int Capacity = 14;
    private const int Entries = 15;
    private const int Matched = 2;
    private const int AcceptedRound = 3;
    private const int Lease = 4;
    private const int Applied = 5;
    private const int Replica = 6;
    private const int OwnFitness = 7;
    private const int Room = 8;
    private const int RoomWithSpare = 9;
    private const int WantsCommits = 15;
    private const int Backlog = 16;
    private const int Clock = 20;

    public static byte[] Encode(AppendEntries message)
    {
        var bytes = Allocate(Manifests.AppendEntries, SizeOf(message));
        var writer = new ProtoWriter(bytes);
        Write(ref writer, message);
        writer.Finish();
        return bytes;
    }

    public static long SizeOf(AppendEntries message) =>
        NestedFieldBytes(Headers.Bytes(message.Header))
        + NumberFieldBytes(message.Previous.Term.Value) + NumberFieldBytes(message.Previous.Index.Value)
        + NumberFieldBytes(message.LeaderCommit.Value) + NumberFieldBytes(message.Round.Value)
        + NumberFieldBytes(message.MemoryLimit) + NumberFieldBytes(message.SharedLevel)
        + NumberFieldBytes((long)message.SharedRelease) + OutlineCodec.Bytes(message.Outline)
        + NumberFieldBytes(message.IsAnnouncement ? 1 : 0) + BytesFieldBytes(message.Entries.RecordBytes);

    public static void Write(ref ProtoWriter writer, AppendEntries message)
    {
        writer.StartBytes(Header, Headers.Bytes(message.Header));
        Headers.Write(ref writer, message.Header);
        writer.NumberField(PreviousTerm, message.Previous.Term.Value);
        writer.NumberField(PreviousIndex, message.Previous.Index.Value);
        writer.NumberField(LeaderCommit, message.LeaderCommit.Value);
        writer.NumberField(Round, message.Round.Value);
        writer.NumberField(IsAnnouncement, message.IsAnnouncement ? 1 : 0);
        OutlineCodec.Write(ref writer, Outline, message.Outline);
        writer.NumberField(Release, (long)message.SharedRelease);
        writer.NumberField(Level, message.SharedLevel);
        writer.NumberField(Capacity, message.MemoryLimit);
        if (message.Entries.IsEmpty) return;

        writer.StartBytes(Entries, message.Entries.RecordBytes);
        for (var i = 0; i < message.Entries.Count; i++) writer.Raw(message.Entries[i].Record.Span);
    }

    public static AppendEntries DecodeEntries(ReadOnlyMemory<byte> bytes, HeaderCache headers)
    {
        const string manifest = Manifests.AppendEntries;
        MessageHeader? header = null;
        long previousTerm = 0, previousIndex = 0, leaderCommit = 0, round = 0, capacity = 0;
        var isAnnouncement = false;
        var records = ReadOnlyMemory<byte>.Empty;
        ulong level = 0, release = 0;
        EntryId[] outline = [];

        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Header << 3 | ProtoReader.Bytes: header = headers.Read(manifest, reader.ReadBytes()); break;
                case PreviousTerm << 3 | ProtoReader.Varint: previousTerm = (long)reader.ReadVarint(); break;
                case PreviousIndex << 3 | ProtoReader.Varint: previousIndex = (long)reader.ReadVarint(); break;
                case LeaderCommit << 3 | ProtoReader.Varint: leaderCommit = (long)reader.ReadVarint(); break;
                case Round << 3 | ProtoReader.Varint: round = (long)reader.ReadVarint(); break;
                case IsAnnouncement << 3 | ProtoReader.Varint: isAnnouncement = reader.ReadVarint() != 0; break;
                case Outline << 3 | ProtoReader.Bytes:
                    outline = OutlineCodec.Extend(outline, reader.ReadBytes());
                    break;
                case Entries << 3 | ProtoReader.Bytes: records = reader.ReadBytes(); break;
                case Release << 3 | ProtoReader.Varint: release = reader.ReadVarint(); break;
                case Level << 3 | ProtoReader.Varint: level = reader.ReadVarint(); break;
                case Capacity << 3 | ProtoReader.Varint: capacity = (long)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        header = Fields.Present(manifest, "the header", header);
        var previous = new EntryId(
            Fields.Term(manifest, "the previous term", previousTerm),
            Fields.Index(manifest, "the previous index", previousIndex));
        return new AppendEntries(
            header, previous, Slice(header, previous, records),
            Fields.Index(manifest, "the commit index", leaderCommit), Fields.Round(manifest, round))
        {
            IsAnnouncement = isAnnouncement,
            Outline = outline,
            SharedLevel = byte.CreateSaturating(level),
            SharedRelease = (ReleaseLevel)byte.CreateSaturating(release),
            MemoryLimit = Fields.Number(manifest, "the memory limit", capacity),
        };
    }

    public static byte[] Encode(AppendAccepted message)
    {
        var headerBytes = Headers.Bytes(message.Header);
        var clock = Math.Max(0, message.Clock?.ToUnixTimeMilliseconds() ?? 0);
        var bytes = Allocate(Manifests.AppendAccepted,
            NestedFieldBytes(headerBytes) + NumberFieldBytes(message.Matched.Value)
            + NumberFieldBytes(message.Round.Value) + NumberFieldBytes(message.LeaseMilliseconds)
            + NumberFieldBytes(message.Applied.Value) + NumberFieldBytes(message.FeatureLevel)
            + NumberFieldBytes((long)message.Release) + NumberFieldBytes(message.IsSpare ? 1 : 0)
            + NumberFieldBytes(message.Room.Bytes) + NumberFieldBytes(message.Room.WithSpare)
            + NumberFieldBytes((long)message.Need) + NumberFieldBytes(message.WantsCommits ? 1 : 0)
            + NumberFieldBytes(message.Capacity) + NumberFieldBytes((long)message.Replica)
            + NumberFieldBytes((long)message.Fitness) + NumberFieldBytes(Backlog, message.Backlog)
            + NumberFieldBytes(Clock, clock));

        var writer = new ProtoWriter(bytes);
        writer.StartBytes(Header, headerBytes);
        Headers.Write(ref writer, message.Header);
        writer.NumberField(Matched, message.Matched.Value);
        writer.NumberField(AcceptedRound, message.Round.Value);
        writer.NumberField(Lease, message.LeaseMilliseconds);
        writer.NumberField(Applied, message.Applied.Value);
        writer.NumberField(Replica, (long)message.Replica);
        writer.NumberField(OwnFitness, (long)message.Fitness);
        writer.NumberField(Room, message.Room.Bytes);
        writer.NumberField(RoomWithSpare, message.Room.WithSpare);
        writer.NumberField(Need, (long)message.Need);
        writer.NumberField(IsSpare, message.IsSpare ? 1 : 0);
        writer.NumberField(Release, (long)message.Release);
        writer.NumberField(Level, message.FeatureLevel);
        writer.NumberField(Capacity, message.Capacity);
        writer.NumberField(WantsCommits, message.WantsCommits ? 1 : 0);
        writer.NumberField(Backlog, message.Backlog);
        writer.NumberField(Clock, clock);
        writer.Finish();
        return bytes;
    }

    public static AppendAccepted DecodeAccepted(ReadOnlyMemory<byte> bytes, HeaderCache headers)
    {
        const string manifest = Manifests.AppendAccepted;
        MessageHeader? header = null;
        long matched = 0, round = 0, capacity = 0, lease = 0, applied = 0, replica = 0, room = 0, spare = 0;
        ulong level = 0, release = 0, isSpare = 0, need = 0, wantsCommits = 0;

        ulong fitness = 0, backlog = 0, clock = 0;
        var reader = new ProtoReader(manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Header << 3 | ProtoReader.Bytes: header = headers.Read(manifest, reader.ReadBytes()); break;
                case Matched << 3 | ProtoReader.Varint: matched = (long)reader.ReadVarint(); break;
                case AcceptedRound << 3 | ProtoReader.Varint: round = (long)reader.ReadVarint(); break;
                case Lease << 3 | ProtoReader.Varint: lease = (long)reader.ReadVarint(); break;
                case Applied << 3 | ProtoReader.Varint: applied = (long)reader.ReadVarint(); break;
                case Replica << 3 | ProtoReader.Varint: replica = (long)reader.ReadVarint(); break;
                case OwnFitness << 3 | ProtoReader.Varint: fitness = reader.ReadVarint(); break;
                case Room << 3 | ProtoReader.Varint: room = (long)reader.ReadVarint(); break;
                case RoomWithSpare << 3 | ProtoReader.Varint: spare = (long)reader.ReadVarint(); break;
                case Need << 3 | ProtoReader.Varint: need = reader.ReadVarint(); break;
                case WantsCommits << 3 | ProtoReader.Varint: wantsCommits = reader.ReadVarint(); break;
                case Backlog << 3 | ProtoReader.Varint: backlog = reader.ReadVarint(); break;
                case Clock << 3 | ProtoReader.Varint: clock = reader.ReadVarint(); break;
                case IsSpare << 3 | ProtoReader.Varint: isSpare = reader.ReadVarint(); break;
                case Release << 3 | ProtoReader.Varint: release = reader.ReadVarint(); break;
                case Level << 3 | ProtoReader.Varint: level = reader.ReadVarint(); break;
                case Capacity << 3 | ProtoReader.Varint: capacity = (long)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        return new AppendAccepted(
            Fields.Present(manifest, "the header", header), Fields.Index(manifest, "the matched index", matched),
            Fields.Round(manifest, round), Fields.Number(manifest, "the lease", lease))
        {
            Applied = Fields.Index(manifest, "the applied index", applied),
            Release = (ReleaseLevel)byte.CreateSaturating(release),
            FeatureLevel = byte.CreateSaturating(level),
            Capacity = Fields.Number(manifest, "the capacity", capacity),
            Replica = ReplicaMessages.State(replica),
            Need = Fields.Known((RepairNeed)byte.CreateSaturating(need), RepairNeed.None),
            IsSpare = isSpare != 0,
            Fitness = Fields.Known((Fitness)byte.CreateSaturating(fitness), Fitness.StoresNothing),
            Backlog = int.CreateSaturating(backlog),
            Clock = Fields.Time(manifest, "the clock", (long)clock),
            WantsCommits = wantsCommits != 0,
            Room = new(Fields.Number(manifest, "the room", room), Fields.Number(manifest, "the room", spare)),
        };
    }

    // Checks what the follower relies on, because the bytes are untrusted.
    private static LogSlice Slice(MessageHeader header, EntryId previous, ReadOnlyMemory<byte> records)
    {
        const string manifest = Manifests.AppendEntries;
        if (!LogSlice.TryDecode(records, out var slice))
            throw new WireFormatException(manifest, "its entries are damaged, have an unknown kind, or have a gap");
        if (slice.IsEmpty) return slice;
        if (slice.First.Index != previous.Index.Next || slice.First.Term < previous.Term)
            throw new WireFormatException(manifest, "its entries do not follow the previous one");
        if (slice.Last.Term > header.Term)
            throw new WireFormatException(manifest, "its entries have a later term than its leader");
        return slice;
    }
}
