using System.Globalization;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>Says that a handler of an aggregate has begun.</summary>
/// <param name="Aggregate">The name of its class.</param>
/// <param name="Id">The aggregate's id.</param>
/// <param name="Input">Tells the command or message from the others of that id.</param>
/// <param name="Copy">Where it ran.</param>
/// <param name="Time">When it began.</param>
internal sealed record HandlerRun(string Aggregate, string Id, string Input, int Copy, TimeSpan Time)
{
    /// <summary>Returns null for other lines of a copy's output.</summary>
    public static HandlerRun? Parse(int copy, string line) =>
        line.Split(' ') is ["run", var aggregate, var id, var input, var time]
        && long.TryParse(time, CultureInfo.InvariantCulture, out var ticks)
            ? new(aggregate, id, input, copy, new TimeSpan(ticks))
            : null;

    /// <summary>The runs of each input that had several.</summary>
    public static HandlerRun[][] RepeatsIn(IEnumerable<HandlerRun> runs) =>
    [
        .. runs.GroupBy(run => (run.Aggregate, run.Id, run.Input)).Where(same => same.Count() > 1)
            .Select(same => same.OrderBy(run => run.Time).ToArray()),
    ];
}
