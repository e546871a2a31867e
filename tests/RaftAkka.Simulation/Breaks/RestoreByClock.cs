using RaftAkka.Backups;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A restore trusts the times in the names, and overlooks the notes of steps.</summary>
internal sealed class RestoreByClock : Breakage, IWrongRestore
{
    public bool Overlooks(BackupName? name) => name is ClockStep;
}
