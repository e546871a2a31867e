using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Hosting.Health;
using RaftAkka.Testing.Disks;
using RaftAkka.Tls;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Readiness when the certificate of a running server ends, or is replaced by a bad one.</summary>
[Needs(Need.RealTime)]
public sealed class ExpiredCertificateTests
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    [Fact]
    public void A_server_gets_no_new_clients_and_an_application_still_serves()
    {
        using var folder = new TempFolder();
        var clock = new Calendar();
        var certificates = Load(folder, clock);
        Assert.True(GroupHealth.ForClients(new(certificates.Problems), certificates).IsReady);

        clock.Now += 2 * Day;

        var ofApplication = new ProblemReport(certificates.Problems);
        var ofServer = GroupHealth.ForClients(ofApplication, certificates);
        Assert.True(ofApplication.IsDegraded);
        Assert.False(ofServer.IsReady);
        Assert.Contains("n1.pem expired on ", Assert.Single(ofServer.Texts), StringComparison.Ordinal);
    }

    [Theory, InlineData("another key"), InlineData("empty"), InlineData("missing"), InlineData("expired")]
    public void A_renewal_that_cannot_work_degrades_a_server_until_it_is_mended(string mistake)
    {
        using var folder = new TempFolder();
        var clock = new Calendar();
        var certificates = Load(folder, clock);
        var (file, sound) = (folder["n1.pem"], File.ReadAllText(folder["n1.pem"]));
        var authority = CertificateMaker.Authority("company", clock.Now - (9 * Day), 100 * Day);
        var old = CertificateMaker.Issue(authority, "n1", ["127.0.0.1"], clock.Now - (3 * Day), Day);

        File.Delete(file);
        if (mistake == "another key") File.WriteAllLines(file, [old.Certificate, authority.Key]);
        if (mistake == "empty") File.WriteAllText(file, "");
        if (mistake == "expired") File.WriteAllLines(file, [old.Certificate, old.Key]);

        Assert.False(NextCheck().IsDegraded);   // The next file may follow at once.
        for (var check = 0; check < 2; check++)
        {
            var report = NextCheck();
            Assert.True(report is { IsDegraded: true, IsReady: true });
            Assert.Contains(report.Texts, text => text.Contains("until a restart", StringComparison.Ordinal));
        }

        File.WriteAllText(file, sound);
        Assert.False(NextCheck().IsDegraded);

        ProblemReport NextCheck()
        {
            clock.MonotonicClock += TlsCredentialStore.CheckInterval;
            return GroupHealth.ForClients(new(certificates.Problems), certificates);
        }
    }

    private static SystemCertificates Load(TempFolder folder, Calendar clock)
    {
        var authority = CertificateMaker.Authority("company", clock.Now - Day, 100 * Day);
        var own = CertificateMaker.Issue(authority, "n1", ["127.0.0.1"], clock.Now - Day, 2 * Day);
        File.WriteAllText(folder["ca.pem"], authority.Certificate);
        File.WriteAllLines(folder["n1.pem"], [own.Certificate, own.Key]);
        var config = ConfigurationFactory.ParseString($"""
            raft.tls.enabled = on
            raft.tls.certificate = "{folder["n1.pem"].Replace('\\', '/')}"
            raft.tls.authorities = "{folder["ca.pem"].Replace('\\', '/')}"
            """);
        var certificates = new SystemCertificates(clock);
        certificates.Load(TlsSettings.From(config)!, isForClients: false, NoLogger.Instance);
        return certificates;
    }

    private sealed class Calendar : ITimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public TimeSpan MonotonicClock { get; set; }

        public TimeSpan HighResMonotonicClock => TimeSpan.Zero;
    }
}
