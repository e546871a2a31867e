using System.Text.RegularExpressions;
using Akka.Hosting;
using RaftAkka.Backups;
using RaftAkka.JournalTesting;
using RaftAkka.KeyValue;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>The target has only an application's leases, and the operator does what the log says.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed partial class MissingJournalTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _address = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    private string Target => _folder["our backups"];

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_steps_of_the_refusal_give_the_leases_of_the_moment_and_an_empty_journal()
    {
        var moment = await BackUpLeasesAsync();
        string refusal;
        await using (var refused = await StartAsync("new", restore: BackupCatalogue.Text(moment)))
        {
            await Within.Eventually("the start is refused", () => refused.Log.Any(IsRefusal));
            refusal = refused.Log.First(IsRefusal);
        }

        await new JournalTool().LinesAsync(CommandIn(refusal, "restore"));
        Assert.Contains("turn backup.restore off", refusal);
        await using var node = await StartAsync("new", restore: null);
        await new JournalTool().LinesAsync(
            [.. CommandIn(refusal, "init"), "--timeout", PatientApplication.ToolTimeout]);

        Assert.NotNull(await StoreOf(node).GetAsync("good"));
        Assert.Null(await StoreOf(node).GetAsync("bad"));
        await Within.Eventually("the new journal is backed up", () => Backups("raft").Ranges.Any());
    }

    private static bool IsRefusal(string line) =>
        line.Contains("but none of group raft", StringComparison.Ordinal);

    private static KeyValueClient StoreOf(HostedNode node) => new(RaftCluster.Get(node.System).StoreClient);

    // The arguments, as a shell splits them.
    private static string[] CommandIn(string text, string verb) =>
    [
        verb,
        .. Word().Matches(text.Split($"'raftakka-journal {verb} ")[1].Split('\'')[0])
            .Select(word => word.Value.Trim('"')),
    ];

    [GeneratedRegex("\"[^\"]*\"|[^ ]+")]
    private static partial Regex Word();

    /// <returns>A moment between the writes of the keys "good" and "bad".</returns>
    private async Task<DateTimeOffset> BackUpLeasesAsync()
    {
        DateTimeOffset moment;
        await using (var node = await StartAsync("lost", restore: null))
        {
            await BackedUpAsync();   // So both groups serve.
            await Within.Eventually(
                "the leases remember the journal",
                async () => await StoreOf(node).ListAsync("").Select(entry => entry.KeyText).ToArrayAsync(),
                keys => keys.Any(key => key.Contains("#journal/", StringComparison.Ordinal)));
            await StoreOf(node).PutAsync("good", "");
            moment = await BackedUpAsync();
            await Within.Eventually(
                "the clock has passed it", () => DateTimeOffset.UtcNow > moment.AddMilliseconds(1));
            await StoreOf(node).PutAsync("bad", "");
            await BackedUpAsync();
        }

        Directory.Delete(Path.Combine(Target, "raft"), recursive: true);
        return moment;
    }

    private async Task<DateTimeOffset> BackedUpAsync()
    {
        var now = DateTimeOffset.UtcNow;

        // A start can return before any folder exists, which a read takes for an unmounted share.
        await Within.Eventually("the target exists", () => Directory.Exists(Target));
        await Within.Eventually(
            "both groups are backed up",
            () => Backups("leases").Ranges.Any(range => range.Until > now) && Backups("raft").Ranges.Any());
        return Backups("leases").Ranges.Last().Until;
    }

    private BackupCatalogue Backups(string group) =>
        BackupCatalogue.Read(new FolderTarget(Target), new(group), default);

    private Task<HostedNode> StartAsync(string directory, string? restore) => HostedNode.StartAsync(
        akka => akka
            .AddHocon("akka.raft-cluster.backup.loss-max = 1 s", HoconAddMode.Prepend)
            .WithRaftCluster(options =>
            {
                (options.DataDirectory, options.BackupTarget) = (_folder[directory], Target);
                options.BackupRestore = restore;
                options.Servers.Add(_address);
            }));
}
