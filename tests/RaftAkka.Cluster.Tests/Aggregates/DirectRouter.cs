using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Tests.Aggregates;

/// <summary>Hands each attempt to a test's own network, which has no homes and no stand-ins.</summary>
internal sealed class DirectRouter(Action<AggregateRequest> send) : ICallRouter
{
    public void Send(OpenCall call) => send(call.Request);
}
