using RaftAkka.Simulation.Operating;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Restoring;

/// <summary>A site loses all of its volumes, and is restored.</summary>
internal sealed class TotalLosses(BackedUpSite prod)
{
    private ClusterSite Site => prod.Site;

    private DataCenter Center => prod.Center;

    private DateTimeOffset SafelyBackedUp => prod.Now - Site.Node.BackupLossMax;

    public void RestoreLatest()
    {
        prod.Write();
        Center.WaitUpTo(1.5);
        var required = SafelyBackedUp;
        Site.LoseAllVolumes();
        if (Center.Dice.Chance(0.3)) prod.RestoreByCommand(Center.Dice.Pick(Site.Machines), moment: null);
        StartRoughly();
        prod.ComesBack(required, allowed: DateTimeOffset.MaxValue);
    }

    /// <summary>Goes back to the moment before some writes.</summary>
    /// <returns>That moment.</returns>
    public DateTimeOffset Undo(bool isByCommand)
    {
        var moment = prod.AwaitBackup();
        prod.Write();
        prod.AwaitBackup();
        Site.LoseAllVolumes();
        RestoreTo(moment, isByCommand);
        return moment;
    }

    /// <summary>The production checklist turns raft.join on where raft.members lists the servers.</summary>
    public void UndoWithChecklist()
    {
        var usual = Site.Node;
        Site.Node = usual with { Joins = !Site.Discovers, BackupRestore = null };
        Undo(isByCommand: true);
        Site.Node = usual;
    }

    /// <summary>Loses the volumes again, perhaps before the restored cluster has its first backup.</summary>
    public void LoseTwice()
    {
        // A bucket that loses three requests takes that long.
        Site.MarkDelay = TimeSpan.FromSeconds(Center.Dice.Fork("slow target").Pick([0, 0, 22]));
        var moment = Undo(isByCommand: Center.Dice.Chance(0.6));
        Site.MarkDelay = TimeSpan.Zero;
        Center.WaitUpTo(2.5);
        var (required, isRestorable) = (SafelyBackedUp, prod.IsRestorable);
        Site.LoseAllVolumes();
        Site.StartAll();
        if (isRestorable)
        {
            prod.ComesBack(required, allowed: DateTimeOffset.MaxValue);
            return;
        }

        Center.Note("is refused the latest moment");
        prod.AwaitRefusal(Site, "These times are restorable", RestorePromises.StaysUndone);
        Site.LoseAllVolumes();
        RestoreTo(moment, isByCommand: false);
    }

    /// <summary>Some servers start before the backups are in the target.</summary>
    public void FillTargetLate()
    {
        var moment = prod.AwaitBackup();
        Site.LoseAllVolumes();
        var objects = prod.Target.Names.ToDictionary(name => name, name => prod.Target[name]);
        foreach (var name in objects.Keys) prod.Target.Delete(name, default);
        foreach (var machine in Site.Pick(Site.Size - 1)) machine.Start();
        Center.WaitUpTo(3);

        foreach (var (name, bytes) in objects) prod.Target[name] = bytes;
        Site.StartAll();
        prod.ComesBack(moment, allowed: moment);
    }

    /// <summary>The target takes no write until the restored cluster serves.</summary>
    public void RestoreFromReadOnlyTarget()
    {
        prod.Target.Fails = (step, _) => step is not (TargetStep.List or TargetStep.Open);
        var moment = prod.Catalogue.Ranges.Last().Until;
        Site.LoseAllVolumes();
        Site.StartAll();
        prod.ComesBack(moment, allowed: DateTimeOffset.MaxValue);
        prod.AwaitWarningOfNoBackup();
        prod.Target.Fails = (_, _) => false;
    }

    /// <summary>The target cannot learn of a restore that undoes writes, so the cluster waits.</summary>
    public void UndoWhileTargetIsDown()
    {
        var moment = prod.AwaitBackup();
        prod.Write();
        prod.AwaitBackup();
        Site.LoseAllVolumes();
        prod.RestoreByCommand(Center.Dice.Pick(Site.Machines), moment);
        Site.MarkDelay = TimeSpan.FromSeconds(2);
        var isReadable = Center.Dice.Chance(0.5);
        prod.Target.Fails = (step, _) => !isReadable || step is not (TargetStep.List or TargetStep.Open);
        Site.StartAll();

        // The list of first members lapses after 30 s.
        var leads = Center.Await(() => Site.Leader is not null, Center.Dice.Pick([8, 8, 35]));
        Center.Require(!leads, RestorePromises.StaysUndone, () => "it serves before the target knows it");
        prod.AwaitRefusal(Site, "could not note that", RestorePromises.StaysUndone);
        prod.RequireNoProblem("has not answered");   // The target has refused, and no peer was asked.
        prod.Target.Fails = (_, _) => false;
        prod.ComesBack(moment, allowed: moment);
        Site.MarkDelay = TimeSpan.Zero;
    }

    private void RestoreTo(DateTimeOffset moment, bool isByCommand)
    {
        if (isByCommand) prod.RestoreByCommand(Center.Dice.Pick(Site.Machines), moment);
        else prod.Moment = moment;
        StartRoughly();
        prod.ComesBack(moment, allowed: moment);
        prod.Moment = null;
    }

    // The servers start one by one, and one may lose its power at any step of the restore.
    private void StartRoughly()
    {
        foreach (var machine in Site.Pick(Site.Size))
        {
            Center.WaitUpTo(0.5);
            machine.Start();
        }

        if (Center.Dice.Chance(0.5)) return;

        Center.WaitUpTo(5);
        Center.Note("loses the power of a starting server");
        Center.Dice.Pick(Site.Machines).LosePower();
        Site.StartAll();
    }
}
