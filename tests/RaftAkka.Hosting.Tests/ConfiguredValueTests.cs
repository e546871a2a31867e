using Microsoft.Extensions.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Hosting.Tests;

/// <summary>Values from appsettings.json and the environment.</summary>
public sealed class ConfiguredValueTests
{
    private readonly List<string> _mistakes = [];

    [Fact]
    public void The_spellings_of_dotnet_are_read()
    {
        var settings = Plan(
            ("Reads", "Lease"), ("Listen", null), ("Joins", "True"), ("SegmentBytes", "8M"),
            ("SessionTimeout", "24:00:00"), ("ClientIdleTimeout", "00:05"))!.Settings;

        Assert.Equal(
            (ReadMode.Lease, true, 8 << 20), (settings.Reads, settings.Joins, settings.SegmentBytes));
        Assert.Equal((24, 5), (settings.SessionTimeout.TotalHours, settings.ClientIdleTimeout.TotalMinutes));
    }

    [Theory]
    [InlineData("true")]
    [InlineData("null")]
    [InlineData("12:30")]
    [InlineData(" a\"${b} ")]
    public void A_password_stays_as_it_is(string password)
    {
        var options = Options(
            ("TLS:ENABLED", "yes"), ("TLS:CHECKHOST", "no"), ("Tls:Directory", "."),
            ("Tls:Certificate", "n1.pfx"), ("Tls:Authorities:0", "ca.pem"), ("Tls:Password", password));

        var tls = TlsSettings.From(options.Values.Config)!;

        Assert.Equal((password, false), (tls.Password, tls.ChecksHost));
        Assert.Equal(Path.GetFullPath("n1.pfx"), tls.Certificate);
    }

    [Theory]
    [InlineData("MEMBERS:N2", "h:3", "would rename the server")]
    [InlineData("DataDirectory", "~/raft", "only a shell")]
    public void A_value_that_would_mislead_is_a_mistake(string key, string value, string cause)
    {
        Assert.Null(Plan((key, value)));
        Assert.Contains(cause, Assert.Single(_mistakes), StringComparison.Ordinal);
    }

    [Fact]
    public void A_certificate_without_the_switch_is_a_mistake()
    {
        Assert.Null(Plan(("Tls:Certificate", "n1.pem")));
        Assert.Contains("so TLS would be off", Assert.Single(_mistakes), StringComparison.Ordinal);
    }

    private ServerPlan? Plan(params (string, string?)[] values) =>
        OptionPlans.Server([Options(values)], "raft", _mistakes);

    private static RaftOptions Options(params (string, string?)[] values)
    {
        var configuration = new ConfigurationBuilder();
        Add(("Cluster", "c"), ("Server", "n1"), ("DataDirectory", "d"));
        Add(("Members:n1", "h:1"), ("Members:n2", "h:2"));
        Add(values);
        var options = new RaftOptions { StateMachine = () => throw new NotSupportedException() };
        new ConfiguredOptions([new RaftRegistration("", HasServer: true)], configuration.Build())
            .Configure(options);
        return options;

        void Add(params (string Key, string? Value)[] source) => configuration.AddInMemoryCollection(
            source.Select(pair => KeyValuePair.Create($"Raft:{pair.Key}", pair.Value)));
    }
}
