using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

public sealed class ClusterSecretTests
{
    // The vector of docs/reference/tls.md. Its values were computed without .NET.
    private const string Digits = "000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f";
    private const string Vector = $"raftakka1_{Digits}7a9035fb";

    private static readonly string Other = ClusterSecret.NewText();

    [Fact]
    public void The_derivation_matches_its_test_vector()
    {
        var secret = ClusterSecret.Parse(Vector);
        using var key = secret.CreateAuthorityKey();
        using var authority = SecretCertificates.AuthorityOf(secret);
        var parameters = key.ExportParameters(includePrivateParameters: true);

        Assert.Equal(
            [
                "ae23d2b83bf9051e5d69d791f130a89b22998a2e1e089eed9b1056090c1b52d8",
                "e79f3ae3451d7b49ca3de92c8ff8f459adec1c03cf7cf369cac8d374e8dda9f7",
                "47433ced1f56058ecdce5ba81cd2806d72d6beb82de502f0aef943407c0369ab",
                "6dbbc905c5b6b1ccd7ebe7d051b4ab6b5741c156",
            ],
            new[] { parameters.D!, parameters.Q.X!, parameters.Q.Y!, secret.KeyId }
                .Select(Convert.ToHexStringLower));

        // A chain finds its issuer by these bytes: CN=RaftAkka secret 6dbbc905, as a PrintableString.
        Assert.Equal(
            [.. Convert.FromHexString("30233121301f06035504031318"), .. "RaftAkka secret 6dbbc905"u8],
            authority.SubjectName.RawData);
    }

    [Theory]
    [InlineData("0000000000000000000000000000000000000000000000000000000000000000", false)]
    [InlineData("0000000000000000000000000000000000000000000000000000000000000001", true)]
    [InlineData("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632550", true)]
    [InlineData("ffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551", false)]
    [InlineData("ffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffffff", false)]
    public void A_private_key_lies_between_zero_and_the_order_of_the_curve(string candidate, bool isKey) =>
        Assert.Equal(isKey, ClusterSecret.IsPrivateKey(Convert.FromHexString(candidate)));

    [Fact]
    public void Each_new_secret_is_valid_and_another()
    {
        var text = ClusterSecret.NewText();

        Assert.Null(ClusterSecret.MistakeIn(text));
        Assert.NotEqual(Other, text);
    }

    [Theory]
    [InlineData("secret = hunter2", "raft.secret is not a secret: it does not begin with raftakka1_")]
    [InlineData($"secret = raftakka1_{Digits}", "it has 74 characters instead of 82")]
    [InlineData($"secret = raftakka1_{Digits}7a9035fc", "its checksum is wrong")]
    [InlineData($"secret = raftakka1_{Digits}7A9035FB", "it has other characters")]
    [InlineData($"secret = [{Vector}, {Digits}]", "raft.secret, entry 2, is not a secret")]
    [InlineData("secret = on", "is not a secret")]
    [InlineData("secret = \"\"", "raft.secret is empty")]
    [InlineData("secret = null", "raft.secret is empty")]
    [InlineData("secret = []", "raft.secret is empty")]
    [InlineData("secret = \" , \"", "raft.secret is empty")]
    [InlineData("secret-file = \"\"", "raft.secret-file is empty")]
    [InlineData($"secret-file = {Vector}", "raft.secret-file cannot be read")]
    [InlineData($"secret = {Vector}, secret-file = s", "are both set")]
    [InlineData(
        $"secret = {Vector}, tls.enabled = on", "raft.tls.enabled is on, but this process also has a")]
    [InlineData($"tls.check-host = {Vector}", "raftakka1_(hidden)")]
    public void A_mistake_is_named_without_the_secret(string settings, string mistake)
    {
        var failure = Assert.Throws<RaftConfigurationException>(() => Read(settings));

        Assert.Contains(mistake, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotMatch($"{Digits[..16]}|hunter2", $"{failure} {string.Concat(failure.Mistakes)}");
    }

    [Fact]
    public void The_defaults_have_no_secret() => Assert.Null(TlsSettings.From(ReferenceConfig.Default));

    [Theory]
    [InlineData("A", "A", true)]
    [InlineData("A", "B", false)]
    [InlineData("A,B", "B", true)]
    [InlineData("B", "A,B", false)]   // The first entry signs.
    [InlineData("A,B", "B,A", true)]
    public void A_process_trusts_what_any_of_its_secrets_has_signed(string own, string other, bool trusts)
    {
        var (mine, theirs) = (CredentialsOf(own), CredentialsOf(other));

        Assert.Equal(trusts, mine.Trusts(theirs, isServer: true, DateTimeOffset.UnixEpoch));
        Assert.Equal(trusts, mine.Trusts(theirs, isServer: false, DateTimeOffset.UnixEpoch));
    }

    [Fact]
    public void A_certificate_has_a_key_of_its_own_and_fixed_dates_and_can_sign_no_other()
    {
        var (one, other) = (CredentialsOf("A"), CredentialsOf("A"));
        var certificate = one.Own.TargetCertificate;

        Assert.NotEqual(certificate.GetPublicKey(), other.Own.TargetCertificate.GetPublicKey());
        Assert.False(
            certificate.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.True(certificate.RawData.AsSpan().IndexOf("700101000000Z\u0018\u000f99991231235959Z"u8) > 0);
        Assert.Empty(one.Review.ProblemsAt(new DateTimeOffset(9000, 1, 1, 0, 0, 0, TimeSpan.Zero)));
    }

    [Fact]
    public void Neither_the_settings_nor_their_HOCON_print_the_secret()
    {
        var config =
            HoconTree.FromPaths([("raft.secret", HoconTree.FromText($"{Vector},{Other}"))]).ToConfig()
            .WithFallback(ReferenceConfig.Default);
        var settings = TlsSettings.From(config)!;

        Assert.StartsWith("the secret 6dbbc905, ", $"{settings}", StringComparison.Ordinal);
        Assert.DoesNotMatch($"{Digits}|{Other}", $"{config} {config.Root} {settings.Secrets[0]}");
    }

    private static TlsSettings? Read(string settings) =>
        TlsSettings.From(ConfigurationFactory.ParseString($"raft {{ {settings} }}"));

    private static TlsCredentials CredentialsOf(string letters) => TlsCredentials.Require(
        Read($"secret = \"{letters.Replace("A", Vector).Replace("B", Other)}\"")!);
}
