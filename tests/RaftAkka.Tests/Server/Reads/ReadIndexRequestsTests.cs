using RaftAkka.Machine;
using RaftAkka.Server.Reads;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Reads;

/// <summary>Three requests with one read each have left, a second apart. A fourth read waits.</summary>
public sealed class ReadIndexRequestsTests
{
    private readonly ReadIndexRequests _requests = new();

    public ReadIndexRequestsTests()
    {
        for (var n = 1; n <= 4; n++)
        {
            _requests.Add(new QueuedRead(new RecordingActor(), n, default));
            if (n < 4) _requests.OnSent(new ReadId(n), TimeSpan.FromSeconds(n));
        }
    }

    [Fact]
    public void An_answer_covers_the_earlier_requests_and_no_later_one()
    {
        Assert.Equal([1, 2], Batches(_requests.TakeThrough(new ReadId(2))));
        Assert.Equal([3, 4], Batches(_requests.All));
    }

    [Fact]
    public void Only_reads_that_were_asked_for_become_overdue()
    {
        Assert.Equal([1, 2, 3], Batches(_requests.TakeOlder(TimeSpan.FromSeconds(3))));
        Assert.Equal([4], Batches(_requests.All));
    }

    [Fact]
    public void Reads_that_were_given_up_are_not_answered_later()
    {
        Assert.Equal([1, 2, 3, 4], Batches(_requests.TakeAll()));

        _requests.OnSent(new ReadId(4), TimeSpan.FromSeconds(4));

        Assert.Empty(_requests.TakeThrough(new ReadId(4)));
    }

    private static IEnumerable<long> Batches(IEnumerable<QueuedRead> reads) =>
        reads.Select(read => read.Batch);
}
