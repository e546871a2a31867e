using RaftAkka.Server.Healing;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Healing;

/// <summary>How a leader collects the digests of one comparison.</summary>
public sealed class DigestRoundTests
{
    private static readonly Digest Hashed = new() { Hash = "abc" };

    private readonly ServerFixture _sam = new(log: [5], commit: 1);
    private readonly LeaderFixture _leader;
    private readonly DigestRound _round;

    public DigestRoundTests()
    {
        _leader = new LeaderFixture(_sam);
        var ask = new AskDigest(_sam.Server.Header, Round: 1, At(1));
        _round = new DigestRound(_sam.Server, _leader.Followers, ask, [ServerStory.Sam, Ann, Bea]);
    }

    [Fact]
    public void A_round_ends_with_the_first_answer_of_each_of_its_servers()
    {
        _round.Add(Ann, Hashed);
        _round.Add(Ann, Digest.None("it repeats itself"));
        _round.Add(new ServerId("stranger"), Hashed);
        _round.Add(Bea, Hashed);
        Assert.False(_round.HasEnded);

        _round.Add(ServerStory.Sam, Hashed);

        Assert.True(_round.HasEnded);
        Assert.Equal(Hashed, _round.Digests[Ann]);
    }

    [Fact]
    public void A_follower_without_a_digest_is_asked_again_after_an_election_timeout()
    {
        PursuesAfter(0);
        _round.Add(Ann, Hashed);
        PursuesAfter(499);
        Assert.Single(_sam.SentTo(Bea));

        PursuesAfter(1);

        Assert.Same(_round.Ask, Assert.Single(_sam.SentTo(Bea)));
        Assert.Single(_sam.SentTo(Ann));
        Assert.Empty(_sam.SentTo(ServerStory.Sam));
    }

    [Fact]
    public void After_the_first_hash_the_others_have_ten_times_as_long_and_five_seconds()
    {
        PursuesAfter(100);
        _round.Add(Ann, Hashed);

        PursuesAfter(5999);
        Assert.False(_round.HasEnded);

        PursuesAfter(1);
        Assert.Equal(Digest.NotNow("it lags, or its digest took too long"), _round.Digests[Bea]);
    }

    [Fact]
    public void An_answer_without_a_hash_sets_no_deadline()
    {
        _round.Add(Ann, Digest.None("its state machine is suspended"));

        PursuesAfter(60_000);

        Assert.Equal([Ann], _round.Digests.Keys);
    }

    [Fact]
    public void A_follower_that_has_not_reported_is_not_asked()
    {
        _round.Pursue();

        Assert.Equal(Digest.NotNow("it is catching up"), _round.Digests[Bea]);
        Assert.Empty(_sam.SentTo(Bea));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void Silence_is_temporary_only_if_it_began_during_the_round(bool wasAsked)
    {
        if (wasAsked) PursuesAfter(0);
        _sam.Pass(500);

        _round.Pursue();

        Assert.Equal("it does not answer the leader", _round.Digests[Ann].Problem);
        Assert.Equal(wasAsked, _round.Digests[Ann].IsTemporary);
    }

    private void PursuesAfter(int milliseconds)
    {
        _sam.Pass(milliseconds);
        _leader.Hears(Ann);
        _leader.Hears(Bea);
        _round.Pursue();
    }
}
