using System.Text.Json;
using RaftAkka.Processes.Support;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>
/// Servers and clients with certificates: the example in <c>hocon/tls</c>, a second address for clients, and <c>up --tls</c>.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class TlsTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    // One cluster for all of it: five processes take seconds to start.
    [Fact]
    [Needs(Need.LongRun)]
    public async Task The_example_serves_each_certificate_by_its_role_and_continues_with_a_bad_one_and_new_ones()
    {
        // Servers are killed during a bench of seconds, which a patient election would outlast.
        using var cluster = await Cluster.StartWithTlsAsync(directory => Certify(directory), Timing.Default);
        var (app, admin) = (cluster.ClientFile, cluster["operator", "conf"]);

        await AssertEndsAsync(0, "put", "--config", app, "app/k", "v");   // The cluster has bootstrapped.
        await RefusesOneBadServerAsync(cluster, "n5");   // Before the others: a server warns of one host every ten seconds.
        await AssertEndsAsync(4, "put", "--config", app, "other/k", "v");
        await AssertEndsAsync(4, "list", "--config", app);
        await AssertEndsAsync(4, "member", "remove", "n5", "--config", app);
        await AssertEndsAsync(0, "list", "--config", admin);
        await RefusesStrangersAsync(cluster);
        await RenewsAllCertificatesUnderLoadAsync(cluster);
    }

    [Fact]
    public async Task Clients_have_an_address_and_an_authority_of_their_own()
    {
        var port = FreePorts.Find(1)[0];
        var (servers, clients) = (In("servers"), In("clients"));
        servers.CreateAuthority("servers", Year);
        servers.Issue("n1", ["127.0.0.1"], Year);
        clients.CreateAuthority("clients", Year);
        clients.Issue("door", ["127.0.0.1"], Year);
        clients.Issue("app", [], Year);
        using var server = new OneServer(more: $$"""
            listen-clients = "127.0.0.1:{{port}}"
            tls {
              {{Tls(servers, "n1")}}
              clients { {{Files(clients, "door")}} }
              access = [{ names = ["CN=app"], roles = [read, write] }]
            }
            """);
        using var node = await server.StartAsync();
        var (outside, inside) = (_folder["outside.conf"], _folder["inside.conf"]);
        File.WriteAllText(outside, ClientOf($"127.0.0.1:{port}", clients));
        File.WriteAllText(inside, ClientOf(server.Address, clients));

        await AssertEndsAsync(0, "put", "--config", outside, "k", "v");
        var kept = await EmbeddedTool.RunAsync("get", "--config", outside, "k");
        var refused = await EmbeddedTool.RunAsync("get", "--config", inside, "--timeout", "2s", "k");

        Assert.Equal((0, "v"), (kept.Status, kept.Out));
        Assert.NotEqual(0, refused.Status);

        string ClientOf(string address, CertificateDirectory certificates) => $$"""
            raft { cluster-id = demo, client.seeds = ["{{address}}"], tls { {{Tls(certificates, "app")}} } }
            """;
    }

    [Fact]
    public async Task Up_creates_its_own_certificates()
    {
        using var up = RunningTool.Start("up", "--tls", "--nodes", "2", "--dir", _folder["up"]);
        up.Type("put k v", "get k");
        up.EndInput();
        var ended = await up.EndedAsync();

        Assert.Equal(0, ended.Status);
        Assert.EndsWith("\nv\n", ended.Out, StringComparison.Ordinal);
        if (OperatingSystem.IsWindows()) return;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(_folder["up/certificates/ca.key"]));
    }

    [Theory]
    [InlineData("""certificate = "gone.pem", authorities = ["ca.pem"]""", "gone.pem")]
    [InlineData("""certificate = "n1.pem", key = "n1.key", authorities = ["ca.pem"]""", "gives no certificate the role peer")]
    public async Task Settings_that_isolate_a_server_give_one_message_and_exit_status_2(string tls, string problem)
    {
        Certify(_folder.Path);
        var ports = FreePorts.Find(2);
        File.WriteAllText(_folder["node.conf"], $$"""
            raft {
              cluster-id = demo, id = n1, data-directory = data
              members = [{ id = n1, address = "127.0.0.1:{{ports[0]}}" }, { id = n2, address = "127.0.0.1:{{ports[1]}}" }]
              tls { enabled = on, {{tls}} }
            }
            """);

        var ended = await RunningTool.RunAsync("node", _folder["node.conf"]);

        Assert.Equal((2, ""), (ended.Status, ended.Out));
        Assert.Contains(problem, ended.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
    }

    // One without TLS, and one of another authority. TlsConnectionTests has the others: expired, revoked, of another host.
    private async Task RefusesStrangersAsync(Cluster cluster)
    {
        string[] strangers = ["", $"tls {{ {Tls(In("other"), "operator")} }}"];

        var ended = await Task.WhenAll(strangers.Select((tls, number) =>
        {
            var file = cluster[$"stranger{number}", "conf"];
            File.WriteAllText(file, $"include \"../client.conf\"\nraft {{ {tls} }}\n");
            return EmbeddedTool.RunAsync("get", "--config", file, "--timeout", "3s", "app/k");
        }));

        Assert.All(ended, stranger => Assert.NotEqual(0, stranger.Status));
        Assert.All(ended, stranger => Assert.Equal("", stranger.Out));
    }

    private async Task RefusesOneBadServerAsync(Cluster cluster, string id)
    {
        Certify(In("other").Path);
        await cluster.KillAsync(id);
        var (certificate, key) = (In("other").CertificateOf(id), In("other").KeyOf(id));
        File.AppendAllText(
            cluster.FileOf(id), $"\nraft.tls {{ certificate = {HoconPath.Quoted(certificate)}, key = {HoconPath.Quoted(key)} }}\n");
        using var bad = RunningTool.Start("node", cluster.FileOf(id));

        await cluster["n1"].ComplainsAsync("is not trusted: ");
        await AssertEndsAsync(0, "put", "--config", cluster.ClientFile, "app/k", "w");
        await ServesEveryVerbAsync(cluster, firstSeed: id);
        Assert.True(bad.IsRunning);
    }

    // At the same time, because some wait for the status of all servers.
    private async Task ServesEveryVerbAsync(Cluster cluster, string firstSeed)
    {
        var file = cluster["bad-seed", "conf"];
        var seeds = string.Join(", ", cluster.Ids.OrderBy(id => id != firstSeed).Select(id => $"\"127.0.0.1:{cluster.PortOf(id)}\""));
        File.WriteAllText(file, $"include \"operator.conf\"\nraft.client.seeds = [{seeds}]\n");
        string[][] verbs =
        [
            ["get", "app/k"], ["put", "a", "1"], ["cas", "app/k", "w", "w"], ["list"], ["txn", "--then", "put b 1"], ["compact"],
            ["status"], ["snapshot", "n1"], ["backup", _folder["backup"]], ["member", "list"],
            ["member", "update", firstSeed, "--priority", "-1"], ["bench", "--seconds", "2s", "--warm-up", "1ms", "--keys", "10"],
        ];

        var ended = await Task.WhenAll(verbs.Select(verb => EmbeddedTool.RunAsync([.. verb, "--config", file])));
        Assert.All(verbs.Zip(ended), pair => Assert.True(pair.Second.Status == 0, $"{string.Join(' ', pair.First)}: {pair.Second}"));
        foreach (var verb in (string[][])[["transfer"], ["del", "a"]])
            Assert.Equal(0, (await EmbeddedTool.RunAsync([.. verb, "--config", file])).Status);
    }

    // As docs/operating/security.md says: first trust both authorities, then replace the certificates, then trust the new one only.
    private static async Task RenewsAllCertificatesUnderLoadAsync(Cluster cluster)
    {
        var certificates = Path.GetDirectoryName(cluster[Path.Combine("certificates", "ca"), "pem"])!;
        var renewed = Directory.CreateDirectory(Path.Combine(certificates, "new")).FullName;
        Certify(renewed);
        var authority = File.ReadAllText(Path.Combine(renewed, "ca.pem"));
        using var bench = RunningTool.Start(
            "bench", "--config", cluster["operator", "conf"], "--op", "put", "--in-flight", "20", "--keys", "100",
            "--warm-up", "100ms", "--seconds", "6", "--json");

        File.AppendAllText(Path.Combine(certificates, "ca.pem"), authority);
        foreach (var file in Directory.EnumerateFiles(renewed).Where(file => Path.GetFileName(file) is not ("ca.pem" or "ca.key")))
            File.Move(file, Path.Combine(certificates, Path.GetFileName(file)), overwrite: true);
        await cluster.KillAsync("n1");
        await cluster.StartAsync("n1");
        File.WriteAllText(Path.Combine(certificates, "ca.pem"), authority);
        await cluster.KillAsync("n2");
        await cluster.StartAsync("n2");
        var ended = await bench.EndedAsync();

        Assert.Equal(0, ended.Status);
        Assert.True(JsonElement.Parse(ended.Out).GetProperty("verification").GetProperty("ok").GetBoolean());
        await AssertEndsAsync(0, "put", "--config", cluster.ClientFile, "app/k", "x");
    }

    private static async Task AssertEndsAsync(int status, params string[] words)
    {
        var ended = await EmbeddedTool.RunAsync(words);
        Assert.True(ended.Status == status, $"{string.Join(' ', words)}: {ended.Status}\n{ended.Out}\n{ended.Error}");
    }

    private static string Tls(CertificateDirectory directory, string name) =>
        $"enabled = on, {Files(directory, name)}";

    private static string Files(CertificateDirectory directory, string name) =>
        $$"""certificate = {{HoconPath.Quoted(directory.CertificateOf(name))}}, """
        + $$"""key = {{HoconPath.Quoted(directory.KeyOf(name))}}, """
        + $$"""authorities = {{HoconPath.Quoted(directory.CertificateOf("ca"))}} """;

    private CertificateDirectory In(string name) => new(_folder[name], TimeProvider.System);

    // The files of the example in hocon/tls.
    private static void Certify(string directory)
    {
        var certificates = new CertificateDirectory(directory, TimeProvider.System);
        certificates.CreateAuthority("tests", Year);
        foreach (var id in (string[])["n1", "n2", "n3", "n4", "n5"]) certificates.Issue(id, ["127.0.0.1"], Year);
        foreach (var client in (string[])["app", "operator"]) certificates.Issue(client, [], Year);
    }
}
