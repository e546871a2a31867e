namespace RaftAkka.Simulation.Operating;

/// <summary>Volumes that cross the border between production and another site.</summary>
internal sealed class CopyIncidents(ClusterSite production, SiteOperator admin)
{
    /// <summary>How the names of other sites' machines begin.</summary>
    public const string Staging = "stage";

    private DataCenter Center => production.Center;

    private Dice Dice => Center.Dice;

    /// <summary>
    /// Copies of running volumes start in staging, whose operator tries to make them serve.
    /// </summary>
    public void CopyToStaging()
    {
        var staging = NewSite();
        staging.Node = staging.Node with { PrefersMembersAddresses = !staging.Discovers && Dice.Chance(0.4) };
        var copied = production.Pick(Dice.Between(1, production.Size));
        foreach (var original in production.Machines)
            staging.Add(
                copied.Contains(original) ? original.Volume.Copy() : new Volume(Center),
                staging.Discovers ? null : original.Id);
        if (Dice.Chance(0.3)) staging.Add(new Volume(Center));

        var copy =
            Dice.Pick([.. staging.Machines.Where(machine => machine.Volume.Founding != FoundingId.None)]);
        if (Dice.Chance(0.2)) copy.Volume.TryDamage();
        else if (Dice.Chance(0.3) && copy.Volume.Tool.TryRecover(copy.Address))
            Center.Note("recovers a copy");

        var before = production.Leader!.View;
        Rehearse(staging);

        var after = production.Leader?.View;
        Center.Require(
            after is not null && (after.Term, after.MembersIndex) == (before.Term, before.MembersIndex),
            OperatorPromises.OriginalIsUndisturbed,
            () => $"{before.Leader} led in term {before.Term}; now: "
                + StatusChecks.Text(admin.Status.Read()));
    }

    /// <summary>A machine gets the volume of its namesake in another cluster, sound or damaged.</summary>
    public void MountForeignVolume()
    {
        var other = NewSite();
        var founder = new SiteOperator(other) { Distrust = 0 };
        for (var count = 0; count < other.Size; count++) other.Add(new Volume(Center));
        other.StartAll();
        founder.Restore();
        founder.Write(count: 2);
        Close(other, founder);

        var machine = production.Pick(1)[0];
        var foreign = (other.Machines.FirstOrDefault(one => one.Id == machine.Id) ?? other.Pick(1)[0]).Volume;
        if (Dice.Chance(0.7)) foreign.TryDamage();
        machine.RestartByMistakeOn(foreign);
        Center.Wait(3);
        admin.Tend(seconds: 1);
        admin.TryMount(machine);
    }

    private ClusterSite NewSite() => new(
        Center, $"{Center.NewName(Staging)}-", production.Size, production.Discovers, production.Node);

    private static void Rehearse(ClusterSite staging)
    {
        var rehearser = new SiteOperator(staging) { Distrust = 0 };
        var application = new SiteClient(staging, "app");
        staging.StartAll();
        application.KeepWriting();
        rehearser.Tend(seconds: 3.5);
        application.End();
        Close(staging, rehearser);
    }

    private static void Close(ClusterSite site, SiteOperator its)
    {
        its.Tool.End();
        foreach (var machine in site.Machines) machine.Stop();
    }
}
