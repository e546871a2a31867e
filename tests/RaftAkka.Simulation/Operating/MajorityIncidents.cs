using RaftAkka.Client;

namespace RaftAkka.Simulation.Operating;

/// <summary>Mishaps of a majority, which split the cluster's history in two.</summary>
internal sealed class MajorityIncidents(ClusterSite site, SiteOperator admin)
{
    private DataCenter Center => site.Center;

    private Dice Dice => Center.Dice;

    /// <summary>A majority returns to earlier volumes, which lack writes that the others have.</summary>
    public void RollBack()
    {
        var majority = site.Pick(site.Majority);
        var others = site.Machines.Except(majority).ToList();
        var earlier = Array.ConvertAll(majority, machine => machine.Volume.Copy());
        var lost = admin.Write(count: Dice.Between(1, 20));
        Center.Await(() => others.TrueForAll(other => other.Holds(lost[^1])), seconds: 5);
        site.Acknowledged.RemoveAll(lost.Contains);

        Center.Cut(majority, others);
        foreach (var (machine, volume) in majority.Zip(earlier)) machine.RestartOn(volume);
        var seeds = Array.ConvertAll(majority, machine => machine.Address);
        site.Acknowledged.AddRange(admin.Tool.Put(seeds, count: Dice.Between(1, 30), seconds: 10));
        Center.MendLinks();
        Center.Wait(2);

        var status = admin.Status.Read();
        foreach (var other in others)
            Center.Require(
                other.Holds(lost[^1]) && Advice.KeepDisk.IsIn(StatusChecks.ProblemsOf(other, status)),
                OperatorPromises.ContradictionIsNamed,
                () => $"{other.Name} {(other.Holds(lost[^1]) ? "holds" : "has given up")} writes that the "
                    + $"cluster has lost, and the status is: {StatusChecks.Text(status)}");
    }

    /// <summary>A majority is taken for lost, and the operator recovers. Mostly it then returns.</summary>
    public void Lose()
    {
        if (site.Discovers && Dice.Chance(0.4))
        {
            LoseAfterChange();
            return;
        }

        var lost = site.Pick(site.Majority);
        foreach (var machine in lost) site.Retire(machine);
        var survivor = admin.Recover();
        if (Dice.Chance(0.2)) return;

        if (Dice.Chance(0.5)) admin.Write(count: Dice.Between(1, 20));
        var isCutOff = Dice.Chance(0.7);
        if (isCutOff) ServeApart(lost);
        else Array.ForEach(lost, site.TakeBack);

        Center.MendLinks();
        Center.Wait(3);
        var status = admin.Status.Read();
        CheckSplitEnds(survivor, lost, status);
        if (isCutOff) CheckSplitIsReported(survivor, lost, status);
    }

    // The survivor was down while a server joined, which then leads the majority that is taken for lost.
    private void LoseAfterChange()
    {
        var survivor = site.Pick(1)[0];
        site.Retire(survivor);
        var joiner = site.Add(new Volume(Center));
        joiner.Start();
        Center.Wait(4);
        for (var elections = 0; elections < 8 && !joiner.Leads; elections++)
        {
            site.Leader?.RestartOn(site.Leader.Volume);
            Center.Await(() => site.Leader is not null, seconds: 5);
        }

        if (joiner.Leads) Center.Note("recovers beside a leader that the survivor never knew");
        SiteMachine[] old = [.. site.Machines];
        Center.Require(
            survivor.Volume.Tool.TryRecover(address: null), OperatorPromises.AdviceHelps,
            () => "recover fails");
        site.Acknowledged.RemoveAll(key => !survivor.Holds(key));
        site.TakeBack(survivor);

        Center.Wait(8);
        CheckSplitEnds(survivor, old, admin.Status.Read());
    }

    private void ServeApart(SiteMachine[] old)
    {
        var client = new SiteClient(site, "app");
        Center.Cut(old, site.Machines);
        Center.World.Network.Split([client.Name], [.. site.Machines.Select(machine => machine.Name)]);
        Array.ForEach(old, site.TakeBack);

        var seeds = Array.ConvertAll(old, machine => machine.Address);
        var written = client.Put(seeds, count: Dice.Between(1, 20), seconds: 10);
        Center.Require(
            written.Count > 0, OperatorPromises.AdviceHelps, () => "a sound majority takes no write");
        Center.Note("sees an old majority serve");
        client.End();
    }

    private void CheckSplitEnds(SiteMachine survivor, SiteMachine[] old, ClusterStatus status)
    {
        // The old servers may pass their clients on to the survivor.
        var written = admin.Tool.Put(Array.ConvertAll(old, machine => machine.Address), count: 1, seconds: 1);
        Center.Require(
            written.TrueForAll(survivor.Holds), OperatorPromises.SplitEnds,
            () => $"the old majority takes writes beside {survivor.Name}: {StatusChecks.Text(status)}");
    }

    private void CheckSplitIsReported(SiteMachine survivor, SiteMachine[] old, ClusterStatus status)
    {
        // Without an entry at the old leader's commit index, the survivor takes its heartbeat for a late one.
        var own = StatusChecks.AnswerOf(survivor, status)!;
        var canTell =
            old.All(one => StatusChecks.AnswerOf(one, status)!.CommitIndex >= own.FirstIndex.Previous);
        Center.Require(
            (!canTell || Advice.SecondCluster.IsIn(own.Problems))
                && old.All(one => Advice.RemovedWithMajority.IsIn(StatusChecks.ProblemsOf(one, status))),
            OperatorPromises.SplitEnds,
            () => $"not every server reports the split: {StatusChecks.Text(status)}");
    }
}
