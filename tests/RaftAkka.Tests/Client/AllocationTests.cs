using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Wire;
using static RaftAkka.Tests.Client.ClientFixture;

namespace RaftAkka.Tests.Client;

/// <summary>
/// What the client allocates from a call to its message's bytes, and from the answer's bytes to the result.
/// All of it runs on the test's thread and is counted there, so other tests and the clock have no influence.
/// </summary>
[Needs(Need.Machine)]
public sealed class AllocationTests
{
    private const int Calls = 200;

    private readonly ClientFixture _client = new();

    // A command takes 619 bytes and a query 379. The margin is smaller than another task for each call.
    [Theory]
    [InlineData(ClientCallKind.Command, 256, 26, 680)]
    [InlineData(ClientCallKind.Query, 16, 256, 440)]
    public void A_call_stays_within_its_budget(
        ClientCallKind kind, int bodyBytes, int resultBytes, int bytesMax)
    {
        var session = kind == ClientCallKind.Command
            ? new OpenSession(new SessionId(5, new SessionToken(1, 2)), span: Calls)
            : null;
        var (leader, body, result) = (_client.Accept(N1), new byte[bodyBytes], new byte[resultBytes]);
        RunBatch(leader, session, body, result);   // Grows the queues that later batches reuse.

        Assert.InRange(RunBatch(leader, session, body, result) / Calls, bodyBytes, bytesMax);
    }

    /// <returns>The bytes that the client has allocated.</returns>
    private long RunBatch(Connection leader, OpenSession? session, byte[] body, byte[] result)
    {
        var (parts, calls) = (_client.Parts, new ClientCall[Calls]);
        var kind = session is null ? ClientCallKind.Query : ClientCallKind.Command;
        var serializer = new RaftSerializer(null!);

        var sending = Allocated(() =>
        {
            for (var i = 0; i < Calls; i++)
                parts.Calls.TryAdd(calls[i] = new ClientCall(kind, body, TimeSpan.FromSeconds(10)), default);
            parts.Batches.SendWaiting(leader, parts.Calls.WaitingFor(calls[0]), session);
            serializer.ToBinary(_client.Session.Hears<IClientRequest>());
        });
        var answer = serializer.ToBinary(new BatchResults(
            _client.Context.LastRequest,
            [.. calls.Select(call => new CommandResult(new(call.Sequence), CommandStatus.Done, result))]));
        var receiving = Allocated(() =>
        {
            var results = (BatchResults)serializer.FromBinary(answer, Manifests.BatchResults);
            if (parts.Batches.TryTake(results, out var batch))
                parts.Results.Take(batch, results, _client.Session);
        });

        Assert.All(calls, call => Assert.True(call.Outcome.IsCompletedSuccessfully));
        return sending + receiving;
    }

    private static long Allocated(Action work)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }
}
