using System.Diagnostics;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Benchmarks.Size;

/// <summary>Turns on the backups of a running cluster, loses its volumes, and restores it.</summary>
/// <param name="directory">The cluster's directory, in which the target is a folder.</param>
/// <param name="report">Gets each figure.</param>
internal sealed class Backups(string directory, Action<string, double> report)
{
    private const string LastId = "before-the-loss";

    private readonly string _target = Path.Combine(directory, "backups");

    private string Setting => $"backup.target = \"{_target}\"";

    private bool IsVerified =>
        Directory.EnumerateFiles(_target, "*.verified", SearchOption.AllDirectories).Any();

    public async Task MeasureBackupAsync(JournalCluster cluster, Application application)
    {
        Directory.CreateDirectory(_target);
        cluster.KillAll();
        cluster.Settings = $"{SizeRun.Settings}\n{Setting}";
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(1, 3).Select(cluster.StartAsync));
        await Within.Eventually("the full backup is verified", () => IsVerified, SizeRun.Patience);
        report("seconds to store a full backup and read it back", clock.Elapsed.TotalSeconds);
        report("most resident MB of a server with backups", cluster.PeakMegabytes);

        await using (var writer = await application.StartAsync(LastId, 1))
            await writer.AskAsync(new Write(null));
        var written = DateTimeOffset.UtcNow;
        await Within.Eventually(
            "the last write is restorable", () => application.Raft.StatusAsync(),
            status => status.Servers.Any(member => member.Status?.LastRestorable > written));
    }

    /// <summary>Restores one server. Others would join it, which is measured apart.</summary>
    public async Task MeasureRestoreAsync()
    {
        using var cluster = new JournalCluster(directory, founders: 1)
        {
            Settings = $"{Setting}\nbackup.restore = latest",
            StartTimeout = SizeRun.Patience,
        };
        for (var server = 1; server <= 3; server++) Directory.Delete(cluster.DataOf(server), recursive: true);

        var clock = Stopwatch.StartNew();
        await cluster.StartAsync();
        await using var application = Application.OnRaft(cluster.Seeds);
        await Within.Eventually(
            "the server has applied its log", () => application.Raft.StatusAsync(),
            status => status.Servers is [{ Status: { } own }] && status.Leader is not null
                && own.AppliedIndex == own.LastIndex,
            SizeRun.Patience);
        await JournalFill.RequireAsync(application, JournalFill.IdOf(SizeRun.Erased));
        await JournalFill.RequireAsync(application, $"{LastId}-0", events: 1);
        report("seconds to restore a server", clock.Elapsed.TotalSeconds);
        report("most resident MB of that server", cluster.PeakMegabytes);
    }
}
