using Akka.Actor;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <summary>
/// Answers short queries at once, and passes on polls and long queries. An answer that is postponed reflects
/// a later state, which linearizable reads allow.
/// </summary>
internal sealed class QueryRunner(
    MachineFeatures features, IActorRef host, MachineGate gate, QueryAnswers answers,
    Subscriptions subscriptions, ViewReads views)
{
    // After this many queries, the host's other messages run first.
    private const int QueriesPerTurnMax = 4096;

    // A poll may read thousands of changes before it waits, so it counts as this many queries.
    private const int QueriesPerPoll = 64;

    private readonly Func<Command, ReadOnlyMemory<byte>> _ask = query => features.Machine.Query(query.Body);
    private readonly Queue<(AnswerQueries Queries, IActorRef Server)> _paused = new();

    public void Answer(AnswerQueries queries, IActorRef server)
    {
        if (answers.MustPause())
        {
            _paused.Enqueue((queries, server));
            return;
        }

        var (bytes, count, next) = (0L, 0, 0);
        while (next < queries.Reads.Count
            && bytes < QueryAnswers.BytesPerTurnMax && count < QueriesPerTurnMax)
        {
            var turn = Begin(new OpenRead(queries.Reads[next++], queries.Quota), server);
            (bytes, count) = (bytes + turn.Bytes, count + turn.Queries);
        }

        if (next < queries.Reads.Count)
            host.Tell(queries with { Reads = [.. queries.Reads.Skip(next)] }, server);
    }

    /// <summary>Call when answers can be sent again.</summary>
    public void Resume()
    {
        while (_paused.TryDequeue(out var paused)) host.Tell(paused.Queries, paused.Server);
    }

    // Returns how much of the turn the read has used.
    private (int Bytes, int Queries) Begin(in OpenRead open, IActorRef server)
    {
        var queries = open.Decode();
        if (open.Read.Polls is not null)
        {
            // A client sends one poll per batch. If there are more, it repeats those without a result.
            if (subscriptions.TryBegin(open, queries[0], server, out var bytes))
                return (bytes, QueriesPerPoll);
            queries = [queries[0]];
        }

        switch (CostOf(queries))
        {
            case RequestCost.LongOnView:
                views.Add(open, queries);
                return (0, queries.Count);
            case RequestCost.Long when gate.SharesThreads:
                AnswerOnExecutor(open, queries);
                return (0, QueriesPerTurnMax);   // The turn must end: another thread has the machine.
            default:
                return (answers.Answer(open, queries, _ask), queries.Count);
        }
    }

    private void AnswerOnExecutor(OpenRead open, IReadOnlyList<Command> queries) =>
        gate.RunLong(() => answers.Answer(open, queries, _ask));

    private RequestCost CostOf(IReadOnlyList<Command> queries)
    {
        var highest = RequestCost.Short;
        if (features.Views is null && features.Disk is null && !gate.SharesThreads) return highest;

        for (var i = 0; i < queries.Count; i++)
            if (features.CostOfQuery(queries[i].Body.Span) is var cost && cost > highest) highest = cost;
        return highest;
    }
}
