using RaftAkka.Server.State;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A leader answers linearizable reads without asking a majority whether it still leads.</summary>
internal sealed class ReadWithoutQuorum : Breakage
{
    public override ServerRules Rules { get; } = ServerRules.Default with { ConfirmsRound = (_, _) => true };
}
