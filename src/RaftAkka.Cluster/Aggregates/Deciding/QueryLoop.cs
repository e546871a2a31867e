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

    protected override Func<ValueTask>? TakeRound(Progress progress) =>
        Requests.Take(RoundMax) is [_, ..] queries ? () => AnswerAsync(queries, progress) : null;

    private async ValueTask AnswerAsync(List<Work> queries, Progress progress)
    {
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
                query.Outcome = (await run.RunAsync(state).ConfigureAwait(false)).Outcome;
            }
        }
        catch (Exception e)
        {
            Services.WarnOfFailedRead(Cache.Id, e);
            var outcome = Services.OutcomeOf(e);
            foreach (var query in queries) query.Outcome ??= outcome;
        }
    }
}
