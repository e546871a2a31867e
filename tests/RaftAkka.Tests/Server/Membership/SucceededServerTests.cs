using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Membership;

/// <summary>Sam's id was removed, and the cluster has its next generation as a member.</summary>
public sealed class SucceededServerTests : ServerStory
{
    private static readonly ServerId Successor = new("sam.gen2");

    [Theory]
    [InlineData("sam:4053", "Keep it running")]
    [InlineData("elsewhere:4053", "Stop it")]
    public void A_notice_says_to_stop_an_empty_server_only_if_its_place_is_gone(string address, string advice)
    {
        Follows(term: 0);
        var view = new ClusterView(
            new Term(5), Ann.Id,
            [new(Ann.Id, Ann.Address), new(Bea.Id, Bea.Address), new(Successor, address)]);

        Ann.Says(new RemovalNotice(Ann.Header(5)) { View = view });
        Bea.Says(new RemovalNotice(Bea.Header(5)) { View = view });

        Assert.Contains(advice, Assert.Single(Status().Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sam:4053", "Keep it running")]
    [InlineData("elsewhere:4053", "Stop it")]
    public void So_does_a_removal_in_the_log(string address, string advice)
    {
        Follows(term: 5);
        var members = Configuration.Of([new(Ann.Id, Ann.Address), new(Successor, address)], [Sam]);
        var entry = LogEntry.Create(Id(1, 5), EntryKind.Configuration, ConfigurationCodec.Encode(members));

        Ann.Appends(term: 5, previous: EntryId.Zero, LogSlice.Of(entry), commit: 1);

        Assert.Contains(advice, Assert.Single(Status().Problems), StringComparison.Ordinal);
    }
}
