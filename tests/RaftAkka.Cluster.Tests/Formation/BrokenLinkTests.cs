using System.Numerics;
using RaftAkka.Cluster.Formation;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class BrokenLinkTests
{
    // A pattern has a bit for each pair of members. A member's name is its rank by age.
    [Theory]
    [InlineData(3, true, true), InlineData(3, true, false), InlineData(3, false, true)]
    [InlineData(5, true, true), InlineData(5, true, false), InlineData(5, false, true)]
    public void Of_all_patterns_only_a_single_broken_link_evicts_a_member(
        int count, bool olderMisses, bool youngerMisses)
    {
        var ranks = Enumerable.Range(0, count).ToList();
        var pairs = ranks.SelectMany(old => ranks.Skip(old + 1).Select(young => (old, young))).ToList();

        Assert.All(Enumerable.Range(0, 1 << pairs.Count), pattern =>
        {
            var broken = pairs.Where((_, bit) => (pattern & (1 << bit)) != 0).ToList();
            var members = ranks.ConvertAll(rank => Member(rank, hostsServer: true, ranks.Where(other =>
                (olderMisses && broken.Contains((rank, other)))
                || (youngerMisses && broken.Contains((other, rank))))));

            Assert.Equal(
                BitOperations.IsPow2(pattern) ? new($"{broken[0].old}", $"{broken[0].young}") : null,
                BrokenLink.OnlyOneAmong(members));
        });
    }

    [Theory]
    [InlineData(true, true, "1"), InlineData(false, false, "1")]
    [InlineData(true, false, "1"), InlineData(false, true, "0")]
    public void The_end_without_a_server_goes_first_and_else_the_younger(bool old, bool young, string goes) =>
        Assert.Equal(goes, BrokenLink.OnlyOneAmong([Member(0, old, 1), Member(1, young, 0)])?.Evicted);

    [Fact]
    public void A_link_to_a_former_member_does_not_count() => Assert.Equal(
        new BrokenLink("0", "1"), BrokenLink.OnlyOneAmong([Member(0, true, 1, 9), Member(1, true, 9)]));

    [Theory, InlineData("client", false, 0), InlineData("server\nakka.tcp://a@b:1#2\nc", true, 2)]
    public void A_report_keeps_its_stored_form(string text, bool hostsServer, int missed)
    {
        var report = LinkReport.Parse(text)!;

        Assert.Equal((text, hostsServer, missed), (report.Text, report.HostsServer, report.Missed.Count));
    }

    [Theory, InlineData(""), InlineData("3\nserver")]
    public void An_unknown_format_is_no_report(string text) => Assert.Null(LinkReport.Parse(text));

    private static MemberLinks Member(int rank, bool hostsServer, params IEnumerable<int> missed) =>
        new($"{rank}", new LinkReport(hostsServer, missed.Select(other => $"{other}").ToHashSet()));
}
