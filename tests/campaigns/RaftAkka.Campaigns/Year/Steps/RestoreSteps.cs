using System.Text.Json.Nodes;
using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>The days on which the backups are needed.</summary>
internal static class RestoreSteps
{
    private const string Restore = "RaftCluster__BackupRestore";

    // The default of raft.backup.loss-max.
    private static readonly TimeSpan LossMax = TimeSpan.FromSeconds(10);

    // A request this close to the restored moment may be on either side of it.
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);

    public static YearStep[] All { get; } =
    [
        new("bad-release", RestoreToTimeAsync) { IsPlanned = false },
        new("noted-position", RestoreToPositionAsync) { IsPlanned = false },
        new("lost-volumes", LoseVolumesAsync) { IsPlanned = false },
    ];

    private static async Task RestoreToTimeAsync(ShopSite site, Random random)
    {
        await UntilAsync("no wrong clock has dated this moment", () => DateTime.UtcNow > site.AmbiguousUntil);
        await site.Load.AwaitSuccessesAsync(30);
        var moment = DateTime.UtcNow;
        await UndoBadReleaseAsync(
            site, $"{moment:yyyy-MM-ddTHH:mm:ss.fff}Z", moment - Precision, moment + Precision);
    }

    // The deploy script notes a position, which needs neither a right clock nor a margin.
    private static async Task RestoreToPositionAsync(ShopSite site, Random random)
    {
        var before = DateTime.UtcNow;
        var taken = JsonNode.Parse(await TypeAsync(site.Tool("backups", "take", "--json")))!;
        await UndoBadReleaseAsync(site, $"{taken["position"]}", keptUntil: before, lostFrom: DateTime.UtcNow);
    }

    // The release has a wrong setting, with which orders expire before anyone can pay them.
    private static async Task UndoBadReleaseAsync(
        ShopSite site, string goal, DateTime keptUntil, DateTime lostFrom)
    {
        site.Set("PayWithin", "00:00:00.001");
        await site.RollAsync(site.Servers);
        await UntilAsync("orders expire at once", () => site.Load.Answers.Any(
            answer => answer.Failure?.Contains("has expired", StringComparison.Ordinal) == true));

        await Task.WhenAll(site.Servers.Select(server => server.StopAsync()));
        foreach (var server in site.Servers) await TypeAsync("rm", "-r", server.Data);
        site.Book.Rewind(keptUntil, lostFrom);

        await TypeAsync("raftakka-journal", "backups", "list", ShopSite.Target);
        site.Set("PayWithin", $"{OrderBook.PayWithin}");
        site.Set(Restore, goal);
        site.Health.Excuse(ProblemTexts.NoBackupYet, ProblemTexts.ProjectionStarts);
        site.HasForgottenRemovals = true;
        await site.StartAsync(site.Servers);
        site.Set(Restore, "latest");
    }

    private static async Task LoseVolumesAsync(ShopSite site, Random random)
    {
        // Some orders of this step must survive, and some may be lost.
        await site.Load.AwaitSuccessesAsync(random.Next(90, 140));
        var moment = DateTime.UtcNow;
        await Task.WhenAll(site.Servers.Select(server => server.KillAsync()));
        foreach (var server in site.Servers) await TypeAsync("rm", "-r", server.Data);
        site.Book.Rewind(keptUntil: moment - LossMax, lostFrom: DateTime.UtcNow);

        await TypeAsync("raftakka-journal", "backups", "check", ShopSite.Target);
        if (random.Next(2) == 0)
        {
            site.Set(Restore, "latest");
        }
        else
        {
            var server = site.Servers[random.Next(site.Servers.Count)];
            await TypeAsync("raftakka-journal", "restore", ShopSite.Target, "--data", server.Data);
        }

        site.Health.Excuse(ProblemTexts.NoBackupYet, ProblemTexts.ProjectionStarts);
        site.HasForgottenRemovals = true;
        await site.StartAsync(site.Servers);
        await site.AwaitVotersAsync();
    }
}
