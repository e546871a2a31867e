using RaftAkka.Protocol.Rules;
using Step = RaftAkka.Simulation.Exhaustive.Step<RaftAkka.Simulation.Exhaustive.ModelState>;

namespace RaftAkka.Simulation.Exhaustive;

/// <summary>
/// Votes with a doubt while the voters change. A fault is a crash that leaves a doubt. One server may lose
/// entries that way, all but the first; the others lose none. <see cref="DoubtModel"/> has fixed voters, but
/// more of them, and more kinds of crashes.
/// </summary>
/// <param name="before">The first voters, a letter each. The other servers are learners.</param>
/// <param name="after">The voters that any leader may change to.</param>
/// <param name="bounds">The bounds.</param>
internal sealed class JointDoubtModel(string before, string after, Bounds bounds)
    : RaftModel(Founders(before, after), Founders(before, after).Count(), bounds)
{
    private readonly MemberChange[] _change =
    [
        .. before.Except(after).Select(name => new MemberChange.Remove(new ServerId($"{name}"))),
        .. after.Except(before).Select(
            name => new MemberChange.SetRole(new ServerId($"{name}"), MemberRole.Voter)),
    ];

    public Func<Term, EntryId, EntryId?, bool> IsUpToDate { get; init; } = DoubtRule.IsUpToDate;

    /// <summary>Whether the term has a copy outside of the log.</summary>
    public bool KeepsTerm { get; init; } = true;

    protected override IEnumerable<Step> Faults(ModelState cluster, ModelServer server)
    {
        var started = new ModelServer(server.Id, server.Disk, server.Log)
        {
            Term = server.Term,
            Vote = server.Vote,
            Doubt = server.Term,
            HasLost = server.HasLost,
        };
        yield return new Step(cluster.AfterFault(started), $"{server.Id} restarts with a doubt");
        if (!server.HasLost && cluster.Servers.All.Any(other => other.HasLost)) yield break;

        for (var length = 1; length < server.Log.Length; length++)
        {
            var cut = started with { Log = server.Log.Prefix(length), HasLost = true };
            yield return new Step(
                cluster.AfterFault(KeepsTerm ? cut : cut with { Term = cut.Log.Last.Term }),
                $"{server.Id} restarts with a doubt, and has lost the entries after {length}");
        }
    }

    protected override IEnumerable<Step> Changes(ModelState cluster, ModelServer leader)
    {
        var hasChanged = leader.Log.History.LatestIndex.Value > 1;
        if (!hasChanged && Decide(leader, _change) is { } next)
            yield return Append(cluster, leader, next, $"{leader.Id} changes the members to {next}");
    }

    // The follower asks for the leader's last entry at once, when that demands the least.
    protected override ModelServer OnMatched(ModelServer follower, ModelServer leader, ModelLog sent)
    {
        if (follower.Doubt == Term.Zero) return follower;

        return IsUpToDate(follower.Doubt, sent.Last, follower.LeaderLog?.Last)
            ? follower with { Doubt = Term.Zero, LeaderLog = null }
            : follower with { LeaderLog = follower.LeaderLog ?? leader.Log };
    }

    private static IEnumerable<Member> Founders(string before, string after) => before.Union(after).Select(
        name => Row.Member(name - 'a') with
        {
            Role = before.Contains(name, StringComparison.Ordinal) ? MemberRole.Voter : MemberRole.Learner,
        });
}
