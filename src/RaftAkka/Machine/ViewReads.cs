using System.Runtime.ExceptionServices;
using Akka.Actor;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <summary>
/// Runs long queries on captured views, beside the commands. A view is captured only when a reader is free,
/// so waiting queries keep no old state in memory.
/// </summary>
internal sealed class ViewReads(
    MachineFeatures features, IActorRef host, IMachineExecutor executor, QueryAnswers answers,
    StateOnDisk? disk)
{
    private readonly Queue<(OpenRead Open, IReadOnlyList<Command> Queries)> _waiting = new();
    private int _running;

    public void Add(in OpenRead open, IReadOnlyList<Command> queries)
    {
        _waiting.Enqueue((open, queries));
        Resume();
    }

    /// <summary>Starts waiting reads, as far as there are readers and answers can be sent.</summary>
    public void Resume()
    {
        while (_running < executor.ReadersMax && _waiting.Count > 0 && !answers.MustPause())
        {
            var (open, queries) = _waiting.Dequeue();
            var view = disk?.OpenView();
            var captured = Capture(queries, view);
            _running++;
            executor.Run(() => Read(open, queries, captured, view));
        }
    }

    public void OnReadEnded(ReadEnded ended)
    {
        ended.Failure?.Throw();
        _running--;
        Resume();
    }

    /// <summary>Gives up the reads that have no view yet, for the server to refuse.</summary>
    public IReadOnlyList<QueuedRead> GiveUp()
    {
        QueuedRead[] reads = [.. _waiting.Select(waiting => waiting.Open.Read)];
        _waiting.Clear();
        return reads;
    }

    // The short queries of the batch are answered here, so that the whole batch sees one state.
    private Queue<Func<ReadOnlyMemory<byte>>> Capture(IReadOnlyList<Command> queries, IStateView? view)
    {
        var (captured, bytes) = (new Queue<Func<ReadOnlyMemory<byte>>>(), 0L);
        for (var i = 0; i < queries.Count && bytes <= AnswerQuota.SharedMessageBytesMax; i++)
            captured.Enqueue(Capture(queries[i].Body, view, ref bytes));
        return captured;
    }

    private Func<ReadOnlyMemory<byte>> Capture(ReadOnlyMemory<byte> query, IStateView? view, ref long bytes)
    {
        try
        {
            if (features.CostOfQuery(query.Span) == RequestCost.LongOnView)
                return view is null ? features.Views!.Capture(query) : () => disk!.Machine.Query(query, view);

            var answer = features.Machine.Query(query);
            bytes += answer.Length;
            return () => answer;
        }
        catch (Exception e)
        {
            return () =>
            {
                ExceptionDispatchInfo.Throw(e);
                return default;
            };
        }
    }

    private void Read(
        OpenRead open, IReadOnlyList<Command> queries, Queue<Func<ReadOnlyMemory<byte>>> captured,
        IStateView? view)
    {
        ExceptionDispatchInfo? failure = null;
        try
        {
            using (view) answers.Answer(open, [.. queries.Take(captured.Count)], _ => captured.Dequeue()());
        }
        catch (Exception e)
        {
            failure = ExceptionDispatchInfo.Capture(e);
        }

        host.Tell(new ReadEnded(failure), ActorRefs.NoSender);
    }

    /// <summary>A reader is free again. A failure outside of the machine fails the actor.</summary>
    internal sealed record ReadEnded(ExceptionDispatchInfo? Failure) : INoSerializationVerificationNeeded;
}
