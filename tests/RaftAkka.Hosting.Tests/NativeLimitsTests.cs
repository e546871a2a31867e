using Akka.Configuration;
using RaftAkka.Hosting.Plans;

namespace RaftAkka.Hosting.Tests;

public sealed class NativeLimitsTests
{
    [Theory]
    [InlineData("Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote")]
    [InlineData("Other.Transport, Other")]
    [InlineData("Transport, other-transport")]
    [InlineData("Other.Transport, Other, Version=latest")]
    public void Another_transport_is_refused_with_the_way_out(string type)
    {
        var findings = Check(
            $"akka.remote {{ enabled-transports = [other], dot-netty.tcp.transport-class = \"{type}\" }}");

        Assert.Contains(type, Assert.Single(findings.Mistakes), StringComparison.Ordinal);
        Assert.Contains("use the build for .NET", findings.Mistakes[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("akka.remote.other")]
    [InlineData("my.transport")]
    public void A_transport_in_a_section_of_its_own_is_refused_if_it_is_enabled(string section)
    {
        var text = $"{section}.transport-class = \"Other.Transport, Other, Version=1.0.0.0\"";

        Assert.Single(Check($"{text}, akka.remote.enabled-transports = [\"{section}\"]").Mistakes);
        Assert.Empty(Check(text).Mistakes);
    }

    [Theory]
    [InlineData("akka.actor.serializers.other = \"Other.Serializer, Other\"")]
    [InlineData("akka.extensions = [\"Other.Extension, Other\"]")]
    public void A_type_of_another_assembly_is_a_warning(string text)
    {
        var findings = Check(text);

        Assert.Empty(findings.Mistakes);
        Assert.Contains("cannot load", Assert.Single(findings.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("raft.id = n1")]
    [InlineData("akka { loglevel = INFO, extensions = [], actor {} }")]
    [InlineData("akka.remote.dot-netty.tcp.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"")]
    public void Other_settings_pass(string text)
    {
        var findings = Check(text);

        Assert.Empty(findings.Mistakes.Concat(findings.Warnings));
    }

    [Fact]
    public void The_section_of_an_enabled_transport_counts_as_used()
    {
        var file = ConfigurationFactory.ParseString(
            "akka.remote.enabled-transports = [my.transport], my.transport.port = 1");
        var findings = new FileFindings();

        UnusedKeys.Find(file.Root, new HashSet<string>(), findings);

        Assert.Empty(findings.Warnings);
    }

    private static FileFindings Check(string text)
    {
        var findings = new FileFindings();
        NativeLimits.Check(ConfigurationFactory.ParseString(text).Root, findings);
        return findings;
    }
}
