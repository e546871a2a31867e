using System.Runtime.InteropServices;
using RaftAkka.Campaigns.Overload;

namespace RaftAkka.Campaigns;

/// <summary>The aggregates of the service in <c>tests/campaigns/wallets</c> under too much load.</summary>
internal static class OverloadRun
{
    public const int ManyIds = 10_000;

    public static async Task<int> RunAsync(
        Func<OverloadParts, Task<string[]>> part, bool awaits = false, params string[] adds)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-overload-").FullName;
        Console.WriteLine($"the copies' logs stay in {folder}");
        using var cluster = new OverloadCluster(folder);

        // The copies have sessions of their own, which a terminal's signals do not reach.
        using var interrupted = PosixSignalRegistration.Create(PosixSignal.SIGINT, _ => cluster.Dispose());
        using var terminated = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => cluster.Dispose());
        var violations = new List<string>();
        try
        {
            var before = await cluster.StartAsync(awaits, adds);
            violations.AddRange(await part(new OverloadParts(cluster.Servers)));
            if (awaits) Console.WriteLine(cluster.CountRuns());
            violations.AddRange(await cluster.LossesSinceAsync(before));
        }
        catch (Exception e) when (e is TimeoutException or HttpRequestException or OperationCanceledException)
        {
            violations.Add($"the cluster does not answer: {e.Message}");
        }

        Console.WriteLine(violations is [] ? "passed" : $"FAILED: {string.Join("; ", violations)}");
        return violations is [] ? 0 : 1;
    }
}
