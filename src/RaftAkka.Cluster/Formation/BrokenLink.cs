namespace RaftAkka.Cluster.Formation;

/// <summary>Two members of which at least one misses the other, and which of them has to stop.</summary>
internal sealed record BrokenLink(string Spared, string Evicted)
{
    /// <summary>Evicts the end without a server. If both have one or neither has, the younger end.</summary>
    /// <param name="members">All members, oldest first. Links to other nodes do not count.</param>
    /// <returns>Null unless all members report, and exactly one link is broken.</returns>
    public static BrokenLink? OnlyOneAmong(IReadOnlyList<MemberLinks> members)
    {
        if (members.Any(member => member.Report is null)) return null;

        var broken = members.SelectMany((older, at) => members.Skip(at + 1)
            .Where(younger => older.Misses(younger.Name) || younger.Misses(older.Name))
            .Select(younger => Between(older, younger)));
        return broken.Take(2).ToList() is [var only] ? only : null;
    }

    /// <returns>Null if the node is neither end.</returns>
    public string? PeerOf(string node) => node == Spared ? Evicted : node == Evicted ? Spared : null;

    private static BrokenLink Between(MemberLinks older, MemberLinks younger) =>
        younger.Report!.HostsServer && !older.Report!.HostsServer
            ? new(Spared: younger.Name, Evicted: older.Name)
            : new(Spared: older.Name, Evicted: younger.Name);
}
