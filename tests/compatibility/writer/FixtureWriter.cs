using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace RaftAkka.Compatibility;

/// <summary>
/// Writes a fixture. NAME.json has what a client read at the end. NAME.tar.br has the data directory of each
/// server, as a kill would leave it, and a backup that includes exactly the same entries. A journal's may
/// have an export, too. A scenario's backup target and the folder of its views are beside the servers.
/// </summary>
internal static class FixtureWriter
{
    public const string BackupName = "final.backup";
    public const string ExportName = "final.jsonl";
    public const string TargetName = "target";
    public const string ViewsName = "views";

    private static readonly JsonSerializerOptions Json =
        new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static async Task WriteAsync(Scenario scenario, string folder)
    {
        var work = Directory.CreateTempSubdirectory("raftakka-fixture-");
        var live = work.CreateSubdirectory("live").FullName;
        var kept = work.CreateSubdirectory("kept").FullName;
        await using (var cluster = new LoopbackCluster(live, scenario.Machine))
        {
            await scenario.Play(cluster);
            var view = await scenario.Read(cluster);
            await view.AddMembersAsync(cluster.Client);
            await File.WriteAllTextAsync(
                Path.Combine(folder, $"{scenario.Name}.json"), JsonSerializer.Serialize(view, Json) + "\n");
            if (scenario.Export is { } export) await export(cluster, Path.Combine(kept, ExportName));

            var (leader, last) = await cluster.SettleAsync();
            await WaitForPieceAsync(cluster, last.Value);
            foreach (var server in cluster.Servers)
                Copy(Path.Combine(live, server), Path.Combine(kept, server));
            var backup = await cluster.Client.BackupAsync(
                cluster.AddressOf(leader.Value), Path.Combine(kept, BackupName));
            if (backup.Last.Index != last)
                throw new InvalidOperationException("The log grew while it was copied. Run this again.");
        }

        foreach (var name in new[] { TargetName, ViewsName })
        {
            if (Directory.Exists(Path.Combine(live, name)))
                Directory.Move(Path.Combine(live, name), Path.Combine(kept, name));
        }

        await using (var file = File.Create(Path.Combine(folder, $"{scenario.Name}.tar.br")))
        await using (var compressed = new BrotliStream(file, new BrotliCompressionOptions { Quality = 9 }))
            await TarFile.CreateFromDirectoryAsync(kept, compressed, includeBaseDirectory: false);
        work.Delete(recursive: true);
    }

    /// <summary>If the cluster has a backup target, waits until its log there reaches an index.</summary>
    public static Task WaitForPieceAsync(LoopbackCluster cluster, long index) =>
        Directory.Exists(cluster.DirectoryOf(TargetName))
            ? WaitForObjectAsync(cluster, name => name.Split('-', '.') is ["log", _, var last, _, _, "v1"]
                && long.Parse(last, CultureInfo.InvariantCulture) >= index)
            : Task.CompletedTask;

    /// <summary>Waits until the cluster's backup target has an object with such a name.</summary>
    public static async Task WaitForObjectAsync(LoopbackCluster cluster, Func<string, bool> isAwaited)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var target = Directory.CreateDirectory(cluster.DirectoryOf(TargetName));
        while (!target.GetFiles("*", SearchOption.AllDirectories).Any(file => isAwaited(file.Name)))
            await cluster.Client.StatusAsync(cancellationToken: deadline.Token);
    }

    public static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var below in Directory.GetDirectories(from))
            Copy(below, Path.Combine(to, Path.GetFileName(below)));
    }
}
