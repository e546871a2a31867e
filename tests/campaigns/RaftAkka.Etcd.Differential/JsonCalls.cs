using System.Net;
using System.Text.Json.Nodes;
using Grpc.Core;

namespace RaftAkka.Etcd.Differential;

/// <summary>Sends the random requests through the JSON gateways.</summary>
internal static class JsonCalls
{
    private static readonly JsonParser Parser = new(JsonParser.Settings.Default);

    /// <summary>The gateway's path for a request; null for one that only goes over gRPC here.</summary>
    public static string? PathOf(IMessage request) => request switch
    {
        _ when request.CalculateSize() > 1_500_000 => null,
        RangeRequest => "/v3/kv/range",
        PutRequest => "/v3/kv/put",
        DeleteRangeRequest => "/v3/kv/deleterange",
        TxnRequest => "/v3/kv/txn",
        CompactionRequest => "/v3/kv/compaction",
        LeaseGrantRequest => "/v3/lease/grant",
        LeaseRevokeRequest => "/v3/lease/revoke",
        LeaseTimeToLiveRequest => "/v3/lease/timetolive",
        _ => null,
    };

    /// <summary>Returns the answer, or throws its error.</summary>
    public static async Task<TAnswer> SendAsync<TAnswer>(ComparedServer server, string path, string json)
        where TAnswer : IMessage, new()
    {
        using var content = new StringContent(json);
        using var response = await server.Http.PostAsync(path, content);
        var text = await response.Content.ReadAsStringAsync();
        if (response.StatusCode == HttpStatusCode.OK) return Parser.Parse<TAnswer>(text);

        var error = JsonNode.Parse(text)!;
        throw new RpcException(new Status((StatusCode)(int)error["code"]!, (string)error["message"]!));
    }

    /// <summary>Whether the gateway could not read the request, so that it had no effect.</summary>
    public static bool IsUnreadable(RpcException error) =>
        error.StatusCode == StatusCode.InvalidArgument
        && !error.Status.Detail.StartsWith("etcdserver:", StringComparison.Ordinal);
}
