using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Testing;
using RaftAkka.Tests.Support;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

/// <summary>Which changes of the files end an open connection.</summary>
public sealed class PeerCertificateTests : StillTestKit
{
    private readonly CertificateFolder _own = new();
    private readonly CertificateFolder _theirs = new();
    private PeerCertificate _peer = null!;

    [Fact]
    public void A_removed_CA_ends_it_at_the_second_check()
    {
        Connect(trusting: _theirs.Root);

        _own.Trust(_own.Root);   // It has the same name as the removed one.

        Assert.Null(NextCheck());
        Assert.Contains("is no longer in raft.tls.authorities", NextCheck(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_half_written_ends_nothing()
    {
        Connect(trusting: _theirs.Root);
        var whole = File.ReadAllText(_own["ca.pem"]);

        _own.Trust(_own.Root);
        Assert.Null(NextCheck());

        File.WriteAllText(_own["ca.pem"], whole[..^100]);
        ExpectToStay();

        File.WriteAllText(_own["ca.pem"], whole);
        ExpectToStay();
    }

    [Fact]
    public void A_renewal_of_the_own_certificate_and_of_the_CA_ends_nothing()
    {
        Connect(trusting: _theirs.Root);
        using var key = _theirs.Root.GetECDsaPrivateKey()!;
        var request = new CertificateRequest(_theirs.Root.SubjectName, key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());

        _own.Issue("n1", ["127.0.0.1"]);
        _own.Trust(_own.Root, request.CreateSelfSigned(_theirs.Root.NotBefore, _theirs.Root.NotAfter));

        ExpectToStay();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_switch_between_a_root_and_its_intermediate_CA_ends_nothing(bool toRoot)
    {
        Connect(trusting: toRoot ? _theirs.Issuing : _theirs.Root);

        _own.Trust(_own.Root, toRoot ? _theirs.Root : _theirs.Issuing);

        ExpectToStay();
    }

    protected override void AfterAll()
    {
        base.AfterAll();
        _own.Dispose();
        _theirs.Dispose();
    }

    private void Connect(X509Certificate2 trusting)
    {
        _own.Issue("n1", ["127.0.0.1"]);
        _own.Trust(_own.Root, trusting);
        var settings = TlsSettings.From(ConfigurationFactory.ParseString(_own.Settings("n1")))!;
        var store = new TlsCredentialStore(settings, NoLogger.Instance, Sys.Scheduler);

        using var chain = new X509Chain { ChainPolicy = new TrustedAuthorities([trusting]).Policy() };
        chain.ChainPolicy.ExtraStore.Add(_theirs.Issuing);
        chain.Build(X509Certificate2.CreateFromPem(File.ReadAllText(_theirs.Issue("ann", []))));
        _peer = new PeerCertificate(chain, store.Current, store);
    }

    private string? NextCheck()
    {
        Pass(OpenConnections.CheckInterval);
        return _peer.Recheck();
    }

    private void ExpectToStay() => Repeat.Times(3, _ => Assert.Null(NextCheck()));
}
