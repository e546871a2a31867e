using RaftAkka.Operations;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// One run of <c>recover</c>, for the groups of one server. It checks all their directories and asks once,
/// before it changes any. A repetition leaves alone what an interrupted run has finished.
/// </summary>
/// <param name="console">The streams.</param>
/// <param name="program">The program's name in advice.</param>
/// <param name="isConfirmed">Whether to ask no question.</param>
internal sealed class Recovery(ToolConsole console, string program, bool isConfirmed)
{
    private const string Losses = """
        Acknowledged writes that this server does not have are LOST. It cannot tell which writes those are.
        Entries of this server that were not committed yet take effect now.
        """
        + "\nAt the next start, a key-value store's revision jumps ahead, so that its fencing tokens do not "
        + "repeat, and watches end.\n"
        + "A journal's offsets jump likewise, and readers and writers that know of lost events fail.";

    private const string LossesOfDoubt = """
        It may also have lost entries of a later term that replaced its last ones.
        Its vote will count as if it had lost none. The members stay the same.
        """
        + "\nAcknowledged writes that only absent voters still have are then LOST. It cannot tell whether "
        + "there are any.\nIf the absent voters may still come back, start them instead.";

    /// <param name="directories">The directory of each group.</param>
    /// <param name="address">The server's new address; null to keep the one in each log.</param>
    public void Recover(IReadOnlyList<string> directories, string? address)
    {
        List<(string Directory, DataReport Report, LostQuorumPlan Plan)> groups =
        [
            .. from directory in directories
               let report = DataDirectory.Inspect(directory)
               select (directory, report, LostQuorum.Plan(report, address, DateTimeOffset.UtcNow)),
        ];
        var addresses = groups.Select(group => AddressIn(group.Plan)).Distinct().ToList();
        if (addresses.Count > 1)
            throw ToolException.Usage(
                $"The groups have this server at different addresses, {string.Join(" and ", addresses)}. "
                + "Nothing was changed. Specify the right one with --address.");

        var open = groups.FindAll(group => !IsRecovered(group.Report, group.Plan));
        foreach (var (directory, _, _) in groups.Except(open))
            console.Error.WriteLine($"{directory} is recovered already, and stays as it is.");
        foreach (var (directory, report, plan) in open) Announce(directory, report, plan);
        if (open.Count > 0) Confirm(Losses);

        RunAll(open.ConvertAll(
            group => new Step(group.Directory, () => LostQuorum.Run(group.Directory, group.Plan))));
        console.Error.WriteLine(
            $"ok, {groups[0].Plan.Identity.Server} is now a cluster of its own: start it, and add other "
            + $"servers with '{program} member add'. Only with raft.servers and "
            + "raft.healing.replace-empty = on, the old servers return by themselves once they are empty.");
    }

    /// <param name="directories">The directory of each group. At least one log must be doubtful.</param>
    public void EndDoubt(IReadOnlyList<string> directories)
    {
        var groups = directories.Select(path => (Path: path, Report: DataDirectory.Inspect(path))).ToList();
        var doubtful = groups.FindAll(group => group.Report.Doubt is not { Value: 0 });

        // Without a doubtful log, the plan of the first group is refused with that reason.
        var plans = doubtful.DefaultIfEmpty(groups[0])
            .Select(group => (group.Path, Plan: DoubtfulLog.Plan(group.Report))).ToList();
        foreach (var (directory, plan) in plans)
            console.Error.WriteLine(
                $"{directory} contains the data of server {plan.Identity.Server} of cluster "
                + $"{plan.Identity.Cluster}, last entry {plan.Last}.\nIts log is doubtful: it may have lost "
                + $"acknowledged entries after that one, of terms up to {plan.Doubt}.");
        Confirm(LossesOfDoubt);

        RunAll(plans.ConvertAll(
            group => new Step(group.Path, () => DoubtfulLog.Run(group.Path, group.Plan))));
        console.Error.WriteLine(
            $"ok, the log of {plans[0].Plan.Identity.Server} is no longer doubtful: start it");
    }

    private static string AddressIn(LostQuorumPlan plan) => plan.Members.Members[0].Address;

    // A start would have begun a later term than that of the recovery.
    private static bool IsRecovered(DataReport report, LostQuorumPlan plan) =>
        report.Members is { Members: [var only] } members
        && members.Recovery.Term == report.HardState.Term && members.Recovery.Term == report.Last.Term
        && only == plan.Members.Members[0];

    private static void RunAll(List<Step> steps)
    {
        steps.FirstOrDefault()?.Run();
        for (var done = 1; done < steps.Count; done++)
        {
            try
            {
                steps[done].Run();
            }
            catch (Exception e) when (Failures.Explain(e) is { } failure)
            {
                var finished = string.Join(" and ", steps.Take(done).Select(step => step.Directory));
                throw ToolException.Failed(
                    $"{finished} is done, but {steps[done].Directory} is not: {failure.Message}\nRepeat the "
                    + "command before you start the server. It leaves alone what is done.");
            }
        }
    }

    private void Announce(string directory, DataReport report, LostQuorumPlan plan)
    {
        var gone = plan.Gone.Count == 0 ? "all other servers" : string.Join(", ", plan.Gone);
        console.Error.WriteLine(
            $"{directory} contains the data of server {plan.Identity.Server} of cluster "
            + $"{plan.Identity.Cluster}, last entry {plan.Last}.\nIt becomes the only server of that "
            + $"cluster, at {AddressIn(plan)}. Removed permanently: {gone}.");
        if (InspectionText.LastOffset(report) is { } offset)
            console.Error.WriteLine($"The journal has the {offset}.");
    }

    private void Confirm(string losses)
    {
        console.Error.WriteLine(losses);
        if (isConfirmed) return;
        if (!console.InIsTerminal)
            throw ToolException.Usage(
                "Nothing was changed: there is no terminal for the confirmation. Use --yes to confirm.");

        console.Error.Write("Type 'yes' to continue: ");
        if (Console.ReadLine() != "yes") throw ToolException.Usage("Nothing was changed.");
    }

    private sealed record Step(string Directory, Action Run);
}
