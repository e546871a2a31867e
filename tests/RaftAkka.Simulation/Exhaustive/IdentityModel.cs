using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ModelState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Servers rejoin under new identities. A fault damages a log or empties a directory, on any server, also on
/// a majority or during a repair. Healing and <c>replace-empty</c> are on.
/// </summary>
/// <remarks>
/// A server asks any leader, also a deposed one, and gets its answer in the same step. Besides, a request
/// from an earlier start, made for the first members, may arrive at any time. A leader may promote a learner
/// that is far behind. A server may crash between its request and its new log. The only rollback is that of
/// a repaired server to the damaged directory with its reservation. An empty server founds no cluster: see
/// <see cref="FoundingModel"/>.
/// </remarks>
internal sealed class IdentityModel(int voters, Bounds bounds)
    : RepairModel([.. Enumerable.Range(0, voters).Select(Row.Member)], bounds)
{
    public const string Evicted = "a leader replaces a member that has its log";
    public const string SetAsideEarly = "a server gives up its files before its removal is committed";
    public const string IdWasted = "a server that has crashed after its admission needs another identity";

    private static readonly DiskId DiskOfEarlierStart = new(100);

    /// <summary>Whether a server takes its new identity only from a settled leader.</summary>
    public bool AwaitsCommit { get; init; } = true;

    public Func<DiskId, bool, Member, Claim> Claims { get; init; } = ReservationRule.Decide;

    protected override IEnumerable<Step> Faults(ModelState cluster, ModelServer server)
    {
        if (server.IsDamaged) yield break;

        var lost = new ModelServer(server.Id, server.Disk, server.Log.Prefix(0)) { HasLost = true };
        yield return new Step(cluster.AfterFault(lost with { IsDamaged = true }), $"{server.Id} is damaged");

        // The generation was in the directory, too.
        var empty = lost with { Id = Row.Name(server.Slot), Disk = new DiskId(server.Disk.Value + 2) };
        yield return new Step(cluster.AfterFault(empty), $"{server.Id} restarts with an empty directory");

        if (server.Id == empty.Id) yield break;

        var copy = lost with { Id = empty.Id, IsDamaged = true, CopiedReservation = server.Disk };
        yield return new Step(cluster.AfterFault(copy), $"{server.Id} gets a copy from before its admission");
    }

    protected override IEnumerable<Step> Changes(ModelState cluster, ModelServer leader)
    {
        foreach (var seat in leader.Log.Members.Members)
        {
            var server = cluster.Servers[Row.Slot(seat.Id)];
            if (!server.HasLost || server.Slot == leader.Slot) continue;

            if (leader.IsSettled || !AwaitsCommit)
                foreach (var step in Recognize(cluster, server, seat)) yield return step;
            if (!leader.IsSettled) continue;

            if (Rules.Join(FactsOf(server), seat) == JoinDecision.Asks)
                foreach (var step in Admit(cluster, leader, seat, Reserved(server), "on request"))
                    yield return step;
            if (Rules.IsCurrent(new LogIndex(1), leader.Log.History.LatestIndex))
                foreach (var step in Admit(cluster, leader, seat, DiskOfEarlierStart, "on a late request"))
                    yield return step;
            if (seat.Role == MemberRole.Learner && Holds(server, seat)
                && Decide(leader, [new MemberChange.SetRole(seat.Id, MemberRole.Voter)]) is { } next)
                yield return Append(cluster, leader, next, $"{leader.Id} promotes {seat.Id}");
        }
    }

    private IEnumerable<Step> Admit(
        ModelState cluster, ModelServer leader, Member seat, DiskId disk, string reason)
    {
        if (!HealingRules.IsNewDisk(disk, seat)) return [];

        var applicant = new Member(seat.Id, seat.Address, Disk: disk);
        var change = HealingRules.Admission(leader.Log.Members, seat, applicant, isSpare: false);
        var evicts = Holds(cluster.Servers[Row.Slot(seat.Id)], seat);
        return Replace(cluster, leader, seat, change, reason)
            .Select(step => evicts ? step with { Broken = Evicted } : step);
    }

    private IEnumerable<Step> Recognize(ModelState cluster, ModelServer server, Member seat)
    {
        var isCopy = server.CopiedReservation != DiskId.Unknown;
        var afterCrash = Claims(Reserved(server), false, seat);
        if (afterCrash == Claim.Granted || (!isCopy && Claims(Reserved(server), true, seat) == Claim.Granted))
            yield return RestartAs(cluster, server, seat);
        if (afterCrash == Claim.Spent)
            yield return new Step(
                cluster.With(server with { CopiedReservation = DiskId.Unknown }),
                $"{server.Id} gives up the reservation of an earlier start", isCopy ? null : IdWasted);
    }

    private static Step RestartAs(ModelState cluster, ModelServer server, Member seat) => new(
        cluster.With(new ModelServer(seat.Id, seat.Disk, server.Log.Prefix(0)) { HasLost = true }),
        $"{server.Id} sets its files aside, and restarts as {seat.Id}",
        cluster.Committed.Members.Removed.Contains(server.Id) ? null : SetAsideEarly);

    private static bool Holds(ModelServer server, Member seat) =>
        !server.IsDamaged && server.Id == seat.Id && server.Disk == seat.Disk;

    private static DiskId Reserved(ModelServer server) =>
        server.CopiedReservation == DiskId.Unknown ? new(server.Disk.Value + 1) : server.CopiedReservation;

    private static JoinFacts FactsOf(ModelServer server)
    {
        var hasLogOfPredecessor = server.Log.Members.Find(server.Id) is { } own && own.Disk != server.Disk;
        var data = server.IsDamaged ? OwnData.Damaged
            : server.Log.Length == 0 || hasLogOfPredecessor ? OwnData.Empty
            : OwnData.Intact;
        return new JoinFacts(server.Id, server.Disk, data) { Heals = true, ReplacesEmpty = true };
    }
}
