using RaftAkka.Settings;

namespace RaftAkka.Tests.Server.Startup;

public sealed class FoundingPermitTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 5, 12, 0, 0, TimeSpan.Zero);

    private static readonly RaftNodeSettings Listed = WithMembers("ann:1,bea:1,cid:1");

    [Theory]
    [InlineData("2027-01-05"), InlineData("2027-01-11"), InlineData(" 2027-1-6 ")]
    [InlineData("2027-01-05T13:00:01+01:00"), InlineData("2027-01-12T12:00:00Z")]
    public void A_permit_counts_during_its_last_week(string text) => Assert.True(Permit(text).IsValid(Noon));

    [Theory]
    [InlineData("2027-01-04", "has expired"), InlineData("2027-01-05T12:00:00Z", "has expired")]
    [InlineData("2027-01-12", "over a week"), InlineData("9999-12-31", "over a week")]
    [InlineData("2027-01-12T12:00:01Z", "over a week"), InlineData("0001-01-01", "has expired")]
    [InlineData("23:59", "neither a date"), InlineData("true", "neither a date")]
    [InlineData("01/06/2027", "neither a date"), InlineData("latest", "neither a date")]
    [InlineData("2027-01-06 10:00", "neither a date")]
    public void Any_other_is_named_with_one_that_would_count(string text, string fault)
    {
        Assert.False(Permit(text).IsValid(Noon));
        Assert.Contains(fault, Permit(text).Advice(Noon), StringComparison.Ordinal);
        Assert.Contains("to 2027-01-06,", Permit(text).Advice(Noon), StringComparison.Ordinal);
    }

    [Fact]
    public void A_server_with_data_starts_whatever_its_permit_says() =>
        (Listed with { InitializeUntil = "yes" }).Validate();

    [Theory]
    [InlineData("127.0.0.1:1,localhost:2,[::1]:3", true), InlineData("127.0.0.1:1", true)]
    [InlineData("embedded.invalid:1", true)]
    [InlineData("127.0.0.1:1,bea:1", false), InlineData("ann:1", false)]
    public void Deployed_members_need_none_if_all_are_on_this_machine(string members, bool isValid)
    {
        Assert.Equal(isValid, new FoundingPermit(WithMembers(members), isDeployed: true).IsValid(Noon));
        Assert.True(new FoundingPermit(WithMembers(members), isDeployed: false).IsValid(Noon));
    }

    [Theory]
    [InlineData("127.0.0.{1..3}:1", true), InlineData("127.0.0.1:1", false), InlineData("n{1..3}:1", false)]
    public void A_deployed_application_needs_none_with_several_servers_on_loopback(string list, bool isValid)
    {
        var settings = Listed with { Members = [], Servers = [list], Founder = FounderKind.Application };

        Assert.Equal(isValid, new FoundingPermit(settings, isDeployed: true).IsValid(Noon));
        Assert.True(new FoundingPermit(settings, isDeployed: false).IsValid(Noon));
    }

    [Theory]
    [InlineData("n{1..3}:1", false, "AutoInitialize is false"), InlineData("dns:n:1", true, "dns:")]
    public void Nothing_overrides_a_prohibition_or_makes_dns_safe(string servers, bool mayBegin, string why)
    {
        var founder = mayBegin ? FounderKind.Application : FounderKind.Operator;
        var permit = new FoundingPermit(
            Listed with { Servers = [servers], Founder = founder, InitializeUntil = "2027-01-06" },
            isDeployed: false);

        Assert.False(permit.IsValid(Noon));
        Assert.Contains(why, permit.Advice(Noon), StringComparison.Ordinal);
    }

    private static FoundingPermit Permit(string text) =>
        new(Listed with { InitializeUntil = text }, isDeployed: true);

    private static RaftNodeSettings WithMembers(string addresses) => new()
    {
        Cluster = new("shop"),
        Server = new("n0"),
        DataDirectory = "data",
        Members = [.. addresses.Split(',').Select((one, at) => new MemberAddress(new($"n{at}"), one))],
    };
}
