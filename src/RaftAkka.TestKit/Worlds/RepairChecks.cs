using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// Follows one machine through its identities, keeps what it sets aside, and checks that it gives up its data
/// neither without a reason nor too early.
/// </summary>
internal sealed class RepairChecks(World world, SimulatedServer server)
{
    public const string NeedsReason = "only damaged data is set aside";
    public const string NeedsCommit = "data is set aside after its replacement is committed";
    public const string KeepsOldData = "old data stays until the replacement votes";

    private readonly HashSet<DiskId> _disks = [];
    private ServerId _opening;
    private bool _isDamagedSinceOpen;

    /// <summary>The disk id of the log that was opened last.</summary>
    public DiskId Disk { get; private set; }

    /// <summary>Whether a start has verified the log since the last damage.</summary>
    public bool IsVerified { get; private set; }

    /// <summary>Whether the disk may already belong to the server's next identity.</summary>
    public bool ChangesIdentity => _opening != default && _opening != server.Id;

    /// <summary>How often the machine has set data aside.</summary>
    public int SetAsides { get; private set; }

    public bool HasOldData { get; set; }

    /// <summary>The id that the machine's directory has reserved for its next log.</summary>
    public DiskId? ReservedDisk { get; set; }

    public IOldData OldDataFor(Host host) => new OldData(server, host);

    public void OnDamaged() => (IsVerified, _isDamagedSinceOpen) = (false, true);

    public void OnTold(object message)
    {
        switch (message)
        {
            case OpenLog open:
                _opening = open.Identity.Server;
                if (open.SetsAside) OnSetAside(open);
                _isDamagedSinceOpen = false;
                break;
            case LogOpened opened:
                (server.Id, Disk, IsVerified) = (_opening, opened.Disk, !_isDamagedSinceOpen);
                world.Protocol.AddServer(server.Id);

                // A log that was lost without a fault or a repair is the checks' to report.
                var mayBeNew = server.IsDamaged || HasOldData;
                if (_disks.Add(opened.Disk) && mayBeNew) world.Protocol.OnWiped(server.Id);
                break;
            case DeleteOldData:
                world.Violations.Require(
                    world.Protocol.WasFullMember(server.Id), KeepsOldData,
                    $"{server.Id} deletes it, and the members are {world.Protocol.Members}");
                break;
        }
    }

    private void OnSetAside(OpenLog open)
    {
        SetAsides++;

        // A server that missed its admission has only entries that were meant for the disk admitted then.
        var isEmpty = _disks.Count == 0 || world.Protocol[server.Id].Durable.LastIndex == LogIndex.Zero
            || world.Protocol.HasOnlyOtherDisks(server.Id, Disk);
        world.Violations.Require(
            server.IsDamaged || isEmpty || server.Disk.Counts.Flips > 0, NeedsReason,
            $"{server.Id} has a sound log");
        world.Violations.Require(
            world.Protocol.WasAdmitted(_opening, open.NewDisk), NeedsCommit,
            $"{server.Id} becomes {_opening}, and the members are {world.Protocol.Members}");
        server.IsDamaged |= !isEmpty;
    }

    // File by file, so that a crash can come between any two.
    private sealed class OldData(SimulatedServer server, Host host) : IOldData
    {
        public string? Find() => server.Repairs.HasOldData ? $"old data of {server.Name}" : null;

        public DiskId? FindReserved() => server.Repairs.ReservedDisk;

        public void Reserve(DiskId disk) => server.Repairs.ReservedDisk = disk;

        public void EndReservation()
        {
            server.Disk.Mount(host).SyncDirectory();   // A crash can come first.
            server.Repairs.ReservedDisk = null;
        }

        public void Take(IReadOnlyList<string> logFiles, string label)
        {
            var (log, snapshots) = (server.Disk.Mount(host), server.SnapshotDisk.Mount(host));
            server.Repairs.HasOldData = true;
            foreach (var name in snapshots.List()) snapshots.Delete(name);
            snapshots.SyncDirectory();
            foreach (var name in logFiles) log.Delete(name);
            log.SyncDirectory();
        }

        public void Delete(Action<Exception> failed) => server.Repairs.HasOldData = false;
    }
}
