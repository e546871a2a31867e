using Google.Protobuf;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>Converts the messages that compare the states of servers.</summary>
internal static class ReplicaMessages
{
    // The remarks on all members must fit into one small message.
    private const int RemarkLengthMax = 250;

    /// <summary>A state from the wire; one of a later release is unknown.</summary>
    public static ReplicaState State(long value) =>
        Fields.Known((ReplicaState)byte.CreateSaturating(value), ReplicaState.Unknown);

    public static IMessage ToProto(AskDigest message) => new Proto.AskDigest
    {
        Header = Headers.ToProto(message.Header),
        Round = message.Round,
        Index = message.Index.Value,
    };

    public static AskDigest FromProto(string manifest, Proto.AskDigest proto) => new(
        Headers.FromProto(manifest, proto.Header), Fields.Number(manifest, "the round", proto.Round),
        Fields.Index(manifest, "the index", proto.Index));

    public static IMessage ToProto(DigestReply message) => new Proto.DigestReply
    {
        Header = Headers.ToProto(message.Header),
        Round = message.Round,
        Format = message.Digest.Format,
        Hash = message.Digest.Hash,
        UnorderedHash = message.Digest.UnorderedHash,
        IsCopy = message.Digest.IsCopy,
        Problem = Fields.CutText(message.Digest.Problem),
        IsTemporary = message.Digest.IsTemporary,
    };

    public static DigestReply FromProto(string manifest, Proto.DigestReply proto) => new(
        Headers.FromProto(manifest, proto.Header), Fields.Number(manifest, "the round", proto.Round),
        new Digest
        {
            Format = Fields.Text(manifest, "the format", proto.Format),
            Hash = Fields.Text(manifest, "the hash", proto.Hash),
            UnorderedHash = Fields.Text(manifest, "the unordered hash", proto.UnorderedHash),
            IsCopy = proto.IsCopy,
            Problem = Fields.Text(manifest, "the problem", proto.Problem),
            IsTemporary = proto.IsTemporary,
        });

    public static IMessage ToProto(DigestVerdict message) => new Proto.DigestVerdict
    {
        Header = Headers.ToProto(message.Header),
        Round = message.Round,
        State = (int)message.State,
        Remark = Fields.CutText(message.Remark),
        IsConfirmed = message.IsConfirmed,
    };

    public static DigestVerdict FromProto(string manifest, Proto.DigestVerdict proto) => new(
        Headers.FromProto(manifest, proto.Header), Fields.Number(manifest, "the round", proto.Round),
        State(proto.State), Fields.Text(manifest, "the remark", proto.Remark), proto.IsConfirmed);

    public static IMessage ToProto(VerifyReplicas message) => new Proto.VerifyReplicas
    {
        Cluster = message.Cluster.Value,
        Group = message.Group.Value,
        Repair = message.Repair?.Value ?? "",
        Force = message.Force,
    };

    public static VerifyReplicas FromProto(string manifest, Proto.VerifyReplicas proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster),
        Fields.Group(manifest, "the group", proto.Group),
        proto.Repair.Length == 0 ? null : Fields.Server(manifest, "the server", proto.Repair), proto.Force);

    public static IMessage ToProto(ReplicasVerified message) => new Proto.ReplicasVerified
    {
        Index = message.Comparison.Index.Value,
        Servers = { message.Comparison.Servers.Select(ToProto) },
        Problem = Fields.CutText(message.Problem),
    };

    public static ReplicasVerified FromProto(string manifest, Proto.ReplicasVerified proto) => new(
        new ReplicaComparison(
            Fields.Index(manifest, "the index", proto.Index),
            [.. proto.Servers.Select(server => FromProto(manifest, server))]),
        Fields.Text(manifest, "the problem", proto.Problem));

    private static Proto.ComparedReplica ToProto(ComparedReplica replica) => new()
    {
        Server = replica.Server.Value,
        State = (int)replica.State,
        Digest = replica.Digest,
        Remark = replica.Remark[..Math.Min(replica.Remark.Length, RemarkLengthMax)],
    };

    private static ComparedReplica FromProto(string manifest, Proto.ComparedReplica proto) => new(
        Fields.Server(manifest, "a server", proto.Server), State(proto.State),
        Fields.Text(manifest, "a digest", proto.Digest), Fields.Text(manifest, "a remark", proto.Remark));
}
