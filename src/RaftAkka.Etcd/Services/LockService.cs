using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;

namespace RaftAkka.Etcd.Services;

/// <summary>The service <c>v3lockpb.Lock</c>.</summary>
internal static class LockService
{
    public static async Task<LockResponse> LockAsync(
        LockRequest request, EndpointCall call, CancellationToken stop)
    {
        var (own, revision) =
            await new LockLine(request.Name, call).AcquireAsync(request.Lease, ByteString.Empty, stop);
        return own is null
            ? throw EtcdErrors.Of(StatusCode.Unknown, "mutex: session is expired")
            : new LockResponse { Header = call.Header(revision), Key = KeyResponses.Bytes(own.Key) };
    }

    public static async Task<UnlockResponse> UnlockAsync(UnlockRequest request, EndpointCall call)
    {
        var deleted = await KeyService.DeleteAsync(new DeleteRangeRequest { Key = request.Key }, call);
        return new UnlockResponse { Header = deleted.Header };
    }
}
