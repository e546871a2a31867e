using RaftAkka.TestKit.Disks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>
/// A second process with a server's identity: its directory was copied and started on another machine. It
/// has the server's disk, name and settings, and not its address.
/// </summary>
internal sealed class Twin
{
    private readonly Host _host;

    public Twin(World world, SimulatedServer server, int number)
    {
        var name = $"{NameOf(server)}{number}";
        var dice = world.Loop.Dice.Fork(name);
        var log = new SimulatedDisk($"disk of {name}", dice.Fork("log"));
        var snapshots = new SimulatedDisk($"snapshots of {name}", dice.Fork("snapshots"));
        new DiskCopy(server.Disk).PutBack(log);
        new DiskCopy(server.SnapshotDisk).PutBack(snapshots);
        _host = new Host(world.Loop, name);
        _host.Run(() => _host.System.ActorOf(
            RaftNode.Props(world.SettingsOf(server.Id), world.TwinParts(server, _host, log, snapshots, dice)), world.Group.Value));
        world.Events.Add(name, "starts");
    }

    /// <summary>The prefix of the names of a server's twins.</summary>
    public static string NameOf(SimulatedServer server) => $"{server.Name}-twin-";

    public void End() => _host.Kill();
}
