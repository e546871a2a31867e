using System.Security.Cryptography.X509Certificates;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Testing;
using RaftAkka.Tests.Support;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

/// <summary>The settings and files of <c>raft.tls</c>.</summary>
public sealed class TlsCredentialTests : StillTestKit
{
    private readonly CertificateFolder _files = new();

    [Fact]
    public void Changed_files_take_effect_without_a_restart()
    {
        var store = Store("n1");
        var before = store.Current.Own.TargetCertificate.SerialNumber;

        _files.Issue("n1", ["127.0.0.1"]);
        Assert.Equal(before, store.Current.Own.TargetCertificate.SerialNumber);   // It has just looked.
        Pass(TlsCredentialStore.CheckInterval);

        Assert.NotEqual(before, store.Current.Own.TargetCertificate.SerialNumber);
    }

    [Fact]
    public void Invalid_new_files_cause_a_warning_and_the_old_ones_stay_in_effect()
    {
        var store = Store("n1");
        var before = store.Current;
        File.WriteAllText(_files["n1.pem"], "no certificate");
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Repeat.Times(3, _ =>
        {
            Pass(TlsCredentialStore.CheckInterval);
            Assert.Same(before, store.Current);
        });

        Assert.Contains("n1.pem cannot be used for TLS", $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
        Assert.False(HasMessages);
    }

    [Fact]
    public void A_file_that_stays_away_causes_one_warning_each_time()
    {
        var store = Store("n1");
        var file = File.ReadAllText(_files["n1.pem"]);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        Times(2, () =>
        {
            File.Delete(_files["n1.pem"]);
            Every(TlsCredentialStore.CheckInterval, 3, () => Assert.NotNull(store.Current));
            Assert.Contains("n1.pem cannot be used for TLS", $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
            Assert.False(HasMessages);

            File.WriteAllText(_files["n1.pem"], file);
            Every(TlsCredentialStore.CheckInterval, 1, () => Assert.NotNull(store.Current));
        });
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task A_process_without_new_connections_warns_before_its_certificate_expires()
    {
        using var files = new CertificateFolder(Sys.Scheduler.Now);
        files.Issue("n1", ["127.0.0.1"], validity: TimeSpan.FromDays(14.5));
        var settings = TlsSettings.From(ConfigurationFactory.ParseString(files.Settings("n1")))!;
        using var transport = new TransportWithTls(Sys, settings);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
        await transport.Listen();

        Pass(TcpTransport.ExpiryCheckInterval - Seconds(1));
        Assert.False(HasMessages);
        Pass(Seconds(1));

        Assert.Contains("n1.pem expires on ", $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_revocation_list_that_is_out_of_date_causes_a_warning()
    {
        using var files = new CertificateFolder(Sys.Scheduler.Now - CertificateFolder.ListValidity + Seconds(1));
        var store = Store("n1", files);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));

        store.WarnOfExpiry();
        Assert.False(HasMessages);
        Pass(Seconds(2));
        store.WarnOfExpiry();

        Assert.Contains("revoked.pem is out of date", $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);
    }

    // An ignored list would make its certificates valid again.
    [Theory]
    [InlineData("revoked.pem", "X509 CRL", "one of its revocation lists is damaged")]
    [InlineData("ca.pem", "CERTIFICATE", "one of its certificates is damaged")]
    [InlineData("n1.pem", "CERTIFICATE", "one of its certificates is damaged")]
    public void A_file_with_a_part_that_is_cut_off_is_refused(string file, string label, string problem)
    {
        _files.Issue("n1", ["127.0.0.1"]);
        TlsCredentials.Require(ConfigurationFactory.ParseString(_files.Settings("n1")));
        File.AppendAllText(_files[file], $"\n-----BEGIN {label}-----\nMIIB\n");

        var refused = Assert.Throws<RaftConfigurationException>(
            () => TlsCredentials.Require(ConfigurationFactory.ParseString(_files.Settings("n1"))));

        Assert.Contains($"{file} cannot be used for TLS: {problem}", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""certificate = "gone.pem", authorities = ["ca.pem"]""", "gone.pem cannot be used for TLS: ")]
    [InlineData("""certificate = "ca.pem", authorities = ["ca.pem"]""", "ca.pem cannot be used for TLS: it has no private key")]
    [InlineData("""certificate = "n1.pem", authorities = ["revoked.pem"]""", "revoked.pem cannot be used for TLS: ")]
    [InlineData("""certificate = "n1.pem", authorities = "ca.pem", revoked = "ca.pem" """, "a CERTIFICATE instead of an X509 CRL")]
    [InlineData("""certificate = "n1.pem", authorities = ["ca.pem", "empty.pem"]""", "empty.pem cannot be used for TLS: it contains no")]
    [InlineData("clients.revoked = \"revoked.pem\"", "clients.revoked has no effect without raft.tls.clients.authorities")]
    [InlineData("clients.key = \"n1.pem\"", "clients.key has no effect without raft.tls.clients.certificate")]
    [InlineData("clients.password = secret", "clients.password has no effect without raft.tls.clients.certificate")]
    [InlineData("""authorities = ["ca.pem"]""", "raft.tls.certificate is not set")]
    [InlineData("""certificate = "n1.pem" """, "raft.tls.authorities is not set")]
    [InlineData("""certificat = "n1.pem" """, "raft.tls.certificat is no setting. Did you mean raft.tls.certificate?")]
    [InlineData("enabled = maybe", "raft.tls.enabled is 'maybe'. Expected on or off")]
    public void An_unusable_file_is_named(string settings, string problem)
    {
        _files.Issue("n1", ["127.0.0.1"]);
        File.WriteAllText(_files["empty.pem"], "");
        var config = ConfigurationFactory.ParseString(
            $"raft.tls {{ enabled = on, directory = {HoconPath.Quoted(Path.GetDirectoryName(_files["n1.pem"])!)}, {settings} }}");

        var refused = Assert.Throws<RaftConfigurationException>(() => TlsCredentials.Require(config));

        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_wrong_password_of_a_PFX_file_is_not_logged()
    {
        _files.Issue("n1", ["127.0.0.1"]);
        using (var certificate = X509Certificate2.CreateFromPemFile(_files["n1.pem"], _files["n1.pem"]))
            File.WriteAllBytes(_files["n1.pfx"], certificate.Export(X509ContentType.Pkcs12, "secret"));

        TlsCredentials.Require(WithPassword("secret"));
        var refused = Assert.Throws<RaftConfigurationException>(() => TlsCredentials.Require(WithPassword("mistaken")));

        Assert.Contains("n1.pfx cannot be used for TLS", refused.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("mistaken", refused.Message, StringComparison.Ordinal);

        Config WithPassword(string password) => ConfigurationFactory.ParseString(
            $$"""raft.tls { enabled = on, certificate = {{HoconPath.Quoted(_files["n1.pfx"])}}, password = {{password}}, """
            + $$"""authorities = {{HoconPath.Quoted(_files["ca.pem"])}} }""");
    }

    [Fact]
    public void TLS_is_off_by_default()
    {
        Assert.Null(TlsSettings.From(Config.Empty));
        Assert.Null(TlsSettings.From(ReferenceConfig.Default));
    }

    [Fact]
    public void Clients_can_have_another_certificate_and_the_password_is_not_printed()
    {
        const string Servers = """enabled = on, certificate = "n1.pem", password = sesame, authorities = "ca.pem" """;

        var same = TlsSettings.From(ConfigurationFactory.ParseString($"raft.tls {{ {Servers} }}"))!;
        var other = TlsSettings.From(ConfigurationFactory.ParseString(
            $$"""raft.tls { {{Servers}}, clients { certificate = "door.pem", authorities = "clients.pem" } }"""))!;

        Assert.Same(same, same.ForClients());
        Assert.EndsWith("/door.pem", other.ForClients().Certificate, StringComparison.Ordinal);
        Assert.EndsWith("/clients.pem", Assert.Single(other.ForClients().Authorities), StringComparison.Ordinal);
        Assert.Null(other.ForClients().Password);
        Assert.EndsWith("/n1.pem", other.Certificate, StringComparison.Ordinal);
        Assert.DoesNotContain("sesame", $"{other}", StringComparison.Ordinal);
    }

    private TlsCredentialStore Store(string name, CertificateFolder? files = null)
    {
        files ??= _files;
        files.Issue(name, ["127.0.0.1"]);
        return new TlsCredentialStore(
            TlsSettings.From(ConfigurationFactory.ParseString(files.Settings(name)))!, Sys.Log, Sys.Scheduler);
    }

    [Needs(Need.Sockets)]
    private sealed class TransportWithTls(ActorSystem system, TlsSettings tls) : TcpTransport(
        system, ConfigurationFactory.ParseString("hostname = \"127.0.0.1\", port = 0"), tls, isForClients: false);

    protected override void AfterAll()
    {
        base.AfterAll();
        _files.Dispose();
    }
}
