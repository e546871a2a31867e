using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Hosts;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Tests.Support;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

/// <summary>What a process makes of its own certificate, at its start and after a renewal.</summary>
public sealed class CertificateReviewTests : StillTestKit
{
    private const int Client = 0;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly CertificateFolder _files;

    public CertificateReviewTests() => _files = new CertificateFolder(Now);

    public static TheoryData<string, int, string> Unusable => new()
    {
        { "serverAuth only", 3, "lacks the extended key usage clientAuth" },
        { "serverAuth only", Client, "lacks the extended key usage clientAuth" },
        { "clientAuth only", 1, "lacks the extended key usage serverAuth" },
        { "for another host", 3, "does not name this server's host n1.example.com: it names n9.example.com" },
        { "without hosts", 3, "it has no host among its subject alternative names" },
        { "expired", 1, "n1.pem expired on " },
        { "of no CA", 3, "has an invalid chain" },
        { "of an expired CA", Client, "The CA certificate CN=old in " },
    };

    public static TheoryData<string, int, string?> Usable => new()
    {
        { "valid", 3, null },
        { "without usages", 3, null },
        { "with a wildcard", 3, null },
        { "serverAuth only", 1, null },
        { "clientAuth only", Client, null },
        { "of another root", Client, null },
        { "of another root", 3, "ends at the issuer CN=other" },
        { "listed in place of its CA", 3, "ends at the issuer CN=root" },
        { "beside an expired CA", 3, "The CA certificate CN=old in " },
    };

    public static TheoryData<string, int, string> Doubtful => new()
    {
        { "for another host", 1, "does not name this server's host" },
        { "without its CA", 3, "append the intermediate CAs" },
        { "for tomorrow", 3, "is not valid before " },
    };

    private new DateTimeOffset Now => Sys.Scheduler.Now;

