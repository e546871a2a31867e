using Google.Protobuf;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>Converts the messages with which a cluster is founded and joined.</summary>
internal static class JoinMessages
{
    public static IMessage ToProto(AskToJoin message) => new Proto.AskToJoin
    {
        Header = Headers.ToProto(message.Header),
        Address = message.Address,
        IsPrompted = message.IsPrompted,
        Request = message.Request is not { } request ? null : new Proto.JoinRequest
        {
            MembersIndex = request.MembersIndex.Value,
            Disk = request.Disk.Value,
            IsSpare = request.IsSpare,
            HasDerivedId = request.HasDerivedId,
        },
    };

    public static AskToJoin FromProto(string manifest, Proto.AskToJoin proto) => new(
        Headers.FromProto(manifest, proto.Header), Fields.Address(manifest, "the address", proto.Address),
        proto.Request is not { } request ? null : new JoinRequest(
            Fields.Index(manifest, "the members' index", request.MembersIndex),
            Fields.Disk(manifest, request.Disk), request.IsSpare, request.HasDerivedId))
    {
        IsPrompted = proto.IsPrompted,
    };

    public static IMessage ToProto(JoinAnswer message) => new Proto.JoinAnswer
    {
        Header = Headers.ToProto(message.Header),
        Standing = (int)message.Standing,
        MembersIndex = message.MembersIndex.Value,
        Members = UnsafeByteOperations.UnsafeWrap(ConfigurationCodec.Encode(message.Members)),
        Seat = message.Seat?.Value ?? "",
        WasRemoved = message.WasRemoved,
        IsSpare = message.IsSpare,
        IsRestored = message.IsRestored,
        Obstacle = Fields.CutText(message.Obstacle),
    };

    public static JoinAnswer FromProto(string manifest, Proto.JoinAnswer proto) => new(
        Headers.FromProto(manifest, proto.Header),
        Fields.Known((Standing)proto.Standing, Standing.KnowsCluster),
        Fields.Index(manifest, "the members' index", proto.MembersIndex),
        MemberMessages.Members(manifest, proto.Members))
    {
        Seat = proto.Seat.Length == 0 ? null : Fields.Server(manifest, "the seat", proto.Seat),
        WasRemoved = proto.WasRemoved,
        IsSpare = proto.IsSpare,
        IsRestored = proto.IsRestored,
        Obstacle = Fields.Text(manifest, "the obstacle", proto.Obstacle),
    };

    public static IMessage ToProto(InitCluster message) =>
        new Proto.InitCluster { Cluster = message.Cluster.Value, Group = message.Group.Value };

    public static InitCluster FromProto(string manifest, Proto.InitCluster proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster),
        Fields.Group(manifest, "the group", proto.Group));

    public static IMessage ToProto(InitAnswer message) => new Proto.InitAnswer
    {
        Server = message.Server.Value,
        Outcome = (int)message.Outcome,
        Facts = Fields.CutText(message.Facts),
    };

    public static InitAnswer FromProto(string manifest, Proto.InitAnswer proto) => new(
        Fields.Server(manifest, "the server", proto.Server),
        Fields.Known((InitOutcome)proto.Outcome, InitOutcome.Refused),
        Fields.Text(manifest, "the facts", proto.Facts));
}
