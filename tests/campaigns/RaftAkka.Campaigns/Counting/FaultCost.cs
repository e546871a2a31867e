using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns.Counting;

/// <summary>What a fault has cost the users of one class of aggregates.</summary>
/// <param name="SlowestCall">Of the calls at healthy copies.</param>
/// <param name="MessageDelay">The longest time from an addition's answer to its mirror's handler.</param>
/// <param name="Repeats">The runs of each addition whose awaiting handler had several.</param>
internal sealed record FaultCost(CounterRequest SlowestCall, TimeSpan MessageDelay, HandlerRun[][] Repeats)
{
    private static readonly TimeSpan KillBound = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(2);

    /// <param name="kind">The class.</param>
    /// <param name="requests">Its requests under the load.</param>
    /// <param name="answers">Those of its additions.</param>
    /// <param name="runs">The handlers' runs of all classes.</param>
    /// <param name="victim">The copy that was not healthy; null if all were.</param>
    public static FaultCost Of(
        CounterKind kind, IEnumerable<CounterRequest> requests, CounterAnswer[] answers, HandlerRun[] runs,
        int? victim)
    {
        var name = kind == CounterKind.Awaiting ? "awaiting" : "aggregate";
        var own = runs.Where(run => run.Aggregate == name).ToList();
        var byInput = own.ToLookup(run => (run.Id, run.Input));

        // A run at the victim may have stored nothing, or may repeat that of a survivor.
        var delays =
            from answer in answers.DistinctBy(answer => answer.Mark)
            let mirrored = byInput[(CounterClients.MirrorOf(answer.Counter), answer.Mark)]
            let handled = mirrored.Where(run => run.Copy != victim).Min(run => (TimeSpan?)run.Time)
                ?? mirrored.Max(run => (TimeSpan?)run.Time)
            select handled - answer.Time;
        var counters = answers.Select(answer => answer.Counter).ToHashSet();
        return new(
            requests.Where(request => request.Copy != victim && !request.ReadsJournal)
                .MaxBy(request => request.Wait)!,
            delays.Append(TimeSpan.Zero).Max()!.Value,
            HandlerRun.RepeatsIn(own.Where(run => counters.Contains(run.Id))));
    }

    public static FaultCost Sum(IReadOnlyCollection<FaultCost> costs) => new(
        costs.Select(cost => cost.SlowestCall).MaxBy(call => call.Wait)!,
        costs.Max(cost => cost.MessageDelay), [.. costs.SelectMany(cost => cost.Repeats)]);

    /// <summary>What exceeds the promised bounds. Those hold only on an idle machine.</summary>
    public IEnumerable<string> Excesses(CounterKind kind, CounterFault fault)
    {
        // The home's connection stays open, so a handler with effects waits until Akka has moved its shard.
        if (kind == CounterKind.Awaiting && fault is (CounterFault.Pause or CounterFault.Drop)) yield break;

        var bound = fault == CounterFault.Kill ? KillBound : Bound;
        if (SlowestCall.Wait > bound) yield return $"a call has waited more than {bound.TotalSeconds} s";
        if (fault != CounterFault.Deploy && MessageDelay > Bound)
            yield return $"a message has waited more than {Bound.TotalSeconds} s";
    }

    public string Describe(CounterKind kind) =>
        $"longest call {SlowestCall.Wait.TotalSeconds:0.00} s ({SlowestCall.Line} through copy "
        + $"{SlowestCall.Copy} at {DeployClock.Show(SlowestCall.Began)}); "
        + $"longest message {MessageDelay.TotalSeconds:0.00} s"
        + (kind == CounterKind.Awaiting ? $"; {Repeats.Length} commands ran their handler again" : "")
        + (Repeats is [] ? "" : $", one {Repeats.Min(SecondsBetween):0.0} s after its first run");

    // Akka takes seconds to move a shard, so a short time shows that a stand-in has repeated the handler.
    private static double SecondsBetween(HandlerRun[] runs) => (runs[1].Time - runs[0].Time).TotalSeconds;
}
