using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace RaftAkka.Compatibility;

/// <summary>
/// Writes a fixture. NAME.json has what a client read at the end. NAME.tar.br has the data directory of each
/// server, as a kill would leave it, and a backup that includes exactly the same entries. A journal's may
/// have an export, too.
/// </summary>
internal static class FixtureWriter
{
    public const string BackupName = "final.backup";
    public const string ExportName = "final.jsonl";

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
            foreach (var server in cluster.Servers)
                Copy(Path.Combine(live, server), Path.Combine(kept, server));
            var backup = await cluster.Client.BackupAsync(
                cluster.AddressOf(leader.Value), Path.Combine(kept, BackupName));
            if (backup.Last.Index != last)
                throw new InvalidOperationException("The log grew while it was copied. Run this again.");
        }

        await using (var file = File.Create(Path.Combine(folder, $"{scenario.Name}.tar.br")))
        await using (var compressed = new BrotliStream(file, new BrotliCompressionOptions { Quality = 9 }))
            await TarFile.CreateFromDirectoryAsync(kept, compressed, includeBaseDirectory: false);
        work.Delete(recursive: true);
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (var file in Directory.GetFiles(from))
            File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
        foreach (var below in Directory.GetDirectories(from))
            Copy(below, Path.Combine(to, Path.GetFileName(below)));
    }
}
