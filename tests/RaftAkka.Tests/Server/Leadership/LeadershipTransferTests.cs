using RaftAkka.Server.Leadership;
using RaftAkka.Server.Reads;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>Leadership transfer (dissertation §3.10) from Sam, whose log has two entries, to Ann.</summary>
public sealed class LeadershipTransferTests
{
    private readonly ServerFixture _sam = new(log: [5, 5], commit: 1, settings => settings with { Reads = ReadMode.Lease });
    private readonly Followers _followers;
    private readonly LeaderLease _lease;
    private readonly LeadershipTransfer _transfer;

    public LeadershipTransferTests()
    {
        _followers = new Followers(_sam.Members, At(2), _sam.MonotonicClock, TimeSpan.FromMilliseconds(250));
        _lease = new LeaderLease(_sam.Server, _sam.Members);
        _transfer = new LeadershipTransfer(_sam.Server, _followers, _lease);
    }

    [Fact]
    public void The_target_gets_TimeoutNow_once_when_it_has_the_whole_log()
    {
        _transfer.Begin(ServerFixture.Ann);
        Assert.Empty(_sam.SentTo(ServerFixture.Ann));

        Has(ServerFixture.Ann, 2);
        _transfer.TellIfCaughtUp();
        _transfer.TellIfCaughtUp();

        Assert.IsType<TimeoutNow>(Assert.Single(_sam.SentTo(ServerFixture.Ann)));
    }

    [Fact]
    public void Sending_TimeoutNow_revokes_the_lease()
    {
        _lease.OnRoundBegan(new ReadRound(1), _sam.MonotonicClock);
        _lease.OnPromised(ServerFixture.Bea, new ReadRound(1), milliseconds: 250);
        Assert.True(_lease.IsHeld);

        Has(ServerFixture.Ann, 2);
        _transfer.Begin(ServerFixture.Ann);

        Assert.False(_lease.IsHeld);
    }

    [Fact]
    public void After_an_election_timeout_the_transfer_fails_and_its_requester_learns_it()
    {
        _transfer.Begin(ServerFixture.Ann, (_sam.Cora, 7));
        _sam.Pass(249);
        Assert.False(_transfer.TryGiveUp());

        _sam.Pass(1);
        Assert.True(_transfer.TryGiveUp());
        Assert.False(_transfer.IsPending);
        Assert.Contains("ann did not catch up", _sam.Cora.Hears<LeadershipNotTransferred>().Facts, StringComparison.Ordinal);
    }

    private void Has(ServerId server, int matched)
    {
        Assert.True(_followers.TryFind(server, out var follower));
        follower.OnAccepted(At(matched));
    }
}
