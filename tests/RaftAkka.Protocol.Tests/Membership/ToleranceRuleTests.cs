namespace RaftAkka.Protocol.Tests.Membership;

/// <summary>If a cluster tolerates N failures, any N servers can stop and a write succeeds.</summary>
public sealed class ToleranceRuleTests
{
    private static readonly ServerId[] Servers = [.. "abcde".Select(name => new ServerId($"{name}"))];
    private static readonly ServerId Leader = Servers[0];

    // Every link between two followers.
    private static readonly (ServerId One, ServerId Other)[] Links =
        [.. Servers.Skip(1).SelectMany((one, at) => Servers.Skip(at + 2).Select(other => (one, other)))];

    [Theory]
    [InlineData("a", "a", 0)]
    [InlineData("a b", "a b", 0)]
    [InlineData("a b c", "a b c", 1)]
    [InlineData("a b c d", "a b c d", 1)]
    [InlineData("a b c d e", "a b c d e", 2)]
    [InlineData("a b c", "a b d", 1)]
    [InlineData("a b c", "a b c d e", 1)]
    [InlineData("a b c", "c d e", 1)]
    [InlineData("a", "a b c", 0)]
    public void Any_tolerated_failures_leave_a_cluster_that_writes(string before, string after, int atBest)
    {
        var committed = Logs.Members(before);
        var members = before == after ? committed : Logs.Joint(after, before);
        var promises = new List<int>();

        foreach (var fitness in AllFitnesses())
        {
            if (ToleranceRule.FailuresTolerated(members, committed, Leader, fitness) is not { } seen)
                continue;

            foreach (var broken in Subsets(Links))
            {
                var promised = ToleranceRule.WithBrokenLinks(seen, broken);
                promises.Add(promised);
                foreach (var stopped in Subsets(Servers).Where(stopped => stopped.Length <= promised))
                    Assert.True(Writes(members, fitness, broken, stopped), string.Join(' ', stopped));
            }
        }

        Assert.Equal(atBest, promises.Max());
    }

    [Theory]
    [InlineData("b-c", 1)]
    [InlineData("b-c c-d c-e", 1)]
    [InlineData("b-c d-e", 0)]
    [InlineData("b-c d-e f-g", 0)]
    public void All_broken_links_of_one_server_count_as_one_failure(string links, int left)
    {
        var broken = links.Split(' ').Select(link => (new ServerId(link[..1]), new ServerId(link[2..])));

        Assert.Equal(left, ToleranceRule.WithBrokenLinks(failures: 2, broken));
    }

    // Without the leader, any running voter may have the best log of those that it reaches. So some majority
    // must consist of servers that can each win its votes.
    private static bool Writes(
        Configuration members, Func<ServerId, Fitness> fitness, (ServerId, ServerId)[] broken,
        ServerId[] stopped)
    {
        bool Stores(ServerId server) => !stopped.Contains(server) && fitness(server) != Fitness.StoresNothing;
        bool Hears(ServerId one, ServerId other) =>
            !broken.Contains((one, other)) && !broken.Contains((other, one));
        bool IsFit(ServerId server) => Stores(server) && fitness(server) == Fitness.Full;

        if (IsFit(Leader)) return members.HasMajority(Stores);

        return stopped.Contains(Leader) && Subsets([.. Servers.Where(Stores)]).Any(group => group.Length > 0
            && group.All(candidate => IsFit(candidate) && DoubtRule.Elects(
                members, voter => group.Contains(voter) && Hears(candidate, voter),
                voter => group.Contains(voter) && Hears(candidate, voter) && IsFit(voter))));
    }

    private static IEnumerable<Func<ServerId, Fitness>> AllFitnesses() =>
        Enumerable.Range(0, (int)Math.Pow(3, Servers.Length)).Select(digits => (Func<ServerId, Fitness>)(
            server => (Fitness)(digits / (int)Math.Pow(3, Array.IndexOf(Servers, server)) % 3)));

    private static IEnumerable<T[]> Subsets<T>(T[] all) => Enumerable.Range(0, 1 << all.Length)
        .Select(bits => all.Where((_, at) => ((bits >> at) & 1) == 1).ToArray());
}
