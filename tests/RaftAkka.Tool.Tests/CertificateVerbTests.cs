using System.Security.Cryptography.X509Certificates;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Tool.Tests;

/// <summary><c>cert</c>, over files that are real.</summary>
public sealed class CertificateVerbTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;
    private readonly Calling _call = new();

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_certificate_ends_with_its_CA_at_the_latest_and_its_last_day_is_printed()
    {
        Assert.Equal(0, _call.With("cert", "ca", "--days", "10", "--dir", _folder).Status);

        var made = _call.With("cert", "node", "n1", "127.0.0.1", "--days", "90", "--dir", _folder);

        using var authority = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(_folder, "ca.pem")));
        Assert.Equal(0, made.Status);
        Assert.EndsWith($"valid until {authority.NotAfter.ToUniversalTime():yyyy-MM-dd}\n", made.Error, StringComparison.Ordinal);
    }

    [Theory, InlineData("fd00::1"), InlineData("[fd00::1]")]
    public void An_IPv6_address_needs_no_brackets(string host)
    {
        _call.With("cert", "ca", "--dir", _folder);

        Assert.Equal(0, _call.With("cert", "node", "n1", host, "--dir", _folder).Status);

        using var made = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(_folder, "n1.pem")));
        Assert.True(made.MatchesHostname("fd00::1"));
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void An_expired_CA_issues_no_certificate()
    {
        new CertificateDirectory(_folder, new Past()).CreateAuthority("old", TimeSpan.FromDays(3650));

        var refused = _call.With("cert", "node", "n1", "127.0.0.1", "--dir", _folder);

        Assert.Equal(2, refused.Status);
        Assert.Contains("expired on ", refused.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(Path.Combine(_folder, "n1.pem")));
    }

    [Theory]
    [InlineData("ca.pem")]
    [InlineData("ca.key")]
    public void A_damaged_CA_is_named(string file)
    {
        _call.With("cert", "ca", "--dir", _folder);
        File.WriteAllText(Path.Combine(_folder, file), "damaged");

        var refused = _call.With("cert", "node", "n1", "127.0.0.1", "--dir", _folder);

        Assert.Equal(2, refused.Status);
        Assert.Contains($"The CA in {_folder} cannot be used: ", refused.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_key_of_another_CA_is_refused()
    {
        var other = Path.Combine(_folder, "other");
        _call.With("cert", "ca", "--dir", _folder);
        _call.With("cert", "ca", "--dir", other);
        File.Copy(Path.Combine(other, "ca.key"), Path.Combine(_folder, "ca.key"), overwrite: true);

        var refused = _call.With("cert", "client", "app", "--dir", _folder);

        Assert.Equal(2, refused.Status);
        Assert.Contains("cannot be used: ", refused.Error, StringComparison.Ordinal);
    }

    private sealed class Past : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => DateTimeOffset.UtcNow.AddYears(-11);
    }
}
