using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Simulation.Operating;
using RaftAkka.TestKit.Engine;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Restoring;

/// <summary>A site with backups, and the writes that a restore of it must have, or must not have.</summary>
internal sealed class BackedUpSite
{
    private const double StartSeconds = 40;

    private readonly List<(string Key, DateTimeOffset Acknowledged)> _kept = [];
    private readonly List<string> _undone = [];
    private readonly SiteClient _client;

    public BackedUpSite(DataCenter center, int size, bool discovers)
    {
        var node = center.World.Settings.Node;
        Site = new ClusterSite(center, "prod", size, discovers, node) { Target = Target };
        for (var count = 0; count < size; count++) Site.Add(new Volume(center));
        _client = new SiteClient(Site, "app");
    }

    public ClusterSite Site { get; }

    public MemoryTarget Target { get; } = new();

    public DataCenter Center => Site.Center;

    public DateTimeOffset Now => SimulatedClock.Epoch + Center.Now;

    public BackupCatalogue Catalogue => new(
        Center.World.Group, [.. Target.Names.Select(name => new Targets.TargetObject(name))]);

    /// <summary>Whether the present cluster has a backup of its own.</summary>
    public bool IsRestorable => Catalogue.Ranges.Any(range => range.History.Founding == Site.Founding);

    public string LastKey => _kept[^1].Key;

    /// <summary>The servers' <c>backup.restore</c> from their next start on; null for latest.</summary>
    public DateTimeOffset? Moment
    {
        set => Site.Node = Site.Node with
        {
            BackupRestore = value is { } time ? BackupCatalogue.Text(time) : "latest",
        };
    }

    public void Found()
    {
        Site.StartAll();
        if (Site.Discovers) _client.Init(Site.Seeds[0]);
        AwaitLeader();
        Write();
        AwaitBackup();
    }

    public void Write()
    {
        for (var count = Center.Dice.Between(1, 3); count > 0; count--)
        {
            var keys = _client.Put(Site.Seeds, count: 1, seconds: 10);
            Center.Require(keys.Count == 1, RestorePromises.Serves, () => $"a write fails: {Problems(Site)}");
            _kept.Add((keys[0], Now));
        }
    }

    /// <returns>A restorable moment after all earlier writes, and before all later ones.</returns>
    public DateTimeOffset AwaitBackup()
    {
        Center.Wait(0.01);
        var moment = BackupName.Truncate(Now);
        for (var waits = 0; !IsRestorable || Catalogue.Ranges.Last().Until <= moment; waits++)
        {
            Center.Require(waits < 100, RestorePromises.Serves, () => $"no backup: {Problems(Site)}");
            Center.Wait(0.2);
        }

        var range = Catalogue.Ranges.Last();
        Center.Wait(0.01);
        return range.From > moment ? range.From : moment;
    }

    /// <summary><c>raftakka restore</c> for a stopped server.</summary>
    public void RestoreByCommand(SiteMachine machine, DateTimeOffset? moment)
    {
        var (tool, volume) = (new Host(Center.World.Loop, Center.NewName("restore")), machine.Volume);
        var settings = new LogSettings { SegmentBytes = Site.Node.SegmentBytes };
        RestoreGoal goal = moment is { } time ? new RestoreGoal.Time(time) : new RestoreGoal.Latest();
        new TargetRestore(Target, Catalogue, goal) { Settings = settings }
            .WriteTo(volume.Log.Mount(tool), volume.Snapshots.Mount(tool), machine.Id, default);
        tool.Kill();
    }

    /// <summary>
    /// Waits for the restored cluster, and checks its state: the writes up to some point, in their order.
    /// </summary>
    /// <param name="required">Writes that were acknowledged up to this time must be there.</param>
    /// <param name="allowed">Later writes must not be there.</param>
    public void ComesBack(DateTimeOffset required, DateTimeOffset allowed)
    {
        AwaitLeader();
        var old = _kept.ToArray();
        _kept.Clear();
        Write();

        var fresh = _kept.ToArray();
        Center.Await(() => Site.Machines.All(machine => machine.Holds(fresh[^1].Key)), StartSeconds);
        var kept = old.TakeWhile(write => Site.Machines.All(machine => machine.Holds(write.Key))).ToArray();
        var lost = old[kept.Length..];
        var late = kept.Where(write => write.Acknowledged > allowed);
        _undone.AddRange(lost.Concat(late).Select(write => write.Key));
        foreach (var key in _undone)
            Center.Require(
                !Site.Machines.Any(machine => machine.Holds(key)), RestorePromises.StaysUndone,
                () => $"{key} is there");
        Center.Require(
            lost is [] || lost[0].Acknowledged > required, RestorePromises.KeepsWrites,
            () => $"{lost[0].Key} of {lost[0].Acknowledged:O} is missing from a restore of {required:O}");
        _kept.InsertRange(0, kept);
    }

    /// <summary>Waits until a server of a site has a problem with this text.</summary>
    public void AwaitRefusal(ClusterSite site, string text, string promiseIfFounded)
    {
        for (var waits = 0; !Problems(site).Contains(text, StringComparison.Ordinal); waits++)
        {
            Center.Require(site.Leader is null, promiseIfFounded, () => $"{site.Leader!.Name} leads");
            Center.Require(waits < 20, RestorePromises.NamesTheCure, () => Problems(site));
            Center.Wait(0.7);
        }
    }

    /// <summary>After another loss, <c>latest</c> would give the state of the cluster before.</summary>
    public void AwaitWarningOfNoBackup()
    {
        const string warning = "no restorable backup";
        for (var waits = 0; !Problems(Site).Contains(warning, StringComparison.Ordinal); waits++)
        {
            Center.Require(waits < 3, RestorePromises.WarnsOfNoBackup, () => Problems(Site));
            Center.Wait(Site.Node.BackupLossMax.TotalSeconds);
        }
    }

    public void RequireNoProblem(string text)
    {
        var problems = Problems(Site);
        Center.Require(
            !problems.Contains(text, StringComparison.Ordinal), RestorePromises.NamesTheCure, () => problems);
    }

    private static string Problems(ClusterSite site)
    {
        var tool = new SiteClient(site, "tool");
        var problems = tool.Status(site.Seeds).Servers.SelectMany(server => server.Problems);
        tool.End();
        return string.Join('\n', problems);
    }

    private void AwaitLeader() => Center.Require(
        Center.Await(() => Site.Leader is not null, StartSeconds), RestorePromises.Serves,
        () => $"no leader: {Problems(Site)}");
}
