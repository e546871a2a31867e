using Grpc.Core;

namespace RaftAkka.Etcd.Auth;

/// <summary>etcd's errors about users. Its clients compare whole texts, so none may change.</summary>
internal static class AuthErrors
{
    public static RpcException NoUser => Invalid("user name is empty");

    public static RpcException InvalidToken => Of(StatusCode.Unauthenticated, "invalid auth token");

    public static RpcException InvalidChange => Invalid("invalid auth management");

    public static RpcException Invalid(string text) => Of(StatusCode.InvalidArgument, text);

    public static RpcException Unmet(string text) => Of(StatusCode.FailedPrecondition, text);

    public static RpcException Of(StatusCode code, string text) => new(new(code, $"etcdserver: {text}"));
}
