using RaftAkka.Client;
using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Tool.Output;

namespace RaftAkka.Simulation.Operating;

/// <summary>
/// Reads a site's status, and does what it advises. Beyond that, the operator only knows what a person would:
/// which machines are gone for good, and which volume belongs where.
/// </summary>
internal sealed class SiteOperator
{
    private static readonly TimeSpan HelpsWithin = TimeSpan.FromSeconds(60);

    // Each new leader needs ten seconds before it names a silent voter.
    private static readonly TimeSpan BetweenTrials = TimeSpan.FromSeconds(15);

    private readonly ClusterSite _site;
    private TimeSpan _nextTrial;

    public SiteOperator(ClusterSite site)
    {
        _site = site;
        Tool = new SiteClient(site, "tool");
        Status = new StatusChecks(site, Tool);
    }

    public SiteClient Tool { get; }

    public StatusChecks Status { get; }

    /// <summary>The probability that the operator tries the tolerated failures of a status.</summary>
    public double Distrust { get; set; } = 0.15;

    private DataCenter Center => _site.Center;

    /// <summary>
    /// Follows the advice until the site is at full strength, and checks that it has kept its writes.
    /// </summary>
    public void Restore()
    {
        var (deadline, status) = (Center.Now + HelpsWithin, Look());
        while (!Status.IsUpToDate || !IsWell(status))
        {
            Center.Require(
                Center.Now < deadline, OperatorPromises.AdviceHelps, () => StatusChecks.Text(status));
            Center.WaitUpTo(1);
            status = Look();
        }

        string[] acknowledged = [.. _site.Acknowledged];
        var last = Write(count: 1)[0];
        var holder = _site.Machines.First(machine => machine.Holds(last));
        var lost = acknowledged.Where(key => !holder.Holds(key)).ToList();
        Center.Require(
            lost.Count == 0, OperatorPromises.WritesStay,
            () => $"{holder.Name} lacks {string.Join(' ', lost)}");
    }

    /// <summary>Follows the advice for a while.</summary>
    public void Tend(double seconds)
    {
        var end = Center.Now + TimeSpan.FromSeconds(seconds);
        while (Center.Now < end)
        {
            Look();
            Center.WaitUpTo(1);
        }
    }

    /// <summary>Writes to a cluster that has to serve.</summary>
    public List<string> Write(int count)
    {
        var keys = Tool.Put(_site.Seeds, count, seconds: 10);
        Center.Require(
            keys.Count == count, OperatorPromises.AdviceHelps, () => $"{_site.Name} takes no write");
        _site.Acknowledged.AddRange(keys);
        return keys;
    }

    // The report of a split stays for a day.
    private bool IsWell(ClusterStatus status) => status.FailuresTolerated == (_site.Size - 1) / 2
        && status.Servers.Count == _site.Size && _site.Machines.Count == _site.Size
        && status.Servers.All(server => server is { IsVoter: true, Status.Healing: HealingStep.None }
            && server.Problems.All(IsReportOfSplit));

    private static bool IsReportOfSplit(string problem) =>
        Advice.SecondCluster.IsIn(problem) || Advice.UnknownLeader.IsIn(problem);

    private ClusterStatus Look()
    {
        foreach (var machine in _site.Machines.Where(machine => machine.Failure is not null))
            OnFailed(machine);

        var status = Status.Read();
        var hasActed = FollowServers(status) || FollowVerdict(status);
        if (hasActed || Center.Now < _nextTrial || !Center.Dice.Chance(Distrust)) return status;

        Status.TakeAtItsWord(status);
        _nextTrial = Center.Now + BetweenTrials;
        return status;
    }

    // The error of a foreign log says to correct the data directory. Otherwise a service manager restarts it.
    private void OnFailed(SiteMachine machine)
    {
        if (machine.Failure is not UnusableLogException { Owner: not null } || !TryMount(machine))
            machine.Start();
    }

    private bool FollowServers(ClusterStatus status)
    {
        var hasActed = false;
        foreach (var machine in _site.Pick(_site.Machines.Count))
            hasActed |= Follow(machine, StatusChecks.ProblemsOf(machine, status));
        return hasActed;
    }

