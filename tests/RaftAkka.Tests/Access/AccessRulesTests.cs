using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using RaftAkka.Access;

namespace RaftAkka.Tests.Access;

/// <summary>The rules in <c>raft.tls.access</c>: which certificates have which roles.</summary>
public sealed class AccessRulesTests
{
    private const string Policy = "key-policy = \"RaftAkka.KeyValue.KeyValuePolicy, RaftAkka.KeyValue\"";

    [Theory]
    [InlineData("CN=orders", true)]
    [InlineData("CN=ord*", true)]
    [InlineData("CN=order?", false)]
    [InlineData("CN=ord*ders", false)]
    [InlineData("CN=*r*r*", true)]
    [InlineData("CN=*r*r*r*", false)]
    [InlineData("CN=*", true)]
    [InlineData("CN=order", false)]
    [InlineData("CN=rders", false)]
    [InlineData("CN=Orders", false)]
    [InlineData("CN=order.", false)]
    [InlineData("DNS:*.example.com", true)]
    [InlineData("DNS:N1.Example.com", true)]
    [InlineData("DNS:example.com", false)]
    [InlineData("DNS:orders", false)]   // The common name is not a host name.
    [InlineData("URI:spiffe://example.com/*/orders", true)]
    [InlineData("URI:spiffe://example.com/prod", false)]
    [Needs(Need.RealTime)]
    public void A_rule_matches_names_and_parts_of_names(string name, bool matches)
    {
        using var certificate = Certificate();

        var grant = Rules($$"""{ names = ["CN=other", "{{name}}"], roles = [read] }""").GrantOf(certificate);

        Assert.Equal(matches, grant.Has(Roles.Read));
        Assert.False(grant.Has(Roles.Write));
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_certificate_has_the_roles_of_all_its_rules_and_without_one_none()
    {
        using var certificate = Certificate();

        var two = Rules("""{ names = "CN=orders", roles = read }, { names = "DNS:*", roles = [admin, write] }""").GrantOf(certificate);
        var none = Rules("").GrantOf(certificate);

        Assert.All((Roles[])[Roles.Read, Roles.Admin, Roles.Write], role => Assert.True(two.Has(role)));
        Assert.False(two.Has(Roles.Peer));
        Assert.All(Enum.GetValues<Roles>().Except([Roles.None]), role => Assert.False(none.Has(role)));
        Assert.Contains("CN=orders has no role", none.Explain(Roles.Client), StringComparison.Ordinal);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_rule_without_keys_lifts_the_limit_of_another_one()
    {
        using var certificate = Certificate();
        const string Limited = """{ names = "CN=*", roles = [read, write], keys = ["orders/"] }""";

        var limited = Rules(Limited).GrantOf(certificate);
        var lifted = Rules(Limited + """, { names = "CN=*", roles = read }""").GrantOf(certificate);

        Assert.True(limited.DependsOnRequest(Roles.Read));
        Assert.False(lifted.DependsOnRequest(Roles.Read));
        Assert.True(lifted.DependsOnRequest(Roles.Command));
    }

    [Theory]
    [InlineData("""{ names = "CN=a", roles = [reed] }""", "rule 1, has the role 'reed'. The roles are peer, admin, write, read.")]
    [InlineData("""{ names = "orders", roles = read }""", "rule 1, has the name 'orders'. A name starts with CN=, DNS:, URI:.")]
    [InlineData("""{ names = "CN=a", role = read }""", "rule 1, has the unknown key 'role'")]
    [InlineData("""{ names = "CN=a" }""", "rule 1, needs names and roles")]
    [InlineData("""{ names = "CN=a", roles = admin, keys = "a/" }""", "rule 1, has keys, which only limit the roles read and write")]
    [InlineData("{ names = [], roles = read }", "rule 1, needs names and roles")]
    [InlineData("{ names = \"CN=a\", roles = [] }", "rule 1, needs names and roles")]
    [InlineData("{ names = \"CN=a\", roles = read, keys = [] }", "rule 1, has empty keys")]
    [InlineData("{ names = \"CN=a\", roles = read, keys = \"\" }", "rule 1, has empty keys")]
    [InlineData("admin", "rule 1, is 'admin'. Expected {")]
    public void The_error_for_an_invalid_rule_has_a_reason(string rule, string problem)
    {
        var mistakes = new List<string>();

        AccessRules.Read(ConfigurationFactory.ParseString($"access = [{rule}]\n{Policy}"), mistakes);

        Assert.Contains(mistakes, mistake => mistake.Contains(problem, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("key-policy = \"System.String\"", "raft.tls.key-policy: System.String ")]
    [InlineData("key-policy = \"No.Such, Thing\"", "raft.tls.key-policy: No.Such, Thing cannot be created")]
    public void A_policy_must_be_one(string policy, string problem)
    {
        var mistakes = new List<string>();

        AccessRules.Read(
            ConfigurationFactory.ParseString($$"""access = [{ names = "CN=a", roles = read, keys = "a/" }], {{policy}}"""), mistakes);

        Assert.Contains(mistakes, mistake => mistake.Contains(problem, StringComparison.Ordinal));
    }

    [Fact]
    public void Keys_need_a_policy_from_the_settings_or_from_the_machine()
    {
        var rules = AccessRules.Read(
            ConfigurationFactory.ParseString("""access = [{ names = "CN=a", roles = read, keys = "a/" }]"""), []);

        rules.RequirePolicy(machineHasPolicy: () => true);
        var refusal = Assert.Throws<RaftAkka.Settings.RaftConfigurationException>(() => rules.RequirePolicy(() => false));

        Assert.Contains("limits keys, but raft.tls.key-policy is not set", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, Needs(Need.RealTime)]
    [InlineData("roles = [read, write], keys = [a]", true)]
    [InlineData("roles = [read, write, admin]", true)]
    [InlineData("roles = [read, write], keys = [abc]", false)]
    [InlineData("roles = [read]", false)]
    public void A_grant_includes_another_if_it_has_its_roles_for_its_keys(string rule, bool includes)
    {
        using var certificate = Certificate();
        Grant Of(string fields) => Rules($$"""{ names = "CN=orders", {{fields}} }""").GrantOf(certificate);

        Assert.Equal(includes, Of(rule).Includes(Of("roles = [read, write], keys = [ab]")));
    }

    private static AccessRules Rules(string rules)
    {
        var mistakes = new List<string>();
        var read = AccessRules.Read(ConfigurationFactory.ParseString($"access = [{rules}]\n{Policy}"), mistakes);
        Assert.Empty(mistakes);
        return read;
    }

    private static X509Certificate2 Certificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=orders, O=DNS:x", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(System.Net.IPAddress.Loopback);
        names.AddDnsName("n1.example.com");
        names.AddUri(new Uri("spiffe://example.com/prod/orders"));
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }
}
