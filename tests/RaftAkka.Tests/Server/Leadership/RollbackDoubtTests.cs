using RaftAkka.Server.Leadership;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>A follower had acknowledged nine entries before round 3 began.</summary>
public sealed class RollbackDoubtTests
{
    private static readonly RollbackDoubt Doubt = new(new ReadRound(3), At(9));

    private static readonly MessageHeader Header =
        new(ServerStory.Cluster, ServerStory.Group, ServerFixture.Ann, new Term(5));

    [Theory]
    [InlineData(3, 9, 2, 4, true)]
    [InlineData(2, 9, 2, 4, false)]
    [InlineData(3, 10, 2, 4, false)]   // Its entries of term 4 may agree up to the ninth.
    [InlineData(3, 12, 9, 0, true)]    // Its log ends before the conflict.
    [InlineData(3, 12, 10, 0, false)]
    public void Only_a_new_rejection_of_an_acknowledged_entry_proves_a_rollback(
        int round, int rejected, int conflict, int conflictTerm, bool proves) =>
        Assert.Equal(proves, Doubt.IsProvenBy(
            new AppendRejected(Header, Id(rejected, 5), Id(conflict, conflictTerm), new ReadRound(round))));

    [Theory]
    [InlineData(3, 9, true)]
    [InlineData(2, 9, false)]
    [InlineData(3, 8, false)]
    public void Only_a_new_acceptance_of_all_those_entries_refutes_it(int round, int matched, bool refutes) =>
        Assert.Equal(refutes, Doubt.IsRefutedBy(
            new AppendAccepted(Header, At(matched), new ReadRound(round))));
}
