using RaftAkka.Server.Leadership;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

public sealed class PeerProgressTests
{
    private readonly PeerProgress _ann = new(ServerFixture.Ann, last: At(20), TimeSpan.Zero);

    [Theory]
    [InlineData(8)]
    [InlineData(9)]
    public void A_late_or_repeated_acceptance_is_no_news(int matched)
    {
        Assert.True(_ann.OnAccepted(At(9)));

        Assert.False(_ann.OnAccepted(At(matched)));
        Assert.Equal(At(9), _ann.Match);
    }

    [Fact]
    public void Replication_continues_right_after_an_installed_snapshot()
    {
        _ann.StartInstalling(Snapshot(9, 4), TimeSpan.Zero);

        _ann.OnAccepted(At(9));

        Assert.Equal(At(10), _ann.Next);
    }

    [Fact]
    public void After_a_rollback_no_entry_counts_as_stored()
    {
        _ann.OnAccepted(At(9));

        _ann.OnRolledBack();

        Assert.Equal((At(0), PeerMode.Probing), (_ann.Match, _ann.Mode));
    }
}
