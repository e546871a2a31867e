using Google.Protobuf;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Wire;

/// <summary>Converts the small messages from clients to servers.</summary>
internal static class ClientRequests
{
    public static IMessage ToProto(ConnectClient message) => new Proto.ConnectClient
    {
        Cluster = message.Cluster.Value, Group = message.Group.Value, Client = message.Client, Identity = message.Identity,
        IsExternal = message.IsExternal, Release = (uint)message.Release,
    };

    public static ConnectClient FromProto(string manifest, Proto.ConnectClient proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster),
        Fields.Group(manifest, "the group", proto.Group),
        Fields.Client(manifest, "the client", proto.Client))
    {
        Identity = Fields.Text(manifest, "the identity", proto.Identity),
        IsExternal = proto.IsExternal,
        Release = (ReleaseLevel)byte.CreateSaturating(proto.Release),
    };

    public static IMessage ToProto(RequestDenied message) => new Proto.RequestDenied
    {
        Batch = message.Batch,
        Reason = Fields.CutText(message.Reason),
        Causes = { message.Causes.Take(WireLimits.CausesMax).Select(cause => cause.Value) },
    };

    public static RequestDenied FromProto(string manifest, Proto.RequestDenied proto) => new(
        Fields.Number(manifest, "the batch", proto.Batch), Fields.Text(manifest, "the reason", proto.Reason))
    {
        Causes = Fields.Causes(manifest, proto.Causes),
    };

    public static IMessage ToProto(KeepAlive message) => new Proto.KeepAlive
    {
        Session = message.Session.Value,
        TokenHigh = message.Session.Token.High,
        TokenLow = message.Session.Token.Low,
    };

    public static KeepAlive FromProto(string manifest, Proto.KeepAlive proto) => new(
        Fields.Session(manifest, "the session", proto.Session, proto.TokenHigh, proto.TokenLow));

    public static IMessage ToProto(DisconnectClient message) => new Proto.DisconnectClient
    {
        Session = message.Session.Value,
        TokenHigh = message.Session.Token.High,
        TokenLow = message.Session.Token.Low,
    };

    public static DisconnectClient FromProto(string manifest, Proto.DisconnectClient proto) => new(
        Fields.Session(manifest, "the session", proto.Session, proto.TokenHigh, proto.TokenLow));

    public static IMessage ToProto(RegisterSession message) => new Proto.RegisterSession
    {
        Batch = message.Batch, TokenHigh = message.Token.High, TokenLow = message.Token.Low,
    };

    public static RegisterSession FromProto(string manifest, Proto.RegisterSession proto) => new(
        Fields.Number(manifest, "the batch", proto.Batch), new SessionToken(proto.TokenHigh, proto.TokenLow));

    public static IMessage ToProto(AskTerm message) => new Proto.AskTerm { Batch = message.Batch };

    public static AskTerm FromProto(string manifest, Proto.AskTerm proto) =>
        new(Fields.Number(manifest, "the batch", proto.Batch));

    public static IMessage ToProto(AskStatus message) => new Proto.AskStatus
    {
        Cluster = message.Cluster.Value, Group = message.Group.Value,
    };

    public static AskStatus FromProto(string manifest, Proto.AskStatus proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster), Fields.Group(manifest, "the group", proto.Group));

    public static IMessage ToProto(TakeSnapshot message) => new Proto.TakeSnapshot
    {
        Cluster = message.Cluster.Value, Group = message.Group.Value, PurgesThrough = message.PurgesThrough?.Value ?? 0,
    };

    public static TakeSnapshot FromProto(string manifest, Proto.TakeSnapshot proto) => new(
        Fields.Cluster(manifest, "the cluster", proto.Cluster), Fields.Group(manifest, "the group", proto.Group))
    {
        PurgesThrough = proto.PurgesThrough == 0 ? null : Fields.Index(manifest, "the purge", proto.PurgesThrough),
    };
}
