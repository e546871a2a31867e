using System.Globalization;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Network;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>The bandwidth, round trip and sync time of one seed.</summary>
/// <param name="Link">The speed of a slow machine's connections.</param>
/// <param name="Sync">The duration of each sync on a slow disk.</param>
/// <param name="Share">The probability that a link is slow, and that a disk is.</param>
internal sealed record Slowness(LinkSpeed Link, TimeSpan Sync, double Share)
{
    // A leader with four followers has a quarter of its 1 Mbit/s for each.
    public static Slowness Draw(Dice dice) => new(
        new LinkSpeed(
            1e6 * dice.Pick([0.25, 1, 2, 20, 1000]), TimeSpan.FromMilliseconds(dice.Pick([0, 30, 100, 300]))),
        TimeSpan.FromMilliseconds(dice.Pick([1, 100, 300, 600, 1000])),
        dice.Pick([0.4, 0.7, 1, 1]));

    /// <summary>Slows the servers and clients of a world, until the nemesis heals it.</summary>
    public void Begin(World world)
    {
        var dice = world.Loop.Dice.Fork("slowness");
        var names = world.Servers.Select(one => one.Name).Concat(world.Clients.Select(one => one.Name));
        foreach (var name in names)
            if (dice.Chance(Share)) world.Remoting.Slow.Speeds[name] = Link;
        foreach (var server in world.Servers.Where(_ => dice.Chance(Share)))
            server.Disk.Faults.SlowedBy = server.SnapshotDisk.Faults.SlowedBy = Sync;
        world.Events.Add("nemesis", ToString());
    }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Share * 100} % slow: {Link.BitsPerSecond / 1e6} Mbit/s, round trips of "
        + $"{Link.RoundTrip.TotalMilliseconds} ms, syncs of {Sync.TotalMilliseconds} ms");
}
