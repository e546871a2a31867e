using RaftAkka.Client;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Simulation.Operating;

/// <summary>Reads a site's status, and compares it with what is true.</summary>
internal sealed class StatusChecks(ClusterSite site, SiteClient tool)
{
    // The time in which a leader notices a change, with room for a slow network.
    private static readonly TimeSpan NoticedAfter = TimeSpan.FromSeconds(1);

    private TimeSpan _readAt;

    private DataCenter Center => site.Center;

    /// <summary>The reports of members and of other servers.</summary>
    public static IEnumerable<ServerStatus> Answers(ClusterStatus status) =>
        status.Servers.Select(server => server.Status).OfType<ServerStatus>().Concat(status.Outsiders);

    public static ServerStatus? AnswerOf(SiteMachine machine, ClusterStatus status) =>
        Answers(status).FirstOrDefault(answer => answer.Address == machine.Address);

    public static IReadOnlyList<string> ProblemsOf(SiteMachine machine, ClusterStatus status) =>
        AnswerOf(machine, status)?.Problems ?? [];

    public static string Text(ClusterStatus status) => $"{status}; tolerates {status.FailuresTolerated}"
        + string.Concat(
            from answer in Answers(status)
            from problem in answer.Problems
            select $"\n  {answer.Server} at {answer.Address}: {problem}");

    /// <summary>
    /// Whether the servers had the time to notice every change before the last status was read.
    /// </summary>
    public bool IsUpToDate => _readAt - Center.LastChange >= NoticedAfter;

    public ClusterStatus Read()
    {
        _readAt = Center.Now;
        var seeds = site.Seeds;
        var running = site.Machines.Where(machine => seeds.Contains(machine.Address))
            .Select(machine => (Machine: machine, Actor: machine.Receiver(RaftNode.SessionsName))).ToList();

        var status = tool.Status(seeds);

        Center.World.Events.Add("operator", "reads:", Text(status));
        foreach (var (machine, actor) in running)
            Center.Require(
                actor is null || actor != machine.Receiver(RaftNode.SessionsName)
                    || AnswerOf(machine, status) is not null,
                OperatorPromises.NobodyIsHidden,
                () => $"{machine.Name} runs, and the status is: {Text(status)}");
        return status;
    }

    /// <summary>
    /// Stops as many servers as a status that was just read allows, writes, and starts them again.
    /// </summary>
    public void TakeAtItsWord(ClusterStatus status)
    {
        if (status.FailuresTolerated is not { } failures || !IsUpToDate) return;

        // The leader's failure is the hardest to survive.
        var leaderFirst = Center.Dice.Chance(0.7);
        var stopped = site.Pick(site.Machines.Count).Where(machine => machine.Host is not null)
            .OrderByDescending(machine => leaderFirst && machine.Leads).Take(failures).ToList();
        var names = string.Join(' ', stopped.Select(machine => machine.Name));
        Center.Note($"tries {failures} tolerated failures", names);
        stopped.ForEach(machine => machine.Stop());

        var written = tool.Put([.. site.Machines.Select(machine => machine.Address)], count: 1, seconds: 10);

        Center.Require(
            written.Count == 1, OperatorPromises.ToleranceIsTrue,
            () => $"no write succeeds without [{names}], after the status: {Text(status)}");
        site.Acknowledged.AddRange(written);
        stopped.ForEach(machine => machine.Start());
    }
}
