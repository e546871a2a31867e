using RaftAkka.Settings;
using RaftAkka.Simulation.Operating;
using RaftAkka.Targets;

namespace RaftAkka.Simulation.Restoring;

/// <summary>An empty server at another address starts with the settings of a site that runs.</summary>
internal sealed class SecondClusters(BackedUpSite prod)
{
    private DataCenter Center => prod.Center;

    public void CopySettings() => Beside(new ClusterId("billing"), prod.Site.Node, site =>
        prod.AwaitRefusal(
            site, $"backup.source-cluster = {prod.Site.Cluster}", RestorePromises.OnlyWhatWasMeant));

    /// <summary>Its calendar is a day ahead, so the backups look like those of a lost cluster.</summary>
    public void StartTwin()
    {
        var lossMax = TimeSpan.FromSeconds(Center.Dice.Fork("twin").Pick([1, 13]));
        Beside(prod.Site.Cluster, prod.Site.Node with { BackupLossMax = lossMax }, site =>
        {
            site.Machines[0].Host!.CalendarOffset = TimeSpan.FromDays(1);
            Center.Wait(lossMax.TotalSeconds);
            prod.AwaitRefusal(site, "may still run", RestorePromises.OnlyWhatWasMeant);
        });
    }

    public void Rehearse() => Beside(
        new ClusterId("rehearsal"), prod.Site.Node with { BackupSourceCluster = prod.Site.Cluster.Value },
        site =>
        {
            var hasData = Center.Await(() => site.Machines[0].Holds(prod.LastKey), seconds: 20);
            Center.Require(hasData, RestorePromises.KeepsWrites, () => $"{site.Name} lacks {prod.LastKey}");
            Center.Wait(2);
        });

    private void Beside(ClusterId cluster, RaftNodeSettings node, Action<ClusterSite> check)
    {
        prod.AwaitBackup();
        var target = new WatchedTarget(prod.Target, Center);
        var site = new ClusterSite(Center, Center.NewName("other") + "-", size: 1, prod.Site.Discovers, node)
        {
            Cluster = cluster,
            Target = target,
        };
        var machine = site.Add(new Volume(Center));
        machine.Start();
        check(site);
        machine.Stop();
    }

    private sealed class WatchedTarget(IBackupTarget target, DataCenter center) : IBackupTarget
    {
        public string Location => target.Location;

        public IReadOnlyList<TargetObject> List(string folder, CancellationToken cancellation) =>
            target.List(folder, cancellation);

        public Stream Open(string name, CancellationToken cancellation) => target.Open(name, cancellation);

        public IUpload Begin(string name, CancellationToken cancellation) => throw Changes(name);

        public void Delete(string name, CancellationToken cancellation) => throw Changes(name);

        public void DeleteAbandoned(string folder, CancellationToken cancellation) => throw Changes(folder);

        public void Dispose()
        {
        }

        private BackupTargetException Changes(string name)
        {
            center.World.Violations.Report(RestorePromises.TargetIsUntouched, $"it changes {name}");
            return new BackupTargetException($"{name} is another cluster's.");
        }
    }
}
