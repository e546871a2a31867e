namespace RaftAkka.Simulation.Exhaustive;

/// <summary>One thing that can happen in a state.</summary>
/// <param name="Next">The state afterwards.</param>
/// <param name="Text">What happens. It is formatted only for a counter-example.</param>
/// <param name="Broken">What has gone wrong with this step; null if the promises hold.</param>
internal readonly record struct Step<TState>(TState Next, FormattableString Text, string? Broken = null);

/// <summary>A system with a finite number of states, which are immutable and compare by value.</summary>
internal interface IModel<TState>
{
    IEnumerable<TState> Starts { get; }

    /// <summary>All steps that are possible in a state, always in the same order.</summary>
    IEnumerable<Step<TState>> Steps(TState state);

    /// <summary>One state for all that differ only in the servers' names, to visit fewer of them.</summary>
    TState Canonical(TState state) => state;
}

/// <summary>What a search has found.</summary>
/// <param name="States">The number of states that it has visited.</param>
/// <param name="Broken">What can go wrong; null if the promises hold in every state.</param>
/// <param name="Steps">A shortest way to there, with each state below its step.</param>
internal sealed record SearchResult(int States, string? Broken, IReadOnlyList<string> Steps)
{
    public override string ToString() => Broken is null
        ? $"The promises hold in all {States:N0} states."
        : $"After {States:N0} states, {Broken}:\n{string.Join('\n', Steps)}";
}

/// <summary>Visits every state of a model, breadth first.</summary>
internal static class StateSearch
{
    /// <param name="model">The model.</param>
    /// <param name="only">The only fault to report; null for any. No run continues past a fault.</param>
    public static SearchResult Run<TState>(IModel<TState> model, string? only = null) where TState : class
    {
        var seen = new HashSet<TState>();
        var visits = new List<Visit<TState>>();
        foreach (var start in model.Starts)
            if (seen.Add(model.Canonical(start))) visits.Add(new Visit<TState>(start, From: -1));

        for (var at = 0; at < visits.Count; at++)
        {
            foreach (var step in model.Steps(visits[at].State))
            {
                if (step.Broken is null)
                {
                    if (seen.Add(model.Canonical(step.Next))) visits.Add(new Visit<TState>(step.Next, at));
                }
                else if (only is null || only == step.Broken)
                {
                    return new SearchResult(visits.Count, step.Broken, Trace(model, visits, at, step));
                }
            }
        }

        return new SearchResult(visits.Count, Broken: null, Steps: []);
    }

    // A visit keeps no step, to save memory. So this finds each step again.
    private static List<string> Trace<TState>(
        IModel<TState> model, List<Visit<TState>> visits, int at, Step<TState> last) where TState : class
    {
        var steps = new Stack<Step<TState>>([last]);
        for (; visits[at].From >= 0; at = visits[at].From)
        {
            var (state, from) = visits[at];
            var possible = model.Steps(visits[from].State);
            steps.Push(possible.First(step => step.Broken is null && step.Next.Equals(state)));
        }

        return
        [
            $"    at the start\n      {visits[at].State}",
            .. steps.Select((step, index) => $"{index + 1,2}. {step.Text}\n      {step.Next}"),
        ];
    }

    private readonly record struct Visit<TState>(TState State, int From);
}
