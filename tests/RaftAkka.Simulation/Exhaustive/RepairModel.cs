using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ModelState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// A cluster whose leader replaces members by itself. The model has no clock, so the leader may take any
/// members for silent, rightly or not, and the others for sound.
/// </summary>
internal abstract class RepairModel(Member[] founders, Bounds bounds)
    : RaftModel(founders, founders.Length, bounds)
{
    public const string Stuck = "the servers that the leader hears cannot commit its repair";

    private static readonly MemberHealth Sound = new(TimeSpan.Zero, Answers: true, IsSound: true);

    private static readonly MemberHealth Silent =
        new(TimeSpan.FromDays(1), Answers: false, IsSound: false);

    /// <summary>The leader starts a change, once for each view in which no guard forbids that.</summary>
    protected IEnumerable<Step> Replace(
        ModelState cluster, ModelServer leader, Member seat, MemberChange[] change, string reason)
    {
        if (Decide(leader, change) is not { } next) yield break;

        // The leader only picks a spare that it hears.
        var members = leader.Log.Members;
        var others = members.Members.Where(one => one.Id != leader.Id && one.Role != MemberRole.Replica);
        foreach (var silent in Row.Subsets(others.Select(one => one.Id)))
        {
            if (Rules.Obstacles(members, seat, id => silent.Contains(id) ? Silent : Sound).Any()) continue;

            var names = string.Join(", ", silent);
            var step = Append(
                cluster, leader, next, $"{leader.Id} does not hear {names}, and appends {next} {reason}");
            var canCommit = next.HasMajority(id => id != seat.Id && !silent.Contains(id));
            yield return canCommit ? step : step with { Broken = Stuck };
        }
    }
}
