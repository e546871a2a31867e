using System.Text;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>An accepted batch of queries.</summary>
/// <param name="Read">The request.</param>
/// <param name="Quota">The quota charged for the request until it is answered, unless it is a poll.</param>
internal readonly record struct OpenRead(QueuedRead Read, ReadQuota Quota)
{
    public IReadOnlyList<Command> Decode() =>
        CommandBatch.TryDecode(Read.Payload, out var batch)
            ? batch.Commands
            : throw new InvariantBrokenException(
                $"read {Read.Batch} is not a batch of queries, although every session checks this");

    public void ReturnQuota()
    {
        if (Read.Polls is { } polls) polls.Return(QueuedRead.BytesOfPoll(Read.Payload.Length));
        else Quota.Return(Read.Payload.Length);
    }
}

/// <summary>
/// Turns the machine's answers and exceptions into results, and sends them. A query that throws has changed
/// nothing, so only this query fails. Thread-safe.
/// </summary>
internal sealed class QueryAnswers(
    IActorRef host, ServerId server, MachineFailureLog failures, StateOnDisk? disk = null)
{
    /// <summary>
    /// After sending this many bytes of answers, the actor lets its other messages run first.
    /// </summary>
    public const int BytesPerTurnMax = 1024 * 1024;

    private readonly AnswerQuota _unsent = new(AnswerQuota.DefaultBytesMax);
    private readonly Lock _logging = new();

    /// <summary>Whether further answers have to wait for <see cref="AnswersSent"/>.</summary>
    public bool MustPause() => _unsent.IsExhausted(host);

    public static CommandResult Result(SequenceNumber query, ReadOnlyMemory<byte> answer) =>
        answer.Length <= IStateMachine.ResultBytesMax
            ? new CommandResult(query, CommandStatus.Done, answer)
            : new CommandResult(query, CommandStatus.ResultTooLarge, default);

    /// <summary>
    /// Answers as many queries as fit into one message, but at least one; the client repeats the others.
    /// Otherwise short queries for large values would cost many times what the client receives.
    /// </summary>
    /// <returns>The size of the results.</returns>
    public int Answer(
        in OpenRead open, IReadOnlyList<Command> queries, Func<Command, ReadOnlyMemory<byte>> ask)
    {
        var (results, bytes) = (new CommandResult[queries.Count], 0);
        for (var i = 0; i < results.Length; i++)
        {
            results[i] = Ask(queries[i], ask);
            if (i > 0 && bytes + results[i].Result.Length > AnswerQuota.SharedMessageBytesMax)
                return Send(open, results[..i], bytes);

            bytes += results[i].Result.Length;
        }

        return Send(open, results, bytes);
    }

    /// <returns>The size of the results.</returns>
    public int Send(in OpenRead open, CommandResult[] results, int bytes)
    {
        disk?.ThrowIfFailed();   // The node stops, and the client asks another server.
        open.ReturnQuota();
        var answer = new QueriesAnswered(open.Read.Batch, results, bytes, _unsent, open.Read.Quorum);
        if (open.Read.Held is { } held) held.OnAnswered(answer, host);
        else open.Read.From.Tell(answer, host);
        return bytes;
    }

    /// <summary>Logs the exception of a query, and returns the client's result.</summary>
    public CommandResult Failed(SequenceNumber query, Exception cause)
    {
        disk?.ThrowIfFailed();
        var why = UserFailure.Describe(cause);
        lock (_logging)
            failures.Warn(
                LogId.QueryFailed, cause, "raft {0}: a query failed in the state machine: {1}. The client "
                + "gets this error; the server continues.", server, why);
        return new CommandResult(query, CommandStatus.QueryFailed, Encoding.UTF8.GetBytes(why));
    }

    // Catches even OutOfMemoryException, because the failed allocation holds no memory. If the server stopped
    // instead, the client's retry would stop the next server with the same query.
    private CommandResult Ask(in Command query, Func<Command, ReadOnlyMemory<byte>> ask)
    {
        try
        {
            return Result(query.Sequence, ask(query));
        }
        catch (Exception e)
        {
            return Failed(query.Sequence, e);
        }
    }
}
