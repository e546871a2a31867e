using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns;

/// <summary>
/// The service in <c>tests/campaigns/wallets</c> under deploys and faults, also on stock Akka.
/// </summary>
internal static class DeployRun
{
    private const string Stock = "stock";
    private const string Partition = "partition";
    private const string Events = "events";
    private const int Deploys = 20;

    // Within and beyond the time after which each kind of cluster downs a silent member.
    private static readonly TimeSpan ShortFault = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LongFault = TimeSpan.FromSeconds(30);

    // Four deploys upgrade, keep the release, roll back, and keep the release.
    private static readonly int[] Releases = [2, 2, 1, 1];

    private static readonly string[] OtherSteps = ["scale", "kill", "kill-all", "pause", Partition];

    public static bool Accepts(string[] words) =>
        words.Count(word => word == Events) <= 1
        && words.All(word => OtherSteps.Contains(word) || word is Stock or Events || DeploysIn(word) > 0
            || (DeploySteps.Parts.Contains(word) && !words.Contains(Stock)));

    /// <summary>Runs the steps on loopback. Partitions need a network of their own, and so root.</summary>
    public static Task<int> RunAsync(string[] words) => StepsIn(words).Contains(Partition)
        ? NodeNetwork.RunAsync(DeploySetup.CopiesMax, network =>
            RunAsync(words, DeploySetup.OnNetwork(network, DeploySetup.CopiesMax), NodeNetwork.OwnHost))
        : RunAsync(words, DeploySetup.OnLoopback(), "127.0.0.1");

    private static async Task<int> RunAsync(string[] words, CopyHost[] hosts, string ownHost)
    {
        using var postgres = words.Contains(Stock) ? new Postgres(ownHost) : null;
        var backend = postgres is null ? "RaftAkka" : $"Akka.Cluster with {await postgres.StartAsync()}";
        var folder = Directory.CreateTempSubdirectory("raftakka-deploys-").FullName;
        Console.WriteLine($"{backend}; the copies' logs and failures.log stay in {folder}");

        await using var campaign = new DeployCampaign(
            new DeploySetup(folder, hosts) { Postgres = postgres?.ConnectionString });
        var reports = new List<StepReport>();
        await foreach (var report in campaign.RunAsync(
            [.. StepsIn(words).SelectMany(word => StepsOf(word, campaign.Steps))]))
        {
            Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} {report}");
            reports.Add(report);
        }

        Console.WriteLine();
        foreach (var same in reports.GroupBy(report => report.Step.Name))
        {
            var requests = same.SelectMany(report => report.Requests).ToList();
            Console.WriteLine($"{same.Count()} x {same.Key}: {StepReport.Count(requests)}");
        }

        var failed = reports.Count(report => !report.HasPassed);
        var violations = reports.Sum(report => report.Violations.Length);
        Console.WriteLine(failed == 0 ? "passed" : $"{failed} steps failed, with {violations} violations");
        return failed == 0 ? 0 : 1;
    }

    private static string[] StepsIn(string[] words)
    {
        // The other steps deploy releases that cannot read typed values.
        var chosen = words.Where(word => word != Stock).OrderBy(word => word == Events).ToArray();
        if (chosen.Length > 0) return chosen;

        return words.Contains(Stock)
            ? [$"{Deploys}", .. OtherSteps]
            : [$"{Deploys}", .. DeploySteps.Parts, .. OtherSteps, Events];
    }

    private static int DeploysIn(string word) => int.TryParse(word, out var count) ? count : 0;

    private static IEnumerable<DeployStep> StepsOf(string word, DeploySteps steps) => word switch
    {
        Events => steps.ChangeEvents(),
        "scale" => [steps.Scale()],
        "kill" => [steps.Kill()],
        "kill-all" => [steps.KillAll()],
        "pause" => [steps.Pause(ShortFault), steps.Pause(LongFault)],
        Partition =>
        [
            steps.Partition(ShortFault, NodeNetwork.Unplug),
            steps.Partition(LongFault, NodeNetwork.Unplug),
        ],
        _ when DeploySteps.Parts.Contains(word) => [steps.Add(release: 1, word), steps.Remove(word)],
        _ => Enumerable.Range(0, DeploysIn(word)).Select(at => steps.Deploy(Releases[at % Releases.Length]))
            .Append(steps.Rebalance()),
    };
}
