using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using RaftAkka.KeyValue;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Verbs;
using static RaftAkka.Testing.Disks.SampleBackups;

namespace RaftAkka.Tool.Tests;

/// <summary><c>backups</c>, and <c>restore</c> from a target, over real folders.</summary>
public sealed class BackupsVerbTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-").FullName;
    private readonly Calling _call = new();
    private readonly SampleBackups _journal;

    public BackupsVerbTests()
    {
        Directory.CreateDirectory(Target);
        _journal = Write("raft");
    }

    private string Target => Path.Combine(_folder, "backups");

    private string Data => Path.Combine(_folder, "data");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_single_group_gets_the_directory_and_keeps_its_name()
    {
        var called = Restore();

        Assert.Equal((0, ""), (called.Status, called.Out));
        Assert.StartsWith(
            $"ok, {Data} contains group raft of cluster shop as of 2026-03-01T12:00:40.000Z, "
            + "up to index 40\n",
            called.Error);
        Assert.Equal(0, _call.With("inspect", Data).Status);
    }

    [Fact]
    public void The_word_latest_restores_the_last_entry()
    {
        Assert.Equal(0, Restore("--to", "latest").Status);

        Assert.Equal(Id(40), DataDirectory.Inspect(Data).LogLast);
    }

    [Fact]
    public void Several_groups_get_a_folder_each_and_are_cut_at_one_time()
    {
        Write("leases");

        Assert.Equal(0, Restore("--to", "2026-03-01T13:00:33+01:00", "--cluster", "rehearsal").Status);

        Assert.All(
            ((string[])["journal", "leases"]).Select(
                group => DataDirectory.Inspect(Path.Combine(Data, group))),
            report => Assert.Equal(("rehearsal", Id(33)), (report.Identity!.Cluster.Value, report.LogLast)));
    }

    [Fact]
    public void The_list_prints_one_position_for_all_groups_which_check_and_restore_take_and_print()
    {
        Write("leases");
        Assert.EndsWith($"position: {Position(40, 40)}\n", _call.With("backups", "list", Target).Out);

        var position = Position(leases: 12, journal: 33);
        Assert.EndsWith(
            $"position: {position}\n", _call.With("backups", "check", Target, "--to", position).Out);
        var restored = Restore("--to", position).Error;

        Assert.Contains($"position: {position}\n", restored);
        Assert.Contains("group raft is from 2026-03-01T12:00:33.000Z, by its leader's clock", restored);
        Assert.Equal(Id(12), DataDirectory.Inspect(Path.Combine(Data, "leases")).LogLast);
        Assert.Equal(Id(33), DataDirectory.Inspect(Path.Combine(Data, "journal")).LogLast);
    }

    [Theory]
    [InlineData("latest", 40), InlineData("2026-03-01T12:00:35Z", 35)]
    [InlineData("raft/000001-0000123400000001-1@17", 17)]
    public void A_refusal_of_one_group_changes_nothing_and_names_a_position_for_all(string goal, int journal)
    {
        File.Delete(Path.Combine(Target, Write("leases").Piece(after: 20)));

        var refused = Restore("--to", goal);

        Assert.Equal((1, false), (refused.Status, Directory.Exists(Data)));
        var advised = Regex.Match(refused.Error, @"--to \S+@[0-9]+").Value.Split(' ');
        Assert.Contains($"position: {Position(leases: 20, journal)}\n", Restore(advised).Error);
    }

    [Theory, InlineData(0, new[] { 20 }), InlineData(1, new[] { 10, 20 })]
    public void The_list_warns_of_each_unreadable_full_backup_and_fails_if_all_are(int status, int[] fulls)
    {
        using var target = new MemoryTarget();
        using var error = new MemoryStream();
        var unreadable = fulls.Select(new SampleBackups(target).WriteAll().Full).ToList();
        target.Fails = (step, path) => step == TargetStep.Open && unreadable.Contains(path);

        var failure = Record.Exception(
            () => BackupsListVerb.List(target, isJson: false, new(Stream.Null, Stream.Null, error)));

        Assert.Equal(status, failure is null ? 0 : Assert.IsType<ToolException>(failure).ExitCode);
        var warnings = Encoding.UTF8.GetString(error.ToArray());
        Assert.All(unreadable, full => Assert.Contains($"{full} could not be read", warnings));
    }

    [Fact]
    public void A_position_with_a_group_that_the_target_lacks_restores_only_a_chosen_group()
    {
        Assert.Contains("with --group raft.", Restore("--to", Position(12, 33)).Error);
        Assert.Contains("up to index 33", Restore("--to", Position(12, 33), "--group", "raft").Error);
    }

    [Fact]
    public void If_one_group_fails_no_node_starts_with_any_and_the_command_can_be_repeated()
    {
        var leases = Write("leases");
        leases.Damage(leases.Piece(after: 30));

        var failed = Restore();

        Assert.Equal(1, failed.Status);
        Assert.Contains($"{leases.Piece(after: 30)} is damaged", failed.Error);
        Assert.Contains("is incomplete", _call.With("inspect", Path.Combine(Data, "journal")).Out);
        Assert.Equal(0, Restore("--to", "2026-03-01T12:00:29Z").Status);
    }

    [Fact]
    public void The_directory_of_a_server_that_has_started_empty_is_empty_once_it_has_stopped()
    {
        using (var disk = FileDisk.At(Data))
        {
            var identity =
                new LogIdentity(SampleBackups.Cluster, new GroupName("raft"), new ServerId("n1"));
            SegmentedLog.Open(disk, identity, new LogSettings(), new DiskId(7)).Dispose();

            Assert.Contains("in use by another node", Restore().Error);
        }

        Assert.Equal(0, Restore().Status);
    }

    [Fact]
    public void Entries_and_foreign_files_are_never_replaced()
    {
        Restore();

        Assert.Equal(2, Restore("--to", "2026-03-01T12:00:15Z").Status);
        Assert.Equal(2, _call.With("restore", Target, "--data", _folder, "--id", "n1").Status);
        Assert.Equal(Id(40), DataDirectory.Inspect(Data).LogLast);
    }

    [Theory]
    [InlineData(1, "are restorable: 2026-03-01T12:00:10.000Z to", "--to", "2026-03-01T12:01Z")]
    [InlineData(2, "a time with its zone", "--to", "2026-03-01T12:00:30")]
    [InlineData(1, "no backups of group other, only of raft", "--group", "other")]
    public void What_the_target_lacks_is_refused_before_anything_is_written(
        int status, string expected, string option, string value)
    {
        var called = Restore(option, value);

        Assert.Equal(status, called.Status);
        Assert.Contains(expected, called.Error);
        Assert.False(Directory.Exists(Data));
    }

    [Fact]
    public void The_list_has_the_restorable_times()
    {
        var (text, json) =
            (_call.With("backups", "list", Target), _call.With("backups", "list", Target, "--json"));

        Assert.Equal(0, text.Status);
        Assert.Matches("raft +2026-03-01T12:00:10.000Z +2026-03-01T12:00:40.000Z .* shop", text.Out);
        using var document = JsonDocument.Parse(json.Out);
        var range = document.RootElement.GetProperty("groups")[0].GetProperty("ranges")[0];
        Assert.Equal("2026-03-01T12:00:40.000Z", range.GetProperty("until").GetString());
        Assert.Equal("shop", range.GetProperty("cluster").GetString());
    }

    [Fact]
    public void A_restore_under_another_name_names_its_source() =>
        Assert.Contains("from the backups of cluster shop", Restore("--cluster", "rehearsal").Error);

    [Theory]
    [InlineData("akka/#journal/shop", "127.0.0.1:1")]
    [InlineData("akka/#place/0f/", "127.0.0.1:1")]
    [InlineData("akka/#cluster/shop/", Addresses.Placeholder)]
    public void The_leases_of_an_application_are_refused_without_its_journal(string key, string address)
    {
        // A store of the user's own may have that name, and may form an Akka cluster.
        Directory.Delete(Path.Combine(Target, "raft"), recursive: true);
        using var target = new FolderTarget(Target);
        new SampleBackups(target, "leases") { State = [.. "akka/#cluster/shop/"u8] }.WriteAll();
        Assert.Equal(0, _call.With("backups", "list", Target).Status);

        // The last full backup is from after the nodes have released their leases.
        new SampleBackups(target, "leases") { State = Encoding.UTF8.GetBytes(key), Address = address }
            .WriteAll();
        new SampleBackups(target, "leases").WriteFull(20);
        Called[] calls =
            [_call.With("backups", "list", Target), _call.With("backups", "check", Target), Restore()];

        Assert.All(calls, called => Assert.Equal(1, called.Status));
        Assert.All(calls, called => Assert.Contains("but no backups of its journal", called.Error));
        Assert.Equal(0, Restore("--group", "leases").Status);
    }

    [Fact]
    public void A_gap_is_named_and_the_end_before_it_is_not_taken_for_the_latest()
    {
        File.Delete(Path.Combine(Target, _journal.Piece(after: 20)));

        var (listed, restored) = (_call.With("backups", "list", Target), Restore());

        Assert.Equal((1, 1), (listed.Status, restored.Status));
        Assert.Matches("12:00:10.000Z +2026-03-01T12:00:20.000Z", listed.Out);
        Assert.Contains("the entries 21 to 30 are missing", restored.Error);
    }

    [Fact]
    public void Two_unrelated_histories_are_named_and_neither_is_restored()
    {
        using var target = new FolderTarget(Target);
        new SampleBackups(target) { History = new(1, new FoundingId(0x99_0000_0001), new Term(1)) }
            .WriteAll();

        var called = Restore();

        Assert.Equal(1, called.Status);
        Assert.Contains("two histories", called.Error);
    }

    // After a lost quorum, an operator compares the two to choose between a survivor and the backups.
    [Fact]
    public void A_check_names_the_last_entry_as_inspect_does()
    {
        var last = $"entry 40 of term {Id(40).Term}";
        Restore();

        Assert.Contains($"\nlast {last}\n", _call.With("inspect", Data).Out);
        Assert.Contains($"\ngroup raft: last {last}\n", _call.With("backups", "check", Target).Out);
    }

    [Fact]
    public void A_check_fails_for_damage_even_if_an_older_backup_helps()
    {
        _journal.Damage(_journal.Full(20));
        var called = _call.With("backups", "check", Target);

        Assert.Equal(1, called.Status);
        Assert.StartsWith("restorable: group raft", called.Out);
        Assert.Contains("group raft: last entry 40 of term", called.Out);
        Assert.Contains($"{_journal.Full(20)} is damaged", called.Error);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_check_fails_for_a_store_that_no_server_can_start_and_names_a_state_that_it_cannot_run()
    {
        var skipped = _call.With("backups", "check", Target);
        Assert.Equal((0, ""), (skipped.Status, skipped.Error));
        Assert.Contains("not replayed: group raft", skipped.Out);

        // The sample's bytes are sound, but are no sessions and no commands.
        using var state = new MemoryStream();
        new KeyValueMachine().CaptureSnapshot().WriteTo(state);
        using var target = new FolderTarget(Target);
        new SampleBackups(target) { State = state.ToArray() }.WriteAll();
        var called = _call.With("backups", "check", Target);

        Assert.Equal((1, ""), (called.Status, called.Out));
        Assert.Contains("A server cannot start from group raft", called.Error);
    }

    [Fact]
    public void A_wrong_target_is_named()
    {
        var password = _call.With("backups", "list", "s3://key:hunter2@backups");

        Assert.Equal(2, password.Status);
        Assert.DoesNotContain("hunter2", password.Error);
        Assert.Equal(2, _call.With("backups", "list", Data).Status);
        Assert.Contains(
            "no backups in", _call.With("backups", "check", Path.Combine(Target, "raft")).Error);
    }

    [Theory]
    [InlineData("--id", "n1"), InlineData("--id", "n1", "--cluster", "new", "--to", "2026-03-01T12:00Z")]
    public void A_misspelt_folder_is_named(params string[] options)
    {
        var called = _call.With(["restore", Target + "x", "--data", Data, .. options]);

        Assert.Equal(2, called.Status);
        Assert.Contains($"There is no file or folder '{Target}x'", called.Error);
    }

    [Theory, InlineData("gzip"), InlineData("zip"), InlineData("tar")]
    public void An_archive_is_not_called_damaged(string format)
    {
        var archive = Path.Combine(_folder, "packed");
        using (var file = File.Create(archive))
        {
            using var gzip = format == "gzip" ? new GZipStream(file, CompressionLevel.Fastest) : null;
            if (format == "zip") ZipFile.CreateFromDirectory(Target, file);
            else TarFile.CreateFromDirectory(Target, (Stream?)gzip ?? file, includeBaseDirectory: false);
        }

        var called = _call.With("restore", archive, "--data", Data, "--cluster", "new", "--id", "n1");

        Assert.Equal(1, called.Status);
        Assert.Contains($"is a {format} file. Unpack it", called.Error);
    }

    private string Position(int leases, int journal) =>
        $"leases/{_journal.History}@{leases},raft/{_journal.History}@{journal}";

    private SampleBackups Write(string group) =>
        new SampleBackups(new FolderTarget(Target), group).WriteAll();

    private Called Restore(params string[] options) =>
        _call.With(["restore", Target, "--data", Data, "--id", "n1", .. options]);
}
