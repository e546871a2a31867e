using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ModelState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// A spare takes over from a voter that a leader finds silent. That voter may well run, vote and campaign,
/// and the spare may be far behind. No server loses data, so the bounds' faults do not matter.
/// </summary>
internal sealed class SpareModel(int voters, int spares, Bounds bounds)
    : RepairModel(Founders(voters, spares), bounds)
{
    public const string Shrunk = "the cluster has fewer voters than before";

    public Func<ServerId, ServerId, MemberChange[]> TakeOver { get; init; } = HealingRules.TakeOver;

    protected override IEnumerable<Step> Changes(ModelState cluster, ModelServer leader)
    {
        if (!leader.IsSettled) return [];

        var members = leader.Log.Members.Members;
        return
            from spare in members.Where(member => member.Role == MemberRole.Replica)
            from seat in members.Where(HealingRules.NeedsSpare)
            from step in Replace(cluster, leader, seat, TakeOver(seat.Id, spare.Id), "for a spare")
            let left = step.Next.Servers[leader.Slot].Log.Members.Members.Count(member => member.IsVoter)
            select left < voters ? step with { Broken = Shrunk } : step;
    }

    private static Member[] Founders(int voters, int spares) =>
    [
        .. Enumerable.Range(0, voters).Select(Row.Member),
        .. Enumerable.Range(voters, spares)
            .Select(slot => Row.Member(slot) with { Role = MemberRole.Replica }),
    ];
}
