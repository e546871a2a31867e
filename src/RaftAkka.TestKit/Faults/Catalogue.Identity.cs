using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

internal static partial class Catalogue
{
    private static readonly TimeSpan RollbackPoll = TimeSpan.FromMilliseconds(5);

    private static IReadOnlyList<Strike> Identity =>
    [
        new("hung disk", FaultKinds.Hang, Hang),
        new("rolled-back disk", FaultKinds.Rollback, RollBack),
        new("twin", FaultKinds.Twin, StartTwin),
    ];

    // Longer than an election and a client's timeout. In half of the cases it hits the leader.
    private static Action Hang(Nemesis nemesis, World world)
    {
        var victim = nemesis.Victim();
        var time = TimeSpan.FromSeconds(nemesis.Dice.Pick([1.0, 5, 40]));
        (victim.Disk.Faults.SlowedBy, victim.SnapshotDisk.Faults.SlowedBy) = (time, time);
        return () => (victim.Disk.Faults.SlowedBy, victim.SnapshotDisk.Faults.SlowedBy) = (TimeSpan.Zero, TimeSpan.Zero);
    }

    private static Action? StartTwin(Nemesis nemesis, World world)
    {
        var server = nemesis.Victim();
        return server.IsUp ? new Twin(world, server, nemesis.Dice.Below(1000)).End : null;
    }

    // An operator copies a server's disk and restores it later: an image of a virtual machine, a backup of a
    // directory. Raft assumes that disks do not forget, so a rollback could lose entries that only a majority with this server
    // has. So it only happens if the others have all committed entries, and if the server has promised nothing else.
    private static Action? RollBack(Nemesis nemesis, World world)
    {
        var server = nemesis.AnyServer();
        if (!server.IsUp || server.Repairs.ChangesIdentity || !nemesis.MayDamage(server)) return null;

        var (log, snapshots) = (new DiskCopy(server.Disk), new DiskCopy(server.SnapshotDisk));
        var cluster = world.Protocol;
        var shadow = cluster.CopyOf(server.Id);
        return () => RollBackWhenSafe(200);

        void RollBackWhenSafe(int attempts)
        {
            if (nemesis.IsOver || attempts == 0 || server.IsGone) return;
            if (world.IsTornDown || world.Protocol != cluster) return;   // A copy of another cluster's disk by now.
            if (!nemesis.MayDamage(server) || !world.Protocol.OutlivesRollback(shadow))
            {
                world.Loop.Agenda.Plan(world.Loop.Now + RollbackPoll, null, () => RollBackWhenSafe(attempts - 1));
                return;
            }

            server.IsDamaged = true;
            server.LosePower("to get its disk of before");
            log.PutBack(server.Disk);
            snapshots.PutBack(server.SnapshotDisk);
            world.Protocol.OnRolledBack(shadow);
            nemesis.CountRollback();
            nemesis.StartLater(server);
        }
    }
}