    private bool Follow(SiteMachine machine, IReadOnlyList<string> problems)
    {
        if (Advice.Init.IsIn(problems))
        {
            Center.Note("runs init", machine.Name);
            Tool.Init(machine.Address);
        }
        else if (Advice.KeepDisk.IsIn(problems) || Advice.RemovedWithMajority.IsIn(problems))
        {
            Center.Note("stops a server, and keeps its disk", machine.Name);
            _site.Retire(machine);
        }
        else if (Advice.Removed.IsIn(problems) || Advice.ToldOfRemoval.IsIn(problems))
        {
            Center.Note("deletes a removed server", machine.Name);
            _site.Retire(machine);
        }
        else if (Advice.MountOrReplaceEmpty.IsIn(problems))
        {
            if (!TryMount(machine)) ReplaceEmpty(machine, machine.Volume);
        }
        else if (Advice.ForeignData.IsIn(problems) || Advice.NoPlace.IsIn(problems))
        {
            if (!TryMount(machine)) ReplaceEmpty(machine, new Volume(Center));
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>Mounts the right volume on a machine, and on the one that has it by mistake.</summary>
    /// <returns>Whether the machine had a wrong one.</returns>
    public bool TryMount(SiteMachine machine)
    {
        if (machine.RightVolume is not { } right || !_site.Machines.Contains(machine)) return false;

        Center.Note("mounts the right volume", machine.Name);
        machine.Stop();
        if (_site.Machines.FirstOrDefault(other => other.Volume == right) is { RightVolume: { } its } swapped)
            swapped.RestartOn(its);
        machine.RestartOn(right);
        return true;
    }

    private void ReplaceEmpty(SiteMachine machine, Volume empty)
    {
        Center.Note("turns replace-empty on", machine.Name);
        machine.ReplacesEmpty = true;
        machine.RestartOn(empty);
    }

    private bool FollowVerdict(ClusterStatus status)
    {
        var problems = StatusChecks.Answers(status).SelectMany(answer => answer.Problems).ToList();
        var gone = status.Servers.Where(server => _site.Machines.All(one => one.Address != server.Address))
            .Select(server => server.Server).OfType<ServerId>().ToList();
        if (gone.Where(voter => Advice.RemoveIfGone(voter).IsIn(problems)).ToList() is [var silent, ..])
        {
            Center.Note("removes a silent voter", silent.Value);
            Tool.Remove(silent);
            return true;
        }

        // Each machine that is not gone runs, so the advice to start the absent voters does not apply.
        if (Advice.EndDoubt.IsIn(problems) && _site.Machines.All(machine => machine.Host is not null))
            return EndDoubts(status);
        if (!status.IsServing || _site.Machines.Count >= _site.Size) return false;

        Center.Note("adds a machine");
        _site.Add(new Volume(Center)).Start();
        return true;
    }

    private bool EndDoubts(ClusterStatus status)
    {
        var doubtful = _site.Machines
            .Where(one => Advice.Doubtful.IsIn(StatusChecks.ProblemsOf(one, status))).ToList();
        foreach (var machine in doubtful)
        {
            machine.Stop();
            if (machine.Volume.Tool.TryEndDoubt()) Center.Note("runs recover --end-doubt", machine.Name);
            machine.Start();
        }

        return doubtful.Count > 0;
    }

    /// <summary>
    /// Waits for the verdict NO QUORUM, and recovers the survivor with the newest last entry, as the manual
    /// says. Call if a majority is taken for lost.
    /// </summary>
    public SiteMachine Recover()
    {
        var deadline = Center.Now + HelpsWithin;
        while (Status.Read() is var status
            && ClusterReport.Of(status) is not { Quorum: false, IsUnknown: false, MajorityAnswers: false })
            Center.Require(
                Center.Now < deadline, OperatorPromises.AdviceHelps, () => StatusChecks.Text(status));

        foreach (var machine in _site.Machines) machine.Stop();
        var survivor = _site.Machines.MaxBy(machine => machine.Volume.Tool.Inspect().Last)!;
        Center.Note("runs recover", survivor.Name);
        var isRecovered = survivor.Volume.Tool.TryRecover(address: null);
        Center.Require(isRecovered, OperatorPromises.AdviceHelps, () => "recover fails");

        // The command warns that the others are lost.
        _site.Acknowledged.RemoveAll(key => !survivor.Holds(key));
        _site.StartAll();
        return survivor;
    }
}