    [Theory, MemberData(nameof(Unusable))]
    public void A_certificate_that_cannot_work_ends_the_start(string kind, int members, string cause)
    {
        Issue(kind);

        var refused = Assert.Throws<RaftConfigurationException>(() => Check(members));

        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Usable)), MemberData(nameof(Doubtful))]
    public void A_certificate_that_may_work_starts(string kind, int members, string? warning)
    {
        Issue(kind);

        if (warning is null) Assert.Empty(Check(members));
        else Assert.Contains(warning, Assert.Single(Check(members)), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Unusable)), MemberData(nameof(Doubtful))]
    public void A_worse_renewal_does_not_take_effect(string kind, int members, string cause)
    {
        var store = Start(members);
        var before = store.Current;

        Issue(kind);

        Every(TlsCredentialStore.CheckInterval, 2, () => { _ = store.Current; });
        Assert.Same(before, store.Current);
        ExpectWarning(cause);
        Assert.False(HasMessages);
    }

    [Theory, MemberData(nameof(Usable))]
    public void A_usable_renewal_takes_effect(string kind, int members, string? warning)
    {
        var store = Start(members);
        var before = store.Current;

        Issue(kind);
        Pass(TlsCredentialStore.CheckInterval);

        Assert.NotSame(before, store.Current);
        if (warning is not null) ExpectWarning(warning);
    }

    [Theory]
    [InlineData("serverAuth only")]
    [InlineData("clientAuth only")]
    public void One_of_several_servers_restarts_with_one_usage_and_a_warning(string kind)
    {
        Issue(kind);
        Directory.CreateDirectory(_files["data"]);
        Assert.Throws<RaftConfigurationException>(() => Check(members: 3));

        File.WriteAllText(_files["data/log"], "");

        Assert.Contains("lacks the extended key usage", Assert.Single(Check(3)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_early_renewal_takes_effect_once_it_is_valid()
    {
        var store = Start(members: 3);
        Issue("for tomorrow");
        Pass(TlsCredentialStore.CheckInterval);
        var before = store.Current;

        Pass(Day);

        Assert.NotSame(before, store.Current);
    }

    [Theory]
    [InlineData(1, 90, 90, "The CA certificate CN=root in .*ca.pem")]
    [InlineData(90, 1, 90, "The CA certificate CN=issuing in .*n1.pem")]
    [InlineData(90, 90, 1, "The certificate in .*n1.pem")]
    public void The_first_end_in_the_chain_is_a_warning_and_then_a_fault(
        int root, int issuing, int own, string name)
    {
        using var files = new CertificateFolder(Now, root * Day);
        files.Issuing = files.Authority("issuing", files.Root, issuing * Day);
        files.Issue("n1", [], validity: own * Day);
        var certificates = RaftHost.Of(Sys).Certificates;
        certificates.Load(TlsSettings.From(ConfigOf(files))!, isForClients: false, NoLogger.Instance);

        Assert.Equal((Now + Day).ToUnixTimeSeconds(), certificates.FirstEnd?.ToUnixTimeSeconds());
        Assert.Matches($"{name} expires on ", Assert.Single(certificates.Problems).Text);
        Assert.Null(certificates.Fault);

        Pass(2 * Day);
        Assert.Matches($"{name} expired on ", certificates.Fault);
        Assert.Equal([ProblemCode.Certificate.Degraded(certificates.Fault!)], certificates.Problems);
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _files.Dispose();
    }

    private static Config ConfigOf(CertificateFolder files) =>
        ConfigurationFactory.ParseString(files.Settings("n1"));

    private RaftNodeSettings Server(int members) => new()
    {
        Cluster = new ClusterId("demo"),
        Server = new ServerId("n1"),
        DataDirectory = _files["data"],
        Members = [.. Enumerable.Range(1, members)
            .Select(n => new MemberAddress(new ServerId($"n{n}"), $"n{n}.example.com:4051"))],
    };

    private IReadOnlyList<string> Check(int members) =>
        TlsCheck.Run(ConfigOf(_files), members == Client ? null : Server(members), Now);

    private TlsCredentialStore Start(int members)
    {
        Issue("valid");
        var certificates = RaftHost.Of(Sys).Certificates;
        var store = certificates.Load(TlsSettings.From(ConfigOf(_files))!, isForClients: false, Sys.Log);
        if (members != Client) certificates.OnMembers(Server(members), members);
        Sys.EventStream.Subscribe(TestActor, typeof(Warning));
        return store;
    }

    private void ExpectWarning(string text) =>
        Assert.Contains(text, $"{ExpectMsg<Warning>().Message}", StringComparison.Ordinal);

    private void Issue(string kind)
    {
        if (kind == "of an expired CA") _files.Issuing = _files.Authority("old", _files.Root, -Day);
        if (kind == "of no CA") _files.Issuing = _files.Authority("web", _files.Root, isCa: false);
        if (kind == "of another root") _files.Issuing = _files.Authority("other", by: null);
        if (kind == "beside an expired CA") _files.Trust(_files.Authority("old", null, -Day), _files.Root);

        string[] here = ["n1.example.com"];
        _ = kind switch
        {
            "serverAuth only" => _files.Issue("n1", here, usages: [CertificateFolder.ServerAuth]),
            "clientAuth only" => _files.Issue("n1", here, usages: [CertificateFolder.ClientAuth]),
            "without usages" => _files.Issue("n1", here, usages: []),
            "without hosts" => _files.Issue("n1", [], usages: []),
            "without its CA" => _files.Issue("n1", here, withIssuer: false),
            "with a wildcard" => _files.Issue("n1", ["*.example.com"]),
            "for another host" => _files.Issue("n1", ["n9.example.com"]),
            "for tomorrow" => _files.Issue("n1", here, Now + Day),
            "expired" => _files.Issue("n1", here, Now - 2 * Day, Day),
            _ => _files.Issue("n1", here),
        };
        if (kind == "listed in place of its CA")
            _files.Trust(X509Certificate2.CreateFromPem(File.ReadAllText(_files["n1.pem"])));
    }
}
