using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>The host's configuration asks for TLS in a section that the application does not read.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class UnreadSecretTests
{
    private readonly string _secret = ClusterSecret.NewText();

    [Theory]
    [InlineData("WithRaftCluster with servers", "RaftCluster:Secret", "SECRET")]
    [InlineData("WithRaftCluster with servers", "RaftCluster:SecretFile", "cluster.secret")]
    [InlineData("WithRaftCluster with servers", "RaftCluster:Tls:Enabled", "true")]
    [InlineData("WithRaftCluster as a client", "RaftCluster:Tls:Revoked", "ca.crl")]
    [InlineData("WithRaftCluster with a section", "Raft:Secret", "SECRET")]
    [InlineData("WithRaftPersistence", "RaftCluster:Secret", "SECRET")]
    [InlineData("WithRaftInSharedSystem", "Raft:Secret", "SECRET")]
    [InlineData("WithRaft", "RaftCluster:Secret", "SECRET")]
    [InlineData("AddRaft", "RaftCluster:Secret", "SECRET")]
    public async Task The_start_fails_also_on_loopback(string way, string key, string value)
    {
        await using var site = SiteWith($"{key}={value.Replace("SECRET", _secret)}");

        var failure =
            await Assert.ThrowsAsync<RaftConfigurationException>(() => Ways.Named(way).StartAsync(site));

        var named = string.Join(':', key.Split(':')[..2]);
        Assert.Contains($"{named} is set, but this application does not read it", failure.Message);
        Assert.DoesNotContain(_secret, failure.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(site.Data));
    }

    [Theory]
    [InlineData("RaftCluster:Secret=SECRET", "akka.raft-cluster.secret = SECRET")]
    [InlineData("RaftCluster:Tls:Enabled=false", "")]
    [InlineData("Raft:Secret=hunter2", "")]
    public async Task The_application_may_pass_it_on_or_have_a_secret_of_its_own(string setting, string hocon)
    {
        await using var site = SiteWith(setting.Replace("SECRET", _secret), hocon.Replace("SECRET", _secret));

        await Ways.Named("WithRaftCluster with servers").StartAsync(site);

        Assert.True(Directory.Exists(site.Data));
    }

    [Fact]
    public async Task A_plain_actor_system_refuses_a_secret_that_its_transport_ignores()
    {
        const string Akkas = "Akka.Remote.Transport.DotNetty.TcpTransport, Akka.Remote";
        await using var site = SiteWith(
            "Shop:Name=shop",
            $"raft.secret = {_secret}, {TcpSettings.Section}.transport-class = \"{Akkas}\"");

        var failure = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Ways.Named("a plain ActorSystem").StartAsync(site));

        Assert.Contains("A secret is set, but the transport", failure.Message, StringComparison.Ordinal);
    }

    private static Site SiteWith(string setting, string hocon = "") =>
        new("127.0.0.1", FreePorts.Find(1).Single()) { Settings = [setting], Hocon = hocon };
}
