namespace RaftAkka.Simulation.Operating;

/// <summary>Mishaps with volumes and machines that leave a sound majority, or a way back to one.</summary>
internal sealed class MinorityIncidents(ClusterSite site, SiteOperator admin)
{
    private DataCenter Center => site.Center;

    private Dice Dice => Center.Dice;

    /// <summary>A machine loses its volume, and may be cut off from the other servers at first.</summary>
    public void LoseVolume()
    {
        var machine = site.Pick(1)[0];
        if (Dice.Chance(0.5)) Center.Cut([machine], site.Machines.Except([machine]));
        machine.RestartOn(new Volume(Center));
        admin.Tend(seconds: 2);
        Center.MendLinks();
    }

    /// <summary>A server starts before its volume is mounted.</summary>
    public void MountLate()
    {
        var machine = site.Pick(1)[0];
        var (right, id) = (machine.Volume, machine.PresentId);
        machine.RestartByMistakeOn(new Volume(Center));
        if (!machine.ReplacesEmpty) return;

        // The cluster has then replaced it, and the right volume is an old copy.
        admin.Restore();
        right.IsUnsound = machine.PresentId != id;
        admin.TryMount(machine);
    }

    public void SwapVolumes()
    {
        var pair = site.Pick(2);
        var (first, second) = (pair[0].Volume, pair[1].Volume);
        pair[1].Stop();
        pair[0].RestartByMistakeOn(second);
        pair[1].RestartByMistakeOn(first);
        admin.Tend(seconds: 3);
        admin.TryMount(pair[0]);
    }

    /// <summary>
    /// A follower returns to an earlier state under the leader that has its acknowledgements.
    /// </summary>
    public void RollBack()
    {
        var follower = site.Pick(1, except: site.Leader)[0];
        var earlier = follower.Volume.Copy();
        var last = admin.Write(count: Dice.Between(1, 20))[^1];
        Center.Await(() => follower.Holds(last), seconds: 5);
        Center.Wait(0.2);

        earlier.IsUnsound = true;
        follower.RestartOn(earlier);
    }

    /// <summary>
    /// A follower needs a repair, and may crash during it again and again. Meanwhile the leader's old
    /// entries may be damaged, or missing for a moment.
    /// </summary>
    public void Repair()
    {
        var last = admin.Write(count: 10)[^1];
        var leader = site.Leader!;
        var follower = site.Pick(1, except: leader)[0];
        Center.Await(() => site.Machines.All(machine => machine.Holds(last)), seconds: 5);
        var (openings, id, distrust) = (leader.Openings, follower.PresentId, admin.Distrust);
        follower.Stop();
        if (!follower.Volume.TryDamage()) Center.Note("finds nothing to damage");

        // The next start of this leader would be a second failure.
        admin.Distrust = 0;
        var isLeaderDamaged = Dice.Chance(0.5) && leader.Volume.TryDamage();
        follower.Start();
        if (Dice.Chance(0.4)) CrashAgainAndAgain(follower);
        else if (!isLeaderDamaged) HideLogForAMoment(leader);
        Center.Await(() => !follower.Volume.IsUnsound || leader.Openings != openings, seconds: 20);

        Center.Require(
            leader.Openings == openings && leader.Host is not null, OperatorPromises.RepairIsHarmless,
            () => $"the repair of {follower.Name} costs {leader.Name} its running state");
        Center.Require(
            follower.PresentId == id || follower.PresentId == Generations.Next(id, [id]),
            OperatorPromises.RepairIsHarmless, () => $"one repair has turned {id} into {follower.PresentId}");
        admin.Restore();
        admin.Distrust = distrust;
        if (isLeaderDamaged) leader.RestartOn(leader.Volume);
    }

    /// <summary>A machine is gone for good. Its successor has another address.</summary>
    public void LoseMachine() => site.Retire(site.Pick(1)[0]);

    /// <summary>Some servers are down or cut off, and the operator takes the status at its word.</summary>
    public void Weaken()
    {
        var weak = site.Pick(Dice.Between(1, site.Majority - 1));
        foreach (var machine in weak)
        {
            if (Dice.Chance(0.4)) machine.Stop();
            else Center.Cut([machine], site.Pick(Dice.Between(1, site.Size - 1), except: machine));
        }

        Center.Wait(2);
        admin.Status.TakeAtItsWord(admin.Status.Read());
        Center.MendLinks();
        site.StartAll();
    }

    /// <summary>A power loss tears some logs and damages others, so that an election may wait.</summary>
    public void TearAndDamage()
    {
        var machines = site.Pick(site.Size);
        foreach (var machine in machines) machine.LosePower();
        foreach (var machine in machines[..(site.Majority - 1)]) machine.Volume.TryDamage();
        foreach (var machine in machines[^Dice.Between(1, site.Majority)..]) machine.Volume.Tear();
        site.StartAll();
    }

    private void CrashAgainAndAgain(SiteMachine machine)
    {
        Center.Note("sees a crash loop");
        for (var crashes = Dice.Between(2, 6); crashes > 0; crashes--)
        {
            Center.WaitUpTo(1);
            machine.RestartOn(machine.Volume);
        }
    }

    // From when the leader needs the entries for the new learner.
    private void HideLogForAMoment(SiteMachine leader)
    {
        Center.Await(() => leader.View.Members.Any(member => member.Role == MemberRole.Learner), seconds: 5);
        Center.Note("remounts a running volume");
        leader.Volume.Log.Faults.ReadErrorRate = 1;
        Center.WaitUpTo(2);
        leader.Volume.Log.Faults.Heal();
    }
}
