using RaftAkka.Backups;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A restore begins with the last full backup whose name has no later time.</summary>
internal sealed class RestoreByClock : Breakage, IWrongRestore
{
    public RestorePlan PlanFor(BackupCatalogue catalogue, DateTimeOffset moment)
    {
        var right = catalogue.PlansFor(moment)[0];
        var run = right.Cut!.Run;
        var full = run.FullBackups.LastOrDefault(full => full.Time <= moment) ?? right.Full;
        return right with { Full = full, Pieces = run.PiecesAfter(full) };
    }
}
