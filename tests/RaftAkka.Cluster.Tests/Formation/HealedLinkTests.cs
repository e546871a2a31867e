using RaftAkka.Testing;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>Akka's system messages after a fault of the link between two actor systems.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HealedLinkTests : IDisposable
{
    private const string DotNetty = "DotNetty", Ours = "ours", WithSecret = "ours with a secret";

    private const string OurTransport =
        "akka.remote.dot-netty.tcp.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"\n";

    // As in 0.8.0, and in plain Akka.
    private const string NoAdapter = "akka.remote.dot-netty.tcp.applied-adapters = []\n";

    private const string ShortSilence =
        "akka.remote.transport-failure-detector { heartbeat-interval = 100 ms, "
        + "acceptable-heartbeat-pause = 1 s }\n";

    private readonly string _secret = ClusterSecret.NewText();
    private readonly Doorway _toAnn = new(), _toBob = new();

    [Theory]
    [InlineData(Ours, Dial.IsRefused), InlineData(Ours, Dial.IsClosed), InlineData(Ours, Dial.GetsNoAnswer)]
    [InlineData(WithSecret, Dial.GetsNonsense)]
    [InlineData(DotNetty, Dial.IsRefused), InlineData(DotNetty, Dial.IsClosed)]
    public async Task No_watch_is_lost_if_the_dials_of_one_end_fail(string transport, Dial fault)
    {
        var settings = SettingsOf(transport) + (fault == Dial.GetsNoAnswer ? ShortSilence : "");
        await using LinkEnd ann = new(_toAnn, settings), bob = new(_toBob, settings);
        var (anns, bobs, late) = (ann.Spawn(), bob.Spawn(), bob.Spawn());
        var (annsEnd, bobsEnd) = (await bob.WatchAsync(ann, anns), await ann.WatchAsync(bob, bobs));
        await AssertWatchesWorkAsync(ann, bob);

        Cut(toBob: fault, toAnn: Dial.Passes);
        await AwaitFailedDialsAsync(ann, bob, _toBob);
        ann.System.Stop(anns);
        bob.System.Stop(bobs);
        var lateEnd = await ann.WatchAsync(bob, late);
        await AwaitFailedDialsAsync(ann, bob, _toBob);
        _toBob.From(Dial.Passes);

        await Task.WhenAll(annsEnd, bobsEnd);
        await AssertWatchesWorkAsync(ann, bob);
        Assert.False(lateEnd.IsCompleted);
        bob.System.Stop(late);
        await lateEnd;
    }

    [Theory]
    [InlineData(Ours), InlineData(DotNetty)]
    public async Task An_end_forgets_its_numbers_with_a_peer_that_forgets_them(string transport)
    {
        await using LinkEnd ann = new(_toAnn, SettingsOf(transport));
        await using LinkEnd old = new(_toBob, SettingsOf(transport) + NoAdapter);
        await AssertWatchesWorkAsync(ann, old);

        Cut(toBob: Dial.IsRefused, toAnn: Dial.IsRefused);
        await Task.WhenAll(AwaitFailedDialsAsync(ann, old, _toBob), AwaitFailedDialsAsync(old, ann, _toAnn));
        _toAnn.From(Dial.Passes);
        _toBob.From(Dial.Passes);

        await AssertWatchesWorkAsync(ann, old);
    }

    [Theory]
    [InlineData(Ours, true), InlineData(Ours, false), InlineData(DotNetty, true), InlineData(DotNetty, false)]
    public async Task A_peer_that_restarts_after_a_crash_begins_with_new_numbers(
        string transport, bool dialsFirst)
    {
        await using LinkEnd ann = new(_toAnn, SettingsOf(transport));
        await using (LinkEnd crashed = new(_toBob, SettingsOf(transport)))
        {
            await AssertWatchesWorkAsync(ann, crashed);
            Cut(toBob: Dial.IsRefused, toAnn: Dial.IsRefused);
            await AwaitFailedDialsAsync(ann, crashed, _toBob);
        }

        _toAnn.From(Dial.Passes);
        await using LinkEnd bob = new(_toBob, SettingsOf(transport));

        await (dialsFirst ? AssertWatchesWorkAsync(bob, ann) : AssertWatchesWorkAsync(ann, bob));
    }

    public void Dispose()
    {
        _toAnn.Dispose();
        _toBob.Dispose();
    }

    private static async Task AssertWatchesWorkAsync(LinkEnd first, LinkEnd second)
    {
        await first.SeeActorsEndAsync(second);
        await second.SeeActorsEndAsync(first);
        Assert.False(first.HasQuarantined || second.HasQuarantined);
    }

    // The second dial begins only after Akka has handled the failure of the first.
    private static Task<bool> AwaitFailedDialsAsync(LinkEnd caller, LinkEnd other, Doorway door)
    {
        var (reported, accepted) = (caller.FailedDials, door.Failed);
        return Within.Eventually(
            "two dials have failed", () => caller.ReachesAsync(other),
            _ => caller.FailedDials >= reported + 2 || door.Failed >= accepted + 2);
    }

    private void Cut(Dial toBob, Dial toAnn)
    {
        _toBob.From(toBob);
        _toAnn.From(toAnn);
        _toBob.ResetConnections();
        _toAnn.ResetConnections();
    }

    private string SettingsOf(string transport) => transport switch
    {
        Ours => OurTransport,
        WithSecret => $"{OurTransport}raft.secret = \"{_secret}\"\n",
        _ => "",
    };
}
