using System.Text;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <content>
/// Answers queries from the current state. A query that throws has changed nothing, so only this query fails:
/// the others in its batch are answered, and the server continues.
/// </content>
internal sealed partial class MachineHost
{
    // After this many bytes or queries, other messages and actors run first, because a page of a list takes
    // milliseconds.
    private const int AnsweredBytesMax = 1024 * 1024;
    private const int AnsweredQueriesMax = 4096;

    // A poll may read thousands of changes before it waits, so it counts as this many queries.
    private const int QueriesPerPoll = 64;

    private readonly AnswerQuota _answers = new(AnswerQuota.DefaultBytesMax);
    private readonly Queue<(AnswerQueries Queries, IActorRef Server)> _delayedQueries = new();

    private void OnAnswerQueries(AnswerQueries queries, IActorRef server)
    {
        if (_isSuspended)
        {
            server.Tell(new ClientsNotServed([], queries.Reads));
            return;
        }

        Invariant.Holds(queries.At <= _applied, "a read is answered after all entries that it must reflect are applied");
        if (_answers.IsExhausted(_self))
        {
            _delayedQueries.Enqueue((queries, server));
            return;
        }

        var (bytes, count) = (0L, 0);
        for (var i = 0; i < queries.Reads.Count; i++)
        {
            var read = queries.Reads[i];
            if (read.Polls is null)
            {
                var results = Query(Decode(read), out var size);
                (bytes, count) = (bytes + size, count + results.Length);
                read.From.Tell(new QueriesAnswered(read.Batch, results, size, _answers), _self);
                queries.Quota.Return(read.Payload.Length);
            }
            else
            {
                bytes += OnPoll(read, server);
                count += QueriesPerPoll;
            }

            if (i + 1 == queries.Reads.Count || (bytes < AnsweredBytesMax && count < AnsweredQueriesMax)) continue;

            // The remaining answers may reflect a later state, which linearizable reads allow.
            _self.Tell(queries with { Reads = [.. queries.Reads.Skip(i + 1)] }, server);
            return;
        }
    }

    private void OnAnswersSent()
    {
        for (var left = _delayedQueries.Count; left > 0; left--)
        {
            var (queries, server) = _delayedQueries.Dequeue();
            Self.Tell(queries, server);
        }

        AskWokenPolls();
    }

    // Stops when the results no longer fit into one answer, but returns at least one; the client repeats the
    // other queries. Without this limit, a batch of short queries for large values would cost many times what
    // the client receives.
    private CommandResult[] Query(CommandBatch batch, out int bytes)
    {
        var commands = batch.Commands;
        var results = new CommandResult[commands.Count];
        bytes = 0;
        for (var i = 0; i < results.Length; i++)
        {
            var result = Query(commands[i]);
            if (i > 0 && bytes + result.Result.Length > AnswerQuota.SharedMessageBytesMax) return results[..i];

            results[i] = result;
            bytes += result.Result.Length;
        }

        return results;
    }

    // An OutOfMemoryException is handled like any other: the client gets an error, and the failed allocation
    // is free again. If the server stopped instead, the client would stop the next server with the same
    // query.
    private CommandResult Query(in Command query)
    {
        try
        {
            return Result(query.Sequence, _machine.Query(query.Body));
        }
        catch (Exception e)
        {
            return Failed(query.Sequence, e);
        }
    }

    private static CommandResult Result(SequenceNumber query, ReadOnlyMemory<byte> answer) =>
        answer.Length <= IStateMachine.ResultBytesMax
            ? new CommandResult(query, CommandStatus.Done, answer)
            : new CommandResult(query, CommandStatus.ResultTooLarge, default);

    private CommandResult Failed(SequenceNumber query, Exception e)
    {
        var why = UserFailure.Describe(e);
        _failedQueries.Warn(
            LogId.QueryFailed, e, "raft {0}: a query failed in the state machine: {1}. The client gets this error; the "
            + "server continues.",
            _snapshots.Server, why);
        return new CommandResult(query, CommandStatus.QueryFailed, Encoding.UTF8.GetBytes(why));
    }

    private static CommandBatch Decode(QueuedRead read) =>
        CommandBatch.TryDecode(read.Payload, out var batch)
            ? batch
            : throw new InvariantBrokenException(
                $"read {read.Batch} is not a batch of queries, although every session checks this");
}
