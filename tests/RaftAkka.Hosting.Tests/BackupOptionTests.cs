using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class BackupOptionTests : HostedApplication
{
    [Fact]
    public async Task A_server_is_degraded_until_its_target_works_and_is_on_an_allowed_disk()
    {
        // Empty servers found nothing while they cannot see whether the target has backups.
        using (var first = Host(all => all.AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>()))
        {
            await first.StartAsync();
            await first.Services.GetRequiredService<IKeyValueClient>().PutAsync("founded", "yes");
            await first.StopAsync();
        }

        File.WriteAllText(PathOf("backups"), "in the way");
        using var host = Host(
            services =>
            {
                services.AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>();
                services.AddHealthChecks().AddRaft();
            },
            ("Raft:BackupTarget", PathOf("backups")), ("Raft:BackupLossMax", "1 s"));
        await host.StartAsync();
        await host.Services.GetRequiredService<IKeyValueClient>().PutAsync("greeting", "hello");
        var written = DateTimeOffset.UtcNow;

        var degraded = await ReadinessAsync(host, HealthStatus.Degraded);
        Assert.Contains($"In {PathOf("backups")}, ", degraded.Description, StringComparison.Ordinal);

        File.Delete(PathOf("backups"));
        await Within.Eventually(
            "the write is restorable", () => host.Services.GetRequiredService<RaftClient>().StatusAsync(),
            status => status.Servers[0].Status?.LastRestorable > written);

        // The folder is on the data's disk.
        await Within.Eventually(
            "the disk is named", () => ReadinessAsync(host, HealthStatus.Degraded),
            entry => entry.Description!.Contains("same file system", StringComparison.Ordinal));
        File.WriteAllText(Path.Combine(PathOf("backups"), ".allow-same-disk"), "");
        await ReadinessAsync(host, HealthStatus.Healthy);
        await host.StopAsync();
    }

    [Theory]
    [InlineData("backups", "backups")]
    [InlineData("", null)]
    public void A_relative_target_in_a_file_starts_at_the_file(string written, string? folder)
    {
        var file = FileWith($"target = \"{written}\"");
        var options = new RaftOptions { ConfigFile = file, StateMachine = () => new KeyValueMachine() };
        var expected = folder is null ? null : PathOf(folder);

        Assert.Equal(expected, RaftConfigFile.Load(file).NodeSettings().BackupTarget);
        Assert.Equal(expected, OptionPlans.Server([options], "raft", [])!.Settings.BackupTarget);
    }

    [Theory]
    [InlineData("target = \"ftp://user:secret@127.0.0.1/backups\"", "raft.backup.target")]
    [InlineData("target = \"~/backups\"", "only a shell expands")]
    [InlineData("loss-max = 10 ms", "expected 1 s to")]
    [InlineData("restore = latest", "Say where the backups are")]
    public void A_setting_that_cannot_work_is_refused(string setting, string why)
    {
        var refusal = Assert.Throws<RaftConfigurationException>(
            () => RaftConfigFile.Load(FileWith(setting)).NodeSettings());

        Assert.Contains(why, refusal.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", refusal.Message, StringComparison.Ordinal);
    }

    private static Task<HealthReportEntry> ReadinessAsync(IHost host, HealthStatus status) =>
        Within.Eventually(
            $"the server is {status}",
            async () => (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync())
                .Entries["raft-ready"],
            entry => entry.Status == status);

    private string FileWith(string setting)
    {
        File.WriteAllText(PathOf("node.conf"), $$"""
            raft { cluster-id = orders, id = n1, members = [{ id = n1, address = "{{Address}}" }] }
            raft.data-directory = data
            raft.backup.{{setting}}
            """);
        return PathOf("node.conf");
    }
}
