namespace RaftAkka.Protocol.Membership;

/// <summary>What a server can do for its cluster now. The numbers are part of the wire format.</summary>
internal enum Fitness : byte
{
    /// <summary>It stores entries, votes, and can lead.</summary>
    Full = 0,

    /// <summary>
    /// It stores entries, but its log is doubtful or behind, or its state machine is failing.
    /// </summary>
    StoresOnly = 1,

    /// <summary>
    /// It is unresponsive, its disk accepts no entries, or its acknowledgements do not count.
    /// </summary>
    StoresNothing = 2,
}

/// <summary>
/// Computes how many arbitrary servers may stop while writes still succeed. The leader may be among them, so
/// the rest must include a majority of fully fit voters that can all reach each other.
/// </summary>
internal static class ToleranceRule
{
    /// <returns>Null if a write may fail even without further failures.</returns>
    /// <param name="members">The leader's configuration.</param>
    /// <param name="committed">The last committed one, which the next leader may still have.</param>
    /// <param name="leader">The leader.</param>
    /// <param name="fitness">The fitness of each server.</param>
    public static int? FailuresTolerated(
        Configuration members, Configuration committed, ServerId leader, Func<ServerId, Fitness> fitness)
    {
        if (fitness(leader) != Fitness.Full) return null;
        if (!members.HasMajority(voter => fitness(voter) != Fitness.StoresNothing)) return null;

        return Math.Max(0, members.VoterSets.Concat(committed.VoterSets).Min(
            set => set.Voters.Count(voter => fitness(voter) == Fitness.Full) - set.Majority));
    }

    /// <summary>
    /// Lowers the number of tolerated failures to account for broken links between followers.
    /// </summary>
    /// <param name="failures">The number that the leader has computed.</param>
    /// <param name="links">The pairs of voters that may be unable to reach each other.</param>
    public static int WithBrokenLinks(int failures, IEnumerable<(ServerId One, ServerId Other)> links)
    {
        // One end of each link counts as failed. The voters that remain all hear each other.
        var open = links.ToList();
        for (; open.Count > 0 && failures > 0; failures--)
        {
            var end = open.SelectMany(link => new[] { link.One, link.Other })
                .GroupBy(server => server).MaxBy(same => same.Count())!.Key;
            open.RemoveAll(link => link.One == end || link.Other == end);
        }

        return failures;
    }
}
