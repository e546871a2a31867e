using Microsoft.AspNetCore.Http;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Services;

namespace RaftAkka.Etcd.Http;

/// <summary>A method of etcd's API, as gRPC or the JSON gateway serves it.</summary>
/// <param name="Route">The method.</param>
/// <param name="ServeAsync">Reads the requests of an admitted call, and writes its responses.</param>
/// <param name="Metrics">The calls of the method, over both protocols.</param>
internal sealed record BoundRoute(
    EtcdRoute Route, Func<HttpContext, EndpointCall, Task> ServeAsync, MethodMetrics Metrics);
