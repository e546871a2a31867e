using RaftAkka.Backups;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.TestKit.Worlds;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// An operator purges servers, stops them in order, and reads their status. Among the faults, only the other
/// checks apply. Afterwards the cluster and its target are sound, and so must be the backups.
/// </summary>
internal sealed class BackupOperations(World world, MemoryTarget target, BackupChecks checks, Dice dice)
{
    public const string NoGap = "a sound target has no gap";
    public const string StopLosesNothing = "after an orderly stop, latest has every write";
    public const string StatusIsTrue = "what the status calls restorable is restorable";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private bool _actsAtRandom = true;

    public int Purges { get; private set; }

    public int Stops { get; private set; }

    /// <summary>Whether the target must refuse full backups, so that none mends a gap.</summary>
    public bool RefusesFullBackups { get; private set; }

    private SimulatedServer[] Running => [.. world.Servers.Where(server => server.IsUp)];

    private TimeSpan LossMax => world.Settings.Node.BackupLossMax;

    /// <summary>Begins to act among the faults.</summary>
    public void Begin() => After(dice.Exponential(TimeSpan.FromSeconds(2)), () =>
    {
        if (!_actsAtRandom) return;

        var server = dice.Pick([.. world.Servers]);
        if (dice.Chance(0.5)) Purge(server, () => { });
        else Stop(server, then: server.Start);
        Begin();
    });

    public void End() => _actsAtRandom = false;

    /// <summary>Runs after the faults, and leaves all servers stopped.</summary>
    public void Check()
    {
        var user = new KeyValueUser(world, new KeyValueHistory(world), world.AddClient("eve"), process: 200);
        user.Answered = () => After(dice.Exponential(LossMax / 4), () => user.Put("e"));
        user.Put("e");

        foreach (var step in (Action[])[CheckStatusAfterLoss, checks.AwaitLatest, CheckPurges, CheckStop])
            if (!world.Violations.Any)
                step();
    }

    private void CheckStatusAfterLoss()
    {
        RefusesFullBackups = true;
        world.Run(4 * LossMax);
        if (checks.Catalogue.LatestRun is { } run && dice.Chance(0.7))
            target.Delete(dice.Pick(run.PiecesAfter(run.FullBackups[^1])).Path, default);

        // Each server lists the target within six times the loss.
        world.Run(10 * LossMax);
        foreach (var server in Running)
            if (StatusOf(server)?.LastRestorable is { } moment)
                CheckRestorable(server, moment);
        RefusesFullBackups = false;
    }

    // Retention may have passed a moment that a follower knows.
    private void CheckRestorable(SimulatedServer server, DateTimeOffset moment)
    {
        var catalogue = checks.Catalogue;
        var reached = catalogue.RestorableRuns.SelectMany(run => run.Pieces).Max(piece => piece.Time);
        var isListed = catalogue.Ranges.Any(range => range.From <= moment && moment <= range.Until);
        world.Violations.Require(
            isListed || (checks.HadWrongClock && moment <= reached)
                || catalogue.Ranges.All(range => moment < range.From),
            StatusIsTrue,
            $"{server.Name} says {BackupCatalogue.Text(moment)} of {string.Join(' ', target.Names)}");
        if (isListed && checks.HasOnlyCommitted()) checks.RestoreMoment(moment);
    }

    private void CheckPurges()
    {
        var history = checks.Catalogue.Head!.Id;
        foreach (var server in Running)
        {
            var hasEnded = false;
            Purge(server, () => hasEnded = true);
            world.RunUntil(() => hasEnded || !server.IsUp, Patience);
        }

        var areSound = world.Servers.All(server => server is { IsUp: true, IsDamaged: false });
        if (areSound && world.Leader is { } leader) Stop(leader, then: leader.Start);
        world.Run(10 * LossMax);
        world.Violations.Require(
            checks.Catalogue is { LatestRun: not null, Head.Id: var head } && head == history, NoGap,
            $"after {history}, the target has {string.Join(' ', target.Names)}");
    }

    // Together, or one after another. The user writes on for as long as a majority runs.
    private void CheckStop()
    {
        var spread = dice.Pick([TimeSpan.Zero, LossMax / 10, 5 * LossMax]);
        var stopping = Running.Length;
        foreach (var server in Running) After(dice.Exponential(spread), () => Stop(server, () => stopping--));
        world.RunUntil(() => stopping == 0, Patience);

        // The end of an earlier fault may have started a server again.
        if (world.Violations.Any || (stopping == 0 && Running.Length > 0)) return;

        var (committed, end) = (world.Protocol.CommittedIndex, checks.Catalogue.LatestRun?.Last.Index);
        world.Violations.Require(
            Running.Length == 0 && end >= committed, StopLosesNothing,
            $"{Running.Length} servers run, entry {committed} is committed, and latest ends at {end}");
        if (checks.HasOnlyCommitted()) checks.Restore(new RestoreGoal.Latest());
    }

    private void Purge(SimulatedServer server, Action ended)
    {
        if (!server.HasOpenedLog) return;

        Purges++;
        server.Purges(world.Protocol[server.Id].Submitted.LastIndex, _ => ended());
    }

    private void Stop(SimulatedServer server, Action then)
    {
        Stops++;
        server.StopsInOrder(then);
    }

    private ServerStatus? StatusOf(SimulatedServer server)
    {
        ServerStatus? status = null;
        server.Ask(new AskStatus(world.Cluster, world.Group), answer => status = (ServerStatus)answer);
        world.RunUntil(() => status is not null, LossMax);
        return status;
    }

    private void After(TimeSpan delay, Action action) =>
        world.Loop.Agenda.Plan(world.Loop.Now + delay, null, action);
}
