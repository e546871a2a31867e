using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Processes;

/// <summary>A server whose log is damaged. <c>NodeStartTests</c> has the lone server, which stops.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class DamagedServerTests : IDisposable
{
    private static readonly ServerId N2 = new("n2");
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_server_that_the_shell_damages_heals_and_still_answers_to_its_name()
    {
        Patient.PrepareUp(_folder.Path, nodes: 3);
        using var up = RunningTool.Start("up", "--dir", _folder[""]);
        up.Type("put k v", "damage n2");
        await up.ComplainsAsync("n2.gen2 has caught up");
        Assert.Contains("removed n2, and admitted the server as n2.gen2", up.Error, StringComparison.Ordinal);
        await using var client = new TestClient(_folder["client.conf"]);
        var admin = new RaftAdminClient(client.Raft);

        Assert.Equal("n2.gen2", (await admin.CaughtUpAsync(N2)).Find(N2)!.Server.Value);
        var status = JsonElement.Parse(await RunAsync("status", "--json"));
        Assert.Equal(
            ["n1", "n2.gen2", "n3"],
            status.GetProperty("servers").EnumerateArray()
                .Select(server => server.GetProperty("id").GetString()));
        Assert.Equal(16, status.GetProperty("foundingId").GetString()!.Length);
        await RunAsync("snapshot", "n2");
        await RunAsync("repair", "n2");
        await RunAsync("transfer", "n2");
        var address = (await admin.SetPriorityAsync(N2, -1, Patience.Limit)).Find(N2)!.Address;
        var again = await admin.AddAsync(N2, address, timeout: Patience.Limit);
        Assert.Equal((3, -1), (again.Members.Count, again.Find(N2)!.Priority));

        Assert.Equal(
            ["n1", "n3"],
            (await admin.RemoveAsync(N2, Patience.Limit)).Members.Select(member => member.Server.Value));
        up.Type("damage n1");
        await up.ComplainsAsync("Nothing was damaged");
        Assert.Equal("v", (await client.Keys.GetAsync("k"))?.ValueText);
    }

    // One cluster for all of it, because processes take seconds to start.
    [Fact]
    [Needs(Need.LongRun)]
    public async Task With_TLS_a_server_heals_in_its_process_but_only_with_healing_on_and_the_role_peer()
    {
        var certificates = new CertificateDirectory(_folder.Path, TimeProvider.System);
        certificates.CreateAuthority("tests", Day);
        foreach (var name in (string[])["server", "operator"]) certificates.Issue(name, ["127.0.0.1"], Day);
        using var cluster = await Cluster.StartThreeAsync(Tls("server", peer: "server"));
        File.AppendAllText(cluster.ClientFile, $"\nraft {{ {Tls("operator", peer: "server")} }}\n");
        await using var client = new TestClient(cluster.ClientFile);
        await client.Keys.PutAsync("k", "v");
        await Within.Eventually("n2 has the write", () => client.Raft.StatusAsync(), status =>
            status.FailuresTolerated == 1
            && status.Servers.DistinctBy(one => one.Status?.AppliedIndex).Count() == 1);
        await cluster.KillAsync("n2");
        var segment = Directory.GetFiles(cluster.DataOf("n2"), "*.seg").Single();
        var damaged = File.ReadAllBytes(segment);
        damaged[520] ^= 1;
        File.WriteAllBytes(segment, damaged);

        var stopped = await RunningTool.RunAsync("node", FileWith("healing.enabled = off"));
        Assert.Equal((1, ""), (stopped.Status, stopped.Out));
        Assert.Contains("is damaged at byte", stopped.Error, StringComparison.Ordinal);

        // The others know this certificate as an operator's.
        using (var stranger = RunningTool.Start("node", FileWith(Tls("operator", peer: "operator"))))
        {
            await stranger.ComplainsAsync("No answer from");
            await cluster["n1"].ComplainsAsync("CN=operator");
            Assert.Empty((await new RaftAdminClient(client.Raft).MembersAsync(Patience.Limit)).Removed);
        }

        Assert.Equal(damaged, File.ReadAllBytes(segment));
        await cluster.StartAsync("n2");
        await Within.Eventually("n2 has healed", () => client.Raft.StatusAsync(), status =>
            status.FailuresTolerated == 1
            && status.Find(N2)?.Status is { Healing: HealingStep.None, Server.Value: "n2.gen2" });
        Assert.True((await Comparisons.OfAllAsync(new RaftAdminClient(client.Raft))).AreEqual);
        Assert.DoesNotContain("The node stops", cluster["n2"].Error, StringComparison.Ordinal);

        string FileWith(string settings)
        {
            File.WriteAllText(cluster["other", "conf"], $"include \"node2.conf\"\nraft {{ {settings} }}\n");
            return cluster["other", "conf"];
        }

        string Tls(string name, string peer) => $$"""
            tls {
              enabled = on
              certificate = {{HoconPath.Quoted(certificates.CertificateOf(name))}}
              key = {{HoconPath.Quoted(certificates.KeyOf(name))}}
              authorities = [{{HoconPath.Quoted(certificates.CertificateOf("ca"))}}]
              access = [
                { names = ["CN=server", "CN={{peer}}"], roles = [peer] }
                { names = ["CN=operator"], roles = [admin, read, write] }
              ]
            }
            """;
    }

    private async Task<string> RunAsync(params string[] words)
    {
        var ended = await EmbeddedTool.RunAsync([.. words, "--config", _folder["client.conf"]]);
        Assert.True(ended.Status == 0, $"{string.Join(' ', words)}: {ended}");
        return ended.Out;
    }
}
