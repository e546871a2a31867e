using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Simulation.Breaks;

/// <summary>An empty server overlooks a fact.</summary>
internal static class WrongStarts
{
    /// <summary>Any other name passes for a rehearsal.</summary>
    public static WrongRules RestoresOtherCluster() =>
        new(new Believes(facts => facts with { IsSourceForeign = false }));

    /// <summary>A restored cluster serves before its target knows of it.</summary>
    public static WrongRules RestoreUntold() =>
        new(new Believes(facts => facts with { MustTellTarget = false }));

    private sealed record Believes(Func<StartFacts, StartFacts> Wrong) : ServerRules
    {
        public override StartDecision Start(StartFacts facts) => base.Start(Wrong(facts));
    }
}
