using System.Collections;
using System.Reflection;
using Microsoft.AspNetCore.Connections.Features;

namespace RaftAkka.Etcd.Http;

/// <summary>
/// Counts the streams that Kestrel keeps for a connection with HTTP/2. A stream outlasts its call until the
/// client has read the answer, for seconds if the request is unfinished, and then in a pool. No public
/// member tells of that, so this reads private fields of the object that asks for heartbeats.
/// </summary>
/// <param name="heartbeats">The connection's feature, which this object replaces.</param>
internal sealed class KestrelStreams(IConnectionHeartbeatFeature heartbeats) : IConnectionHeartbeatFeature
{
    // The native build keeps a field if both names are constants.
    private const string Assembly = ", Microsoft.AspNetCore.Server.Kestrel.Core";
    private const string Kestrel = "Microsoft.AspNetCore.Server.Kestrel";
    private const string Http = $"{Kestrel}.Core.Internal.HttpConnection{Assembly}";
    private const string Http2 = $"{Kestrel}.Core.Internal.Http2.Http2Connection{Assembly}";
    private const string Stream = $"{Kestrel}.Core.Internal.Http2.Http2Stream{Assembly}";
    private const string Stack = $"{Kestrel}.PooledStreamStack`1[[{Stream}]]{Assembly}";
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo? Processor = Type.GetType(Http)?.GetField("_requestProcessor", Private);
    private static readonly FieldInfo? Streams = Type.GetType(Http2)?.GetField("_streams", Private);
    private static readonly FieldInfo? Pool = Type.GetType(Http2)?.GetField("StreamPool", Private);
    private static readonly FieldInfo? PoolSize = Type.GetType(Stack)?.GetField("_size", Private);

    private object? _connection;

    /// <summary>Whether this version of Kestrel has the fields. If not, all counts are 0.</summary>
    public static bool AreKnown { get; } =
        Processor is not null && typeof(ICollection).IsAssignableFrom(Streams?.FieldType)
        && PoolSize?.FieldType == typeof(int) && Pool?.FieldType == PoolSize.DeclaringType;

    public void OnHeartbeat(Action<object> action, object state)
    {
        if (AreKnown && state.GetType() == Processor!.DeclaringType) _connection = state;
        heartbeats.OnHeartbeat(action, state);
    }

    public (int Open, int Pooled) Count()
    {
        var http2 = _connection is null ? null : Processor!.GetValue(_connection);
        if (http2 is null || http2.GetType() != Streams!.DeclaringType) return default;

        var open = (ICollection)Streams.GetValue(http2)!;
        return (open.Count, (int)PoolSize!.GetValue(Pool!.GetValue(http2))!);
    }
}
