using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Hosting.Health;
using RaftAkka.Testing.Disks;
using RaftAkka.Tls;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Cluster.Tests.Lifetime;

/// <summary>Readiness when the certificate of a running server ends.</summary>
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

        public TimeSpan MonotonicClock => TimeSpan.Zero;

        public TimeSpan HighResMonotonicClock => TimeSpan.Zero;
    }
}
