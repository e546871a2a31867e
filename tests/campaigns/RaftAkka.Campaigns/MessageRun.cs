using RaftAkka.Campaigns.Messages;

namespace RaftAkka.Campaigns;

/// <summary>
/// The messages and loads of the aggregates of the service in <c>tests/campaigns/wallets</c>.
/// </summary>
internal static class MessageRun
{
    /// <summary>Runs the named case, or all four, each on a new cluster.</summary>
    public static async Task<int> BehindAsync(int count, string[] words)
    {
        var status = 0;
        foreach (var handler in (string[])["slow", "failing"])
            foreach (var recipients in (string[])["one", "many"])
            {
                if (words.Except([handler, recipients]).Any()) continue;

                Console.WriteLine($"behind {count:N0} {handler} messages to {recipients}:");
                status |= await RunAsync(cluster =>
                    new DelayParts(cluster).BehindAsync(count, handler == "failing", recipients == "one"));
            }

        return status;
    }

    public static async Task<int> RunAsync(
        Func<MessageCluster, Task<string[]>> part, string[]? variables = null, string? hocon = null)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-messages-").FullName;
        Console.WriteLine($"the copies' logs stay in {folder}");
        using var cluster = new MessageCluster(folder, variables ?? [], hocon);
        var violations = new List<string>();
        try
        {
            violations.AddRange(await part(cluster));
        }
        catch (Exception e) when (e is TimeoutException or HttpRequestException or OperationCanceledException)
        {
            violations.Add($"a call has failed: {e.Message}");
        }

        violations.AddRange(cluster.Losses);
        Console.WriteLine($"peak memory: {cluster.PeakMemory}");
        Console.WriteLine(violations is [] ? "passed" : $"FAILED: {string.Join("; ", violations)}");
        return violations is [] ? 0 : 1;
    }
}
