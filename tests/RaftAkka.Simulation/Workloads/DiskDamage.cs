using RaftAkka.Log;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// Damages the disks of a minority again and again, and finds out when a machine is sound once more, so that
/// the next may follow.
/// </summary>
internal sealed class DiskDamage(World world)
{
    private readonly Dice _dice = world.Loop.Dice.Fork("disk damage");
    private readonly Dictionary<string, (DiskCopy Log, DiskCopy Snapshots, ServerShadow Shadow)> _copies = [];
    private SimulatedServer? _rolledBack;
    private bool _isOver;

    /// <summary>Flips a bit that a later record proves to be durable.</summary>
    /// <returns>What undoes it; null if the log has no such bit.</returns>
    public static Action? FlipBit(SimulatedServer server, Dice dice)
    {
        var files = server.Disk.DurableFiles.Values
            .Where(file => file.IsSynced && LogProofs.ProvenBytes(file) > 0).ToArray();
        if (files.Length == 0) return null;

        var file = dice.Pick(files);
        var (at, bit) = (dice.Below((int)LogProofs.ProvenBytes(file)), (byte)(1 << dice.Below(8)));
        server.IsDamaged = true;
        file.Flip(at, bit);
        return () => file.Flip(at, bit);
    }

    public static void Wipe(SimulatedServer server)
    {
        server.IsDamaged = true;
        server.Disk.Wipe();
        server.SnapshotDisk.Wipe();
    }

    public void Begin()
    {
        Plan(_dice.Pick([600, 2000]));
        Watch();
    }

    public void Stop() => _isOver = true;

    private void Plan(int meanMilliseconds) => After(_dice.Exponential(Ms(meanMilliseconds)), () =>
    {
        if (_isOver) return;

        var server = world.Leader is { } leader && _dice.Chance(0.3)
            ? leader
            : _dice.Pick([.. world.Servers]);
        if (MayDamage(server)) Strike(server);
        Plan(meanMilliseconds);
    });

    private bool MayDamage(SimulatedServer server) => world.Protocol.CommittedIndex > LogIndex.Zero
        && world.Protocol.Members.Members.Any(member => world[member.Id] == server)
        && (server.IsDamaged || Unsound() < (world.Members.Count - 1) / 2);

    private int Unsound() =>
        world.Protocol.Members.Servers.Select(member => world[member.Id]).Append(_rolledBack)
        .Distinct().Count(server => server is not null && (server.IsDamaged || Nemesis.HasDiverged(server)));

    private void Strike(SimulatedServer server)
    {
        server.LosePower("as its disk is damaged");
        if (!server.IsDamaged && world.Protocol.Members.Find(server.Id) is not null)
            _copies.TryAdd(
                server.Name, (new(server.Disk), new(server.SnapshotDisk), world.Protocol.CopyOf(server.Id)));

        var hasSpare = world.Protocol.Members.Members.Any(member => member.Role == MemberRole.Replica);
        switch (_dice.Below(10))
        {
            case 0 when hasSpare && world.Protocol.Members.IsVoter(server.Id):
                server.IsDamaged = true;
                server.TakeAway();
                break;
            case < 3 when TryRollBack(server): break;
            case < 2: Wipe(server); break;
            case < 4: LoseSegment(server); break;
            case < 6: LoseSnapshots(server); break;
            default: FlipBit(server, _dice); break;
        }

        After(_dice.Exponential(Ms(200)), server.Start);
    }

    private void LoseSegment(SimulatedServer server)
    {
        var segments =
            server.Disk.Files.Keys.Where(name => SegmentHeader.TryParseName(name, out _)).ToArray();
        if (segments.Length == 0) return;

        server.IsDamaged = true;
        server.Disk.Change(_dice.Pick(segments), null);
        server.Disk.SyncNames();
    }

    private void LoseSnapshots(SimulatedServer server)
    {
        (server.IsDamaged, server.IsStateDamaged) = (true, true);
        if (_dice.Chance(0.5)) server.SnapshotDisk.Wipe();
        foreach (var file in server.SnapshotDisk.DurableFiles.Values.Where(
            file => file is { IsSynced: true, Length: > 0 }))
            file.Flip(_dice.Below((int)file.Length), 1);
    }

    // To a copy from before a repair. Two of those could elect a server that has missed both repairs.
    private bool TryRollBack(SimulatedServer server)
    {
        if (!_copies.TryGetValue(server.Name, out var copy) || (_rolledBack ?? server) != server
            || !world.Protocol.Members.Removed.Contains(copy.Shadow.Server))
            return false;

        (server.IsDamaged, _rolledBack) = (true, server);
        copy.Log.PutBack(server.Disk);
        copy.Snapshots.PutBack(server.SnapshotDisk);
        world.Protocol.OnWiped(copy.Shadow.Server);
        world.Protocol.OnRolledBack(copy.Shadow);
        return true;
    }

    private void Watch()
    {
        foreach (var server in world.Servers.Where(
            server => server is { IsDamaged: true, HasOpenedLog: true, IsUp: true }))
        {
            if (IsSound(server))
            {
                server.IsDamaged = false;
                if (_rolledBack == server) _rolledBack = null;
            }
            else if (!server.Repairs.IsVerified && _dice.Chance(0.3))
            {
                server.Kill("to find its damage");
                server.Start();
            }
        }

        After(Ms(100), Watch);
    }

    private bool IsSound(SimulatedServer server) =>
        server is { IsDoubtful: false, IsOutvoted: false, Repairs: { IsVerified: true, HasOldData: false } }
        && world.Protocol.IsMembershipSettledFor(world.Protocol.Members)
        && world.Protocol.Members.Find(server.Id) is { Role: not MemberRole.Learner } member
        && member.Disk == server.Repairs.Disk && server.Applied == world.Machines.CommandsApplied
        && world.Protocol[server.Id].Durable.LastIndex >= world.Protocol.CommittedIndex;

    private void After(TimeSpan delay, Action act) =>
        world.Loop.Agenda.Plan(world.Loop.Now + delay, null, act);

    private static TimeSpan Ms(double milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
