using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Tests.Guarantees;
using RaftAkka.Cluster.Tests.Operating;
using RaftAkka.JournalTesting;
using RaftAkka.KeyValue;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>Running nodes of <c>WithRaftCluster</c> whose TLS comes only from their section.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ConfiguredTlsTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1).Single()}";

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Both_groups_and_their_clients_use_the_tls_of_a_section()
    {
        var certificates = new CertificateDirectory(_folder["tls"], TimeProvider.System);
        certificates.CreateAuthority("shop", TimeSpan.FromDays(90));
        certificates.Issue("all", ["127.0.0.1"], TimeSpan.FromDays(90));
        await File.WriteAllTextAsync(_folder["client.conf"], $$"""
            raft.tls { enabled = on, directory = {{HoconPath.Quoted(certificates.Path)}}
              authorities = [ca.pem], certificate = all.pem, key = all.key }
            """);

        await using var server = await StartAsync($"DataDirectory={_folder["data"]}", $"Address={_address}");
        await using var client = await StartAsync();

        // The tool has TLS from a file of its own, and so reaches only servers that have it too.
        var tool = new JournalTool(
            "--config", _folder["client.conf"], "--seed", _address,
            "--timeout", PatientApplication.ToolTimeout);
        await Within.Eventually(
            "both groups have a voter", () => tool.RunAsync("member", "list"),
            listed => listed.Out.Split(" voter ").Length == 3);
        await new DiaryApplication(client.System).WriteAsync(OperatedShop.Account, "opened");
        var leases = new KeyValueClient(RaftCluster.Get(client.System).StoreClient);
        await Within.Eventually(
            "a node has a lease", async () => await leases.ListLeasesPageAsync(), page => page.Count > 0);
    }

    private Task<HostedNode> StartAsync(params string[] own)
    {
        string[] roles = ["peer", "read", "write", "admin"];
        string[] settings =
        [
            .. own, $"Servers={_address}", "StopDelay=00:00:00", "Tls:Enabled=true",
            $"Tls:Directory={Path.GetRelativePath(".", _folder["tls"])}", "Tls:Authorities:0=ca.pem",
            "Tls:Certificate=all.pem", "Tls:Key=all.key", "Tls:Access:0:Names:0=CN=all",
            .. roles.Select((role, at) => $"Tls:Access:0:Roles:{at}={role}"),
        ];
        var root = new ConfigurationBuilder()
            .AddCommandLine([.. settings.Select(setting => $"--RaftCluster:{setting}")]).Build();
        return HostedNode.StartAsync(akka => akka.WithRaftCluster(root.GetSection("RaftCluster")));
    }
}
