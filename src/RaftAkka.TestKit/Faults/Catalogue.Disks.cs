using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

internal static partial class Catalogue
{
    // Errors come in a row for a moment, as from a real disk.
    private const double ErrorRate = 0.2;

    private static IReadOnlyList<Strike> Disks =>
    [
        Disk("slow disk", (faults, dice) =>
        {
            faults.SlowedBy = TimeSpan.FromMilliseconds(dice.Pick([5.0, 50, 300]));
            return () => faults.SlowedBy = TimeSpan.Zero;
        }),
        new("slow disks", FaultKinds.Disk, SlowAll),
        Disk("full disk", (faults, _) =>
        {
            faults.IsFull = true;
            return () => faults.IsFull = false;
        }),
        Disk("scarce space", (faults, _) =>
        {
            faults.FullRate = ErrorRate;
            return () => faults.FullRate = 0;
        }),
        Disk("write errors", (faults, _) =>
        {
            faults.WriteErrorRate = ErrorRate;
            return () => faults.WriteErrorRate = 0;
        }),
        Disk("sync errors", (faults, _) =>
        {
            faults.SyncErrorRate = ErrorRate;
            return () => faults.SyncErrorRate = 0;
        }),
        Disk("read errors", (faults, _) =>
        {
            faults.ReadErrorRate = ErrorRate;
            return () => faults.ReadErrorRate = 0;
        }),
        new("flipped reads", FaultKinds.Disk, (nemesis, _) =>
        {
            // Snapshots are spared: a server permanently sets aside one that looks damaged, and may then be unable to
            // start.
            var faults = nemesis.Victim().Disk.Faults;
            faults.ReadFlipRate = ErrorRate;
            return () => faults.ReadFlipRate = 0;
        }),
        new("bit rot", FaultKinds.Disk, Rot),
        new("zeroed end of a log", FaultKinds.Tail, ZeroEnd),
        new("wipe", FaultKinds.Wipe, Wipe),
    ];

    private static Strike Disk(string name, Func<DiskFaults, Dice, Action> hit) =>
        new(name, FaultKinds.Disk, (nemesis, _) =>
        {
            var victim = nemesis.Victim();
            var (mendLog, mendSnapshots) =
                (hit(victim.Disk.Faults, nemesis.Dice), hit(victim.SnapshotDisk.Faults, nemesis.Dice));
            return () =>
            {
                mendLog();
                mendSnapshots();
            };
        });

    // Writes pile up everywhere, and meet the next leader's.
    private static Action SlowAll(Nemesis nemesis, World world)
    {
        foreach (var server in world.Servers)
            server.Disk.Faults.SlowedBy = TimeSpan.FromMilliseconds(nemesis.Dice.Pick([20.0, 100, 400]));
        return () =>
        {
            foreach (var server in world.Servers) server.Disk.Faults.SlowedBy = TimeSpan.Zero;
        };
    }

    // A bit of a synced file flips. The server may never start again.
    private static Action? Rot(Nemesis nemesis, World world)
    {
        var server = nemesis.AnyServer();
        var files = server.Disk.DurableFiles.Values
            .Where(file => file.IsSynced && LogProofs.Records(file).Count > 0).ToArray();
        if (files.Length == 0) return null;
        if (!nemesis.MayDamage(server)) return null;

        var file = nemesis.Dice.Pick(files);
        server.IsDamaged = true;
        file.Flip(nemesis.Dice.Below(LogProofs.Records(file)[^1].End), (byte)(1 << nemesis.Dice.Below(8)));
        return Strike.NothingToUndo;
    }

    // At the worst time: a minority has fallen behind, and the leader stays away afterwards.
    private static Action? ZeroEnd(Nemesis nemesis, World world)
    {
        var server = nemesis.AnyServer();
        if (server.IsDamaged || !nemesis.MayDamage(server)) return null;

        var behind = world.Servers.Except([server, world.Leader ?? server]).Take(world.Servers.Count / 2).ToList();
        behind.ForEach(other => other.Kill("to fall behind"));
        return () =>
        {
            if (nemesis.Dice.Chance(0.5)) server.Stop(Damage);
            else Damage();
        };

        void Damage()
        {
            var leader = nemesis.IsOver ? null : world.Leader;
            foreach (var down in behind.Append(server).Append(leader).OfType<SimulatedServer>().Distinct())
            {
                down.LosePower("as a log is damaged");
                nemesis.StartLater(down, down == leader && down != server ? TimeSpan.FromSeconds(2) : Soon);
            }

            if (!nemesis.IsOver && !server.IsDamaged && nemesis.MayDamage(server))
                LogDamage.ZeroEnd(server, nemesis.Dice.Between(1, 12));
        }
    }

    // An operator replaced the disk and changed nothing else.
    private static Action? Wipe(Nemesis nemesis, World world)
    {
        var server = nemesis.AnyServer();
        if (!nemesis.MayDamage(server)) return null;

        // If all initial members start with empty disks, they bootstrap a new cluster beside the one that they left (seed 722026).
        if (server.Joins is null && world.Servers.All(other => other == server || other.Joins is not null || other.IsDamaged)) return null;

        server.IsDamaged = true;
        server.LosePower("to get a new disk");
        server.Disk.Wipe();
        server.SnapshotDisk.Wipe();
        world.Protocol.OnWiped(server.Id);
        nemesis.StartLater(server);
        return Strike.NothingToUndo;
    }
}
