using RaftAkka.Client;
using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Sessions;
using static RaftAkka.Tests.Client.ClientFixture;

namespace RaftAkka.Tests.Client;

public sealed class BatchPackerTests
{
    private const int Headers = CommandBatch.HeaderBytes + (2 * CommandBatch.CommandHeaderBytes);

    private readonly ClientFixture _client = new();
    private readonly BatchPacker _packer;

    public BatchPackerTests() => _packer = new BatchPacker(_client.Parts.Calls);

    [Theory]
    [InlineData(Headers + 200, 2)]
    [InlineData(Headers + 199, 1)]
    public void A_batch_has_the_commands_that_fit_into_the_servers_limit(int batchBytesMax, int packed)
    {
        _client.Call(bytes: 100);
        _client.Call(bytes: 100);

        Assert.Equal(packed, Pack(_client.Accept(N1, batchBytesMax), _client.Parts.Calls.Commands, Session()).Calls.Count);
    }

    [Fact]
    public void A_command_above_the_limit_is_refused_and_the_next_one_is_sent()
    {
        var large = _client.Call(bytes: 1000);
        var small = _client.Call();

        var batch = Pack(_client.Accept(N1, batchBytesMax: 500), _client.Parts.Calls.Commands, Session());

        Assert.IsType<CommandNotAppliedException>(large.Outcome.Exception!.InnerException);
        Assert.Equal([small], batch.Calls);
    }

    [Fact]
    public void Large_answers_make_later_batches_of_queries_smaller()
    {
        CallQueries(10);
        var leader = _client.Accept(N1, batchBytesMax: 10_000);

        _packer.OnQueryResults(
            new BatchResults(1, [new(new SequenceNumber(1), CommandStatus.Done, new byte[4000])]));

        Assert.Equal(2, Pack(leader, _client.Parts.Calls.Queries, session: null).Calls.Count);
    }

    private static OpenSession Session() => new(new SessionId(5), span: 100);

    private OutgoingBatch Pack(Connection to, WaitingCalls waiting, OpenSession? session)
    {
        var batch = new OutgoingBatch(session);
        Assert.True(_packer.TryFill(batch, to, waiting));
        return batch;
    }

    private void CallQueries(int count)
    {
        for (; count > 0; count--) _client.Call(kind: ClientCallKind.Query);
    }
}
