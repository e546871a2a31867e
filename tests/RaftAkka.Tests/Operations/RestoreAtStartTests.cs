using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Rules;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;
using static RaftAkka.Testing.Disks.SampleBackups;

namespace RaftAkka.Tests.Operations;

/// <summary>A prepared restore replaces an empty log, and nothing else.</summary>
public sealed class RestoreAtStartTests : IDisposable
{
    private static readonly LogIdentity Server = new(Cluster, new GroupName("raft"), new ServerId("n1"));

    private readonly TempFolder _folder = new();
    private readonly MemoryTarget _target = new();

    public RestoreAtStartTests() => new SampleBackups(_target).WriteAll();

    private string Data => _folder["n1"];

    private BackupCatalogue Catalogue => BackupCatalogue.Read(_target, Server.Group, default);

    [Fact]
    public async Task The_next_start_has_the_adopted_data_and_no_leftovers()
    {
        var node = Node();
        Start(node);
        await PrepareAsync(node);

        node.Adopt(silent: null);

        Assert.Equal(Id(40), Start(node));
        Assert.Equal(DataVerdict.Valid, DataDirectory.Inspect(Data).Verdict);
        Assert.Empty(Directory.GetDirectories(Data, RestoreAtStart.StagingName, SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_log_that_has_got_an_entry_meanwhile_stays()
    {
        var node = Node();
        await PrepareAsync(node);
        Start(node, append: Entry(1));

        await PrepareAsync(node);
        node.Adopt(silent: null);

        Assert.Equal(Id(1), Start(node));
    }

    [Fact]
    public async Task After_a_crash_before_the_adoption_the_server_is_empty()
    {
        Start(Node());
        await PrepareAsync(Node());

        Assert.Equal(EntryId.Zero, Start(Node()));
        Assert.Empty(Directory.GetDirectories(Data, RestoreAtStart.StagingName, SearchOption.AllDirectories));
    }

    [Theory, InlineData(false), InlineData(true)]
    [Needs(Need.RealTime)]
    public async Task A_stop_leaves_neither_a_download_nor_its_files(bool hasFailed)
    {
        var node = Node();
        Start(node);
        _target.Fails = (step, _) => hasFailed && step == TargetStep.Open;
        var download = node.PrepareAsync(Catalogue, Server);
        if (hasFailed) await Assert.ThrowsAsync<BackupTargetException>(() => download);

        node.Discard();
        node.AwaitCleanUp();

        Assert.True(download.IsCompleted);
        Assert.Empty(Directory.GetDirectories(Data, RestoreAtStart.StagingName, SearchOption.AllDirectories));
    }

    [Fact]
    public void An_interrupted_restore_stops_a_node_unless_that_restores_by_itself()
    {
        _target.Fails = (step, name) =>
            step == TargetStep.Open && name.Contains("log-", StringComparison.Ordinal);
        Assert.Throws<BackupTargetException>(
            () => new DirectoryRestore(_target).Run(Data, Server.Server, default));

        Assert.Contains(
            "incomplete", Assert.Throws<UnusableLogException>(() => Start(Node(restore: null))).Message);

        Assert.Equal(EntryId.Zero, Start(Node()));
        Assert.Empty(DataDirectory.Inspect(Data).Snapshots);
    }

    [Fact]
    public void A_torn_marker_is_no_reason_to_delete_entries()
    {
        Start(Node(), append: Entry(1));
        File.WriteAllText(Path.Combine(Data, SegmentedLog.RestoreMarker), "");

        Assert.Throws<UnusableLogException>(() => Start(Node()));

        File.Delete(Path.Combine(Data, SegmentedLog.RestoreMarker));
        Assert.Equal(Id(1), Start(Node()));
    }

    [Fact]
    public async Task A_missing_folder_is_only_empty_for_a_server_that_would_not_restore_it()
    {
        var folder = new FolderTarget(_folder["backups"]);
        Directory.CreateDirectory(Data);

        var listing = await new RestoreAtStart(Settings(restore: null), _ => folder).ListAsync();
        Assert.Empty(listing.Catalogue.Histories);
        await Assert.ThrowsAsync<BackupTargetException>(
            new RestoreAtStart(Settings("latest"), _ => folder).ListAsync);
    }

    [Fact]
    public async Task A_sibling_has_a_log_from_its_first_entry_on()
    {
        var leases =
            Settings(restore: null) with { Group = new("leases"), DataDirectory = _folder["leases"] };
        var node = new RestoreAtStart(SiblingGroup.AddTo(leases, [Settings("latest")]), _ => _target);
        var sibling = new SiblingFacts(Server.Group, HasBackups: true, HasLog: false);
        Assert.Equal([sibling], (await node.ListAsync()).Siblings);

        Start(Node());
        Assert.Equal([sibling], (await node.ListAsync()).Siblings);

        Start(Node(), append: Entry(1));
        Assert.Equal([sibling with { HasLog = true }], (await node.ListAsync()).Siblings);
    }

    [Fact]
    public async Task A_successor_blocks_the_latest_moment_until_a_later_piece_comes()
    {
        var history = new SampleBackups(_target).History;
        await Node().MarkRestoredAsync(Of(history.Founding), ["127.0.0.1:1"]);
        Assert.Contains("A restored cluster has followed", Catalogue.ProblemOfLatest);

        _target[new PieceName(Server.Group, history, Id(40).Index, Id(40), At(45)).Path] = [];

        Assert.Null(Catalogue.ProblemOfLatest);
    }

    [Fact]
    public async Task A_copy_at_other_addresses_or_of_another_cluster_leaves_no_mark()
    {
        var before = _target.Names;

        await Node().MarkRestoredAsync(Of(new SampleBackups(_target).History.Founding), ["127.0.0.1:2"]);
        await Node().MarkRestoredAsync(Of(predecessor: new(7)), ["127.0.0.1:1"]);

        Assert.Equal(before, _target.Names);
    }

    [Fact]
    public async Task An_advised_command_has_the_options_of_the_bucket_and_all_arguments()
    {
        const string Bucket = "s3://backups/shop?sse=AES256&path-style=off";
        var successor = new HistoryId(2, Catalogue.Head!.Id.Founding.Successor(5), new Term(3));
        _target[new PieceName(Server.Group, successor, new LogIndex(50), Id(50), At(50)).Path] = [];
        _target[new FullBackupName(Server.Group, successor, Id(50), At(50)).Path] = [];
        var settings = Settings("2026-03-01T12:00:15Z") with
        {
            BackupTarget = Bucket,
            BackupSourceCluster = "other",
            BackupRestorePaused = true,
            BackupLaterErases = "undo",
        };

        var refusal = await Assert.ThrowsAsync<UnusableBackupException>(
            () => PrepareAsync(new RestoreAtStart(settings, _ => _target)));

        Assert.Contains(
            $"'raftakka restore \"{Bucket}\" --group raft --id n1 --data {Data} --to 2026-03-01T12:00:15Z "
            + $"--cluster {settings.Cluster} --paused --later-erases undo'",
            refusal.Message);
    }

    [Theory]
    [InlineData("yesterday", "127.0.0.1:1", "expected off, latest, or a time")]
    [InlineData("2026-03-01T12:00:00", "127.0.0.1:1", "a time with its zone")]
    [InlineData("latest", "dns:localhost:1", "only a part of a living cluster")]
    public void A_setting_that_cannot_work_is_refused(string restore, string servers, string expected)
    {
        var settings = Settings(restore) with { Members = [], Servers = [servers] };

        Assert.Contains(expected, Assert.Throws<RaftConfigurationException>(settings.Validate).Message);
    }

    public void Dispose()
    {
        _folder.Dispose();
        _target.Dispose();
    }

    private static RestoreNote Of(FoundingId predecessor) => new(Id(40), predecessor, Earlier: []);

    private async Task PrepareAsync(RestoreAtStart node) =>
        await node.PrepareAsync(Catalogue, Server);

    // Opens the log as a node does, and returns its last entry.
    private static EntryId Start(RestoreAtStart node, LogEntry? append = null)
    {
        using var disk = node.OpenLog();
        using var log = SegmentedLog.Open(disk, Server, new LogSettings(), new DiskId(7));
        if (append is not null)
        {
            log.Append(new HardState(append.Term, Vote: null));
            log.Append(append);
            log.Sync();
        }

        log.Finish();
        return log.Contents.Last;
    }

    private RestoreAtStart Node(string? restore = "latest") => new(Settings(restore), _ => _target);

    private RaftNodeSettings Settings(string? restore) => new()
    {
        Cluster = Cluster,
        Server = Server.Server,
        Members = [new(Server.Server, "127.0.0.1:1")],
        DataDirectory = Data,
        BackupTarget = _folder["backups"],
        BackupRestore = restore,
        BackupLossMax = TimeSpan.FromSeconds(1),
    };
}
