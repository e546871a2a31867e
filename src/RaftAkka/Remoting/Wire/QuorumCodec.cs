using System.Runtime.CompilerServices;
using Google.Protobuf;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Wire;

/// <summary>
/// Encodes and decodes the quorum in a leader's answer. All answers repeat it until the leader or the members
/// change, so both directions are cached. Thread-safe.
/// </summary>
internal static class QuorumCodec
{
    private const string Manifest = Manifests.BatchResults;
    private const int Leader = 1;
    private const int Term = 2;
    private const int Voters = 3;
    private const int Outgoing = 4;
    private const int Server = 1;
    private const int Disk = 2;

    private static readonly ConditionalWeakTable<ReadQuorum, byte[]> Encoded = [];

    // A fixed number of slots, so that untrusted bytes cannot make the cache grow.
    private static readonly Slot?[] Decoded = new Slot?[16];

    /// <summary>The bytes of a quorum; empty for none. The caller must not change them.</summary>
    public static byte[] Encode(ReadQuorum? quorum) =>
        quorum is null ? [] : Encoded.GetValue(quorum, static one => ToProto(one).ToByteArray());

    public static ReadQuorum Decode(ReadOnlyMemory<byte> bytes)
    {
        ref var slot = ref Decoded[Crc32C.Compute(bytes.Span) % (uint)Decoded.Length];
        if (Volatile.Read(ref slot) is { } known && bytes.Span.SequenceEqual(known.Bytes))
            return known.Quorum;

        var quorum = Read(bytes);
        if (bytes.Length <= WireLimits.ControlBytesMax)
            Volatile.Write(ref slot, new Slot(bytes.ToArray(), quorum));
        return quorum;
    }

    private static Proto.ReadQuorum ToProto(ReadQuorum quorum) => new()
    {
        Leader = quorum.Leader.Value,
        Term = quorum.Term.Value,
        Voters = { quorum.Voters.Select(ToProto) },
        Outgoing = { quorum.Outgoing.Select(ToProto) },
    };

    private static Proto.VoterDisk ToProto(VoterDisk voter) =>
        new() { Server = voter.Server.Value, Disk = voter.Disk.Value };

    // Parsed by hand, because the generated parser would allocate any number of voters before the limit could
    // be checked.
    private static ReadQuorum Read(ReadOnlyMemory<byte> bytes)
    {
        var (leader, term) = ("", 0L);
        List<VoterDisk> voters = [], outgoing = [];
        var reader = new ProtoReader(Manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Leader << 3 | ProtoReader.Bytes: leader = reader.ReadName(); break;
                case Term << 3 | ProtoReader.Varint: term = reader.ReadNumber("the term"); break;
                case Voters << 3 | ProtoReader.Bytes: Add(voters, ReadVoter(reader.ReadBytes())); break;
                case Outgoing << 3 | ProtoReader.Bytes: Add(outgoing, ReadVoter(reader.ReadBytes())); break;
                default: reader.Skip(tag); break;
            }
        }

        if (voters.Count == 0) throw new WireFormatException(Manifest, "its quorum has no voters");
        var id = Fields.Server(Manifest, "the leader", leader);
        return new ReadQuorum(id, new Term(term), voters, outgoing);
    }

    private static VoterDisk ReadVoter(ReadOnlyMemory<byte> bytes)
    {
        var (server, disk) = ("", 0L);
        var reader = new ProtoReader(Manifest, bytes);
        while (reader.Next(out var tag))
        {
            switch (tag)
            {
                case Server << 3 | ProtoReader.Bytes: server = reader.ReadName(); break;
                case Disk << 3 | ProtoReader.Varint: disk = (long)reader.ReadVarint(); break;
                default: reader.Skip(tag); break;
            }
        }

        return new VoterDisk(Fields.Server(Manifest, "a voter", server), Fields.Disk(Manifest, disk));
    }

    private static void Add(List<VoterDisk> voters, VoterDisk voter)
    {
        if (voters.Count == Configuration.MembersMax)
            throw new WireFormatException(Manifest, $"its quorum has more than {voters.Count} voters");
        if (voters.Exists(other => other.Server == voter.Server))
            throw new WireFormatException(Manifest, "its quorum has a voter twice");
        voters.Add(voter);
    }

    private sealed record Slot(byte[] Bytes, ReadQuorum Quorum);
}
