using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Live;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Tests.Live;

namespace RaftAkka.Tool.Tests;

/// <summary>n1 may run on a copy, and withholds the address of n2.</summary>
public sealed class WithheldAddressTests
{
    private static readonly string[] Members = ["n1", "n2"];

    private static readonly ClusterStatus Status = Observed.Of(
        "n1", 3, Observed.Server("n1", "n1", Members, 9),
        new MemberStatus(new ServerId("n2"), "", null, "Its address is unknown here.") { IsAsked = false });

    [Fact]
    public async Task Status_does_not_wait_for_it()
    {
        var finder = new ServerFinder(
            call => call.Until!(Status) ? Task.FromResult(Status) : throw new TimeoutException());

        Assert.Same(Status, await finder.AllAsync(TimeSpan.FromMinutes(1)));
    }

    [Fact]
    public void The_table_does_not_call_it_unreachable()
    {
        using var output = new StringWriter();

        StatusTable.Write(ClusterReport.Of(Status), output, colours: false);

        Assert.Matches("n2 +- +not asked", output.ToString());
    }

    [Fact]
    public void The_live_page_reports_no_silence_and_no_move()
    {
        var (history, start) = (new ClusterHistory(new ClusterId("c"), null), DateTimeOffset.UnixEpoch);
        var answering = Observed.Server("n2", "n1", Members, 9);
        history.Add(Status with { Servers = [Status.Servers[0], answering] }, start);

        var first = history.Add(Status, start.AddSeconds(10));
        var n2 = history.Add(Status, start.AddSeconds(60)).Servers[1];

        Assert.DoesNotContain(first.Changes, change => change.Text.Contains("n2", StringComparison.Ordinal));
        Assert.Equal((false, 0), (n2.IsAsked, n2.SilentSeconds));
    }
}
