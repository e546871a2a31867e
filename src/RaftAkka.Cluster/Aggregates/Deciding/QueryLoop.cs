using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Storing;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Answers the queries of one aggregate, beside its commands. The queries that wait share one confirmation,
/// which begins after all of them have arrived.
/// </summary>
internal sealed class QueryLoop(StateCache cache, EngineServices services, Lock gate, Action onIdle)
    : RoundLoop(cache, services, gate, onIdle)
{
    // Their answers are in memory together.
    private const int RoundMax = 128;

    protected override Func<ValueTask<RoundOutcomes>>? TakeRound(Progress progress) =>
        Requests.Take(RoundMax) is [_, ..] queries ? () => AnswerAsync(queries, progress) : null;

    private async ValueTask<RoundOutcomes> AnswerAsync(List<Work> queries, Progress progress)
    {
        var outcomes = new RoundOutcomes();
        try
        {
            CommittedState state;
            using (var spans = Spans.Start("read", Services.Type.Name, queries))
            {
                try
                {
                    state = await Cache.ReadConfirmedAsync().ConfigureAwait(false);
                }
                catch (Exception e) when (spans is not null)
                {
                    spans.Fail(e);
                    throw;
                }
            }

            await Services.Scheduler.Switch();
            foreach (var query in queries)
            {
                var run = new HandlerRun(Cache.Id, query, Services);
                progress.Enter(Phase.Deciding, run);
                outcomes.Add(query, (await run.RunAsync(state).ConfigureAwait(false)).Outcome);
            }

            return outcomes;
        }
        catch (Exception e)
        {
            Services.WarnOfFailedRead(Cache.Id, e);
            return outcomes.Add(queries, Services.OutcomeOf(e));
        }
    }
}
