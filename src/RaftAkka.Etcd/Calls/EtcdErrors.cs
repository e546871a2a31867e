using Grpc.Core;
using RaftAkka.Client;
using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.Etcd.Calls;

/// <summary>etcd's codes and texts. Its clients compare whole texts, so none of them may change.</summary>
internal static class EtcdErrors
{
    public const string CompactedText = "etcdserver: mvcc: required revision has been compacted";

    public static RpcException EmptyKey => Invalid("etcdserver: key is not provided");

    public static RpcException KeyNotFound => Invalid("etcdserver: key not found");

    public static RpcException TooManyOperations => Invalid("etcdserver: too many operations in txn request");

    public static RpcException RequestTooLarge => Invalid("etcdserver: request is too large");

    public static RpcException LeaseNotFound =>
        Of(StatusCode.NotFound, "etcdserver: requested lease not found");

    public static RpcException LeaseTooLong => Of(StatusCode.OutOfRange, "etcdserver: too large lease TTL");

    public static RpcException PermissionDenied =>
        Of(StatusCode.PermissionDenied, "etcdserver: permission denied");

    public static RpcException TooManyRequests =>
        Of(StatusCode.ResourceExhausted, "etcdserver: too many requests");

    public static RpcException NoSpace =>
        Of(StatusCode.ResourceExhausted, "etcdserver: mvcc: database space exceeded");

    public static RpcException NoLeader => Of(StatusCode.Unavailable, "etcdserver: no leader");

    public static RpcException TimedOut => Of(StatusCode.Unavailable, "etcdserver: request timed out");

    public static RpcException Canceled => Of(StatusCode.Cancelled, "context canceled");

    public static RpcException Stopped => Of(StatusCode.Unavailable, "etcdserver: server stopped");

    public static RpcException Of(StatusCode code, string text) => new(new Status(code, text));

    public static RpcException Invalid(string text) => Of(StatusCode.InvalidArgument, text);

    /// <summary>The error for a failure of the store or the cluster; null for any other exception.</summary>
    public static RpcException? From(Exception failure) => failure switch
    {
        RpcException error => error,
        EtcdStoreException refused => From(refused),
        NotPermittedException denied => Of(
            StatusCode.Unavailable,
            $"raftakka: the cluster refuses the calls that this server forwards: {denied.Message} "
            + "Check that the server is a member, and that all servers run this version."),
        QueryFailedException { IsFinal: true } => Of(StatusCode.Internal, $"raftakka: {failure.Message}"),
        RaftClientException or TimeoutException or Akka.Actor.AskTimeoutException => TimedOut,
        _ => null,
    };

    private static RpcException From(EtcdStoreException refused) => refused.Error switch
    {
        EtcdError.Compacted => Of(StatusCode.OutOfRange, CompactedText),
        EtcdError.FutureRevision =>
            Of(StatusCode.OutOfRange, "etcdserver: mvcc: required revision is a future revision"),
        EtcdError.KeyNotFound => KeyNotFound,
        EtcdError.LeaseNotFound => LeaseNotFound,
        EtcdError.LeaseExists => Of(StatusCode.FailedPrecondition, "etcdserver: lease already exists"),
        EtcdError.TooManyOperations => TooManyOperations,
        EtcdError.DuplicateKey => Invalid("etcdserver: duplicate key given in txn request"),
        EtcdError.StoreFull => NoSpace,
        EtcdError.TimeToLiveOutOfLimits => LeaseTooLong,
        EtcdError.RequestTooLarge => RequestTooLarge,
        EtcdError.KeyOutsideLease => PermissionDenied,
        EtcdError.KeyTooLong => Invalid($"raftakka: {refused.Message}"),
        EtcdError.AppliedWithoutAnswer => Of(StatusCode.DataLoss, $"raftakka: {refused.Message}"),
        _ => Of(StatusCode.ResourceExhausted, $"raftakka: {refused.Message}"),
    };
}
