using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>Sets the machines up, as "A whole configuration" in the production checklist says.</summary>
internal static class FirstStart
{
    /// <summary>The words before a command that runs with another clock.</summary>
    public static string[] DaysAgo(int days) => ["faketime", "--exclude-monotonic", "-f", $"-{days}d"];

    public static async Task RunAsync(ShopSite site)
    {
        await TypeAsync([.. DaysAgo(365), "raftakka", "cert", "ca"]);
        await TypeAsync("raftakka", "cert", "client", "operator");
        await File.WriteAllTextAsync(ShopSettings.OperatorFile, ShopSettings.OfOperator);
        foreach (var machine in site.Servers) await SetUpAsync(machine);
        if (site.Release == ReleaseSteps.Last) await AdoptSecretAndHeadersAsync(site);

        site.Health.Excuse(ProblemTexts.NoBackupYet);
        await site.StartAsync(site.Servers);
        site.Set("RaftCluster__AutoInitialize", "false");
        await site.Health.AwaitHealthyAsync();
    }

    /// <summary>The last release has both. No instance may run meanwhile.</summary>
    public static async Task AdoptSecretAndHeadersAsync(ShopSite site)
    {
        site.SetSecret(await NewSecretAsync());
        site.Book.HeadersSince = DateTime.UtcNow;
    }

    public static async Task<string> NewSecretAsync() => (await TypeAsync("raftakka", "secret")).Trim();

    public static async Task SetUpAsync(ShopMachine machine)
    {
        Directory.CreateDirectory(machine.Etc);
        Directory.CreateDirectory(machine.Disk);
        await TypeAsync("mount", "-t", "tmpfs", "-o", "size=600m", "tmpfs", machine.Disk);
        File.Copy("certificates/ca.pem", Path.Combine(machine.Etc, "ca.pem"));
        await IssueCertificateAsync(machine);
    }

    /// <summary>Gives the machine a new certificate, which is valid for a year.</summary>
    public static async Task IssueCertificateAsync(ShopMachine machine, params string[] prefix)
    {
        await TypeAsync([.. prefix, "raftakka", "cert", "node", machine.Name, machine.Host]);
        foreach (var kind in new[] { "pem", "key" })
            await TypeAsync("mv", $"certificates/{machine.Name}.{kind}", $"{machine.Etc}/instance.{kind}");
    }
}
