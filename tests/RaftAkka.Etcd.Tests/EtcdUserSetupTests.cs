using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Akka.Configuration;
using Google.Protobuf;
using RaftAkka.Client;
using RaftAkka.Etcd.Auth;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Etcd.Services;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using RaftAkka.Tls;
using static RaftAkka.Etcd.Tests.EtcdCaller;
using static RaftAkka.Etcd.Tests.UserCalls;

namespace RaftAkka.Etcd.Tests;

/// <summary>Users with certificates, and across restarts. Each test needs a cluster of its own.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EtcdUserSetupTests : IAsyncLifetime
{
    private EndpointCluster _cluster = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync();

    [Fact]
    public async Task The_common_name_is_the_user_once_authentication_is_on()
    {
        _cluster = new EndpointCluster(servers: 1)
        {
            Rules = """
                { names = ["CN=operator"], roles = [admin, read, write] }
                { names = ["CN=server", "CN=writer"], roles = [read, write] }
                """,
        };
        await _cluster.InitializeAsync();
        var (ann, writer) = (_cluster.ConnectAs("ann"), _cluster.ConnectAs("writer"));
        Assert.Equal(Denied, await ErrorOf(writer.AddUserAsync("writer")));

        await (await _cluster.ConnectAs("operator").EnableAuthAsync()).AddUserAsync("ann", MayUse("a/"));

        await ann.PutAsync("a/1");
        Assert.Equal(Denied, await ErrorOf(ann.PutAsync("b")));
        Assert.Equal(Denied, await ErrorOf(writer.PutAsync("a/1")));

        // As in etcd, the certificate of a health check need not name a user.
        Assert.Empty((await writer.Maintenance.AlarmAsync(new())).Alarms);
        Assert.Single((await writer.Cluster.MemberListAsync(new())).Members);
        Assert.Equal(0, (await writer.Maintenance.StatusAsync(new())).DbSizeQuota);
        Assert.Equal(Denied, await ErrorOf(writer.Maintenance.HashKVAsync(new())));
        Assert.Equal(Denied, await ErrorOf(writer.GrantAsync()));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => _cluster.Raft.ExecuteAsync(RecordChange.None.Encode()));
        Assert.Empty((await _cluster.Raft.StatusAsync(Patience.Limit)).Servers[0].Status!.Problems);
    }

    [Fact]
    public async Task A_certificate_without_a_common_name_may_ask_for_the_status()
    {
        _cluster = new EndpointCluster(servers: 1)
        {
            Rules = """{ names = ["CN=operator"], roles = [admin, read, write] }""",
        };
        await _cluster.InitializeAsync();
        await _cluster.ConnectAs("operator").EnableAuthAsync();
        using var ca =
            X509Certificate2.CreateFromPemFile(_cluster.PathOf("ca.pem"), _cluster.PathOf("ca.key"));
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("O=probes", key, HashAlgorithmName.SHA256)
            .Create(ca, ca.NotBefore, ca.NotAfter, serialNumber: [1]);
        await File.WriteAllTextAsync(_cluster.PathOf("probe.pem"), own.ExportCertificatePem());
        await File.WriteAllTextAsync(_cluster.PathOf("probe.key"), key.ExportPkcs8PrivateKeyPem());
        var probe = _cluster.ConnectAs("probe");

        Assert.Single((await probe.Cluster.MemberListAsync(new())).Members);
        Assert.Equal(0, (await probe.Maintenance.StatusAsync(new())).DbSizeQuota);
        Assert.Equal(NoUser, await ErrorOf(probe.PutAsync("k")));
        Assert.Equal(NoUser, await ErrorOf(probe.Maintenance.HashKVAsync(new())));
    }

    [Fact]
    public async Task A_change_of_users_does_not_wait_for_a_server_that_is_down()
    {
        _cluster = new EndpointCluster(servers: 3) { FailsOver = true };
        await _cluster.InitializeAsync();
        var root = _cluster.Connect();
        await root.Users.RoleAddAsync(new() { Name = "first" });

        await _cluster.StopAsync(2);

        // With a second for each, they would miss the deadline.
        var count = (int)Patience.Limit.TotalSeconds + 10;
        await AddRolesAsync().WaitAsync(Patience.Limit);
        Assert.Equal(1 + count, (await root.Users.RoleListAsync(new())).Roles.Count);

        async Task AddRolesAsync()
        {
            for (var role = 0; role < count; role++)
                await root.Users.RoleAddAsync(new() { Name = $"{role}" });
        }
    }

    [Fact]
    public async Task An_endpoint_with_TLS_can_do_without_client_certificates()
    {
        _cluster = new EndpointCluster(servers: 1)
        {
            Rules = "",
            Configure = etcd => etcd.ClientCertificates = false,
        };
        await _cluster.InitializeAsync();

        await (await _cluster.ConnectAs(null).EnableAuthAsync()).PutAsync("k");

        Assert.Equal(NoUser, await ErrorOf(_cluster.ConnectAs("root").PutAsync("k")));
    }

    [Fact]
    public void Such_an_endpoint_takes_a_PKCS_12_file()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = new CertificateRequest("CN=etcd", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(100));
        var file = (_cluster = new EndpointCluster()).PathOf("etcd.p12");
        File.WriteAllBytes(file, own.Export(X509ContentType.Pkcs12, "pw"));
        var config = ConfigurationFactory.ParseString($$"""
            raft.etcd { listen = "127.0.0.1:2379", client-certificates = off }
            raft.tls.clients { certificate = {{JsonSerializer.Serialize(file)}}, password = pw }
            """);

        var credentials = TlsCredentials.Require(EtcdOptions.From(config, null).OwnTls!);

        Assert.Equal(own.Thumbprint, credentials.Own.TargetCertificate.Thumbprint);
    }

    [Fact]
    public async Task A_time_to_live_also_ends_the_tokens_from_before_it_was_set()
    {
        var timeToLive = TimeSpan.Zero;
        _cluster = new EndpointCluster(servers: 1) { Configure = etcd => etcd.TokenTtl = timeToLive };
        await _cluster.InitializeAsync();
        await _cluster.Connect().EnableAuthAsync();
        var root = AccountChanges.Parse(_cluster.RecordsOf(0).Find("auth")!.Value).User("root");
        var yesterday = DateTimeOffset.UtcNow.AddDays(-1).ToUnixTimeSeconds();
        var (before, after) = (_cluster.Connect(), _cluster.Connect());
        before.Token = after.Token = LoginTokens.Issue("root", root, yesterday);
        await before.PutAsync("k");

        timeToLive = TimeSpan.FromHours(1);
        await _cluster.StopAsync(0);
        await _cluster.StartAsync(0);

        Assert.Equal(InvalidToken, await ErrorOf(after.PutAsync("k")));
        await (await after.LogInAsync("root")).PutAsync("k");
    }

    [Theory, InlineData("put"), InlineData("revoke"), InlineData("range"), InlineData("watch")]
    public async Task An_endpoint_that_has_seen_no_record_yet_obeys_authentication(string kind)
    {
        // Without a listener, the endpoint writes no record itself.
        _cluster = new EndpointCluster(servers: 1) { Configure = etcd => etcd.Listen = null };
        await _cluster.InitializeAsync();
        await using var backend = _cluster.NewBackend();
        await backend.Opened;
        _cluster.HideRecords(server: 0);
        var caller = new EndpointCaller(backend, new(IPAddress.Loopback), null, false, Patience.Limit);
        using var guest = new EndpointCall(backend, caller, backend.Memory, default);
        using var watch = kind == "watch" ? new LocalWatch(guest, new("secret") { From = 2 }) : null;

        var accounts = new Proto.Accounts { Enabled = true }.ToByteArray();
        await _cluster.Raft.ExecuteAsync(new RecordChange("auth", 0, accounts).Encode());
        await _cluster.Native.PutAsync("secret", "v");

        Assert.Equal(NoUser, await ErrorOf(kind switch
        {
            "put" => guest.Store.PutAsync(new("k"u8.ToArray(), default, default), default),
            "revoke" => guest.Store.RevokeAsync(new(7), default),
            "range" => guest.Store.RangeAsync(new("secret"), ReadConsistency.Linearizable, default),
            _ => watch!.NextAsync(default),
        }));
    }

    [Fact]
    public async Task A_flood_of_guests_keeps_nobody_from_logging_in()
    {
        _cluster = new EndpointCluster(servers: 1) { Configure = etcd => etcd.MemoryMax = 32 << 20 };
        await _cluster.InitializeAsync();
        await _cluster.Connect().EnableAuthAsync();
        var flood = _cluster.Connect();

        // These logins never send their request, and together count as more than the 2 MiB of all guests.
        var stalled = Enumerable.Range(0, 300)
            .Select(_ => flood.Begin("etcdserverpb.Auth", "Authenticate").ResponseAsync).ToList();
        Assert.Equal(
            "ResourceExhausted: etcdserver: too many requests", await ErrorOf(await Task.WhenAny(stalled)));

        await (await _cluster.Connect().LogInAsync("root")).PutAsync("k");
    }

    [Fact]
    public async Task An_endpoint_that_loses_its_quorum_still_logs_in_and_refuses()
    {
        _cluster = new EndpointCluster(servers: 2) { FailsOver = true };
        await _cluster.InitializeAsync();
        await (await _cluster.Connect().EnableAuthAsync()).PutAsync("k");
        var (caller, read) = (_cluster.Connect(), Prefix("k"));
        read.Serializable = true;

        await _cluster.StopAsync(1);

        Assert.Equal(NoUser, await ErrorOf(caller.Keys.RangeAsync(read)));
        Assert.Equal(1, (await (await caller.LogInAsync("root")).Keys.RangeAsync(read)).Count);
    }

    [Fact]
    public async Task A_restarted_endpoint_lets_nobody_in_before_it_knows_the_users()
    {
        var skipsAuth = false;
        _cluster = new(servers: 2) { FailsOver = true, Configure = etcd => etcd.SkipAuth = skipsAuth };
        await _cluster.InitializeAsync();
        var root = await _cluster.Connect().EnableAuthAsync();
        await Task.WhenAll(_cluster.StopAsync(0), _cluster.StopAsync(1));

        // As after a crash, before the users have reached a snapshot.
        Array.ForEach(Directory.GetFiles(_cluster.PathOf("n0/snapshots")), File.Delete);
        await _cluster.StartAsync(0);
        var guest = _cluster.Connect();

        var read = guest.Keys.RangeAsync(new(Prefix("k")) { Serializable = true });
        var move = guest.Maintenance.MoveLeaderAsync(new());
        await guest.Maintenance.StatusAsync(new());
        skipsAuth = true;
        await _cluster.StartAsync(1);

        Assert.Equal((NoUser, NoUser), (await ErrorOf(read), await ErrorOf(move)));
        guest.Token = root.Token;
        await guest.PutAsync("k");

        // This is the way back in after a lost password.
        await _cluster.Connect(1).ResetPasswordAsync("root");
        Assert.Equal(InvalidToken, await ErrorOf(guest.PutAsync("k")));
    }
}
