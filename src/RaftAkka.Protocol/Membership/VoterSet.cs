using System.Collections.Immutable;

namespace RaftAkka.Protocol.Membership;

/// <summary>A set of voters, and its majorities.</summary>
internal sealed class VoterSet
{
    /// <summary>Creates a set of voters, in any order.</summary>
    /// <exception cref="ArgumentException">There are no voters, or one occurs twice.</exception>
    public VoterSet(IEnumerable<ServerId> voters)
    {
        // Sorted, so that iterating over the voters is deterministic.
        Voters = [.. voters.Order()];
        if (Voters.IsEmpty) throw new ArgumentException("a cluster needs at least one voter", nameof(voters));
        if (Voters.Distinct().Count() != Voters.Length)
            throw new ArgumentException($"a voter occurs twice: {string.Join(", ", Voters)}", nameof(voters));
    }

    /// <summary>The voters, sorted by id.</summary>
    public ImmutableArray<ServerId> Voters { get; }

    /// <summary>The number of voters in a majority.</summary>
    public int Majority => Voters.Length / 2 + 1;

    /// <summary>Whether a server is a voter.</summary>
    public bool Contains(ServerId server) => Voters.Contains(server);

    internal static bool AreSame(VoterSet? one, VoterSet? other) =>
        one is null || other is null ? one == other : one.Voters.SequenceEqual(other.Voters);

    /// <summary>Whether the voters that agree are a majority.</summary>
    public bool HasMajority(Func<ServerId, bool> agrees)
    {
        ArgumentNullException.ThrowIfNull(agrees);

        var count = 0;
        foreach (var voter in Voters)
            if (agrees(voter)) count++;
        return count >= Majority;
    }

    /// <summary>The highest index that is durable on a majority.</summary>
    public LogIndex OnMajority(Func<ServerId, LogIndex> durableOn)
    {
        ArgumentNullException.ThrowIfNull(durableOn);

        Span<LogIndex> indexes = Voters.Length <= 16 ? stackalloc LogIndex[Voters.Length] : new LogIndex[Voters.Length];
        for (var i = 0; i < indexes.Length; i++) indexes[i] = durableOn(Voters[i]);
        indexes.Sort();
        return indexes[^Majority];
    }
}
