using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A server accepts every sender's name without checking its address.</summary>
internal sealed class UncheckedSenders : Breakage
{
    public override bool IsAt(bool isThere) => true;
}
