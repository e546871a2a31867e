using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Sessions;

namespace RaftAkka.Tests.Sessions;

public sealed class OpenRequestsTests
{
    private readonly ClientHost _host = new("h1", registrationsMax: 1, TimeSpan.Zero);
    private readonly OpenRequests _requests = new(new ReadQuota(long.MaxValue));

    public OpenRequestsTests()
    {
        _requests.Begin(1, new OpenRequest(ActorRefs.Nobody, Observed: null, _host, Bytes: 100));
        _requests.Begin(2, new OpenRequest(ActorRefs.Nobody, Observed: null, _host, Bytes: 30) { IsLongPoll = true });
    }

    [Fact]
    public void An_answered_poll_makes_no_room_for_other_requests()
    {
        Assert.True(_requests.TryEnd(2, out _));

        Assert.Equal((0, 1, 100), (_requests.Polls, _requests.Count, _host.Bytes));
    }

    [Fact]
    public void A_client_that_leaves_returns_exactly_the_bytes_that_it_took_from_its_host()
    {
        _requests.EndAll();

        Assert.False(_requests.TryEnd(1, out _));
        Assert.Equal(0, _host.Bytes);
    }
}
