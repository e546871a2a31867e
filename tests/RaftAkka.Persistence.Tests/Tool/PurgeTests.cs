using System.Diagnostics;
using System.Text;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Purging;
using RaftAkka.Persistence.Rocks;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Tool;

[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class PurgeTests : IDisposable
{
    // No four bytes occur twice, so compression leaves these as they are. The tag is the last key of its
    // table, which RocksDB repeats in its manifest.
    private const string Id = "Qz7wKp2Xv9", Tag = "zJ4mYb8Rt3", Event = "Hd6Gs1Nc5f", State = "Wu0Ey3Lk8P";
    private const string CommandId = "Bn5Tq8Fj2M";

    private readonly TempFolder _folder = new();
    private readonly IReadOnlyList<int> _ports = FreePorts.Find(3);

    [Fact]
    public async Task An_embedded_server_forgets_deleted_and_erased_bytes_and_keeps_all_others()
    {
        // RocksDB's manifest has each table's last key. Without a catalog, that is the tag's.
        var settings = $"{At(_folder["n1"])}hold-feature-level = on";
        await using (var first = Start(settings)) await WriteSecretsAsync(first);
        await using (var application = Start(settings))
        {
            var persistence = RaftPersistence.Get(application.System);
            await application.WriteAsync("kept", "Aq9Zx2Cv7B", "stays");
            await SnapshotAsync(application.Client);
            await application.WriteAsync("kept", new Diary.Forget(1));
            Assert.True(await persistence.EraseAsync(Id));
            await SnapshotAsync(application.Client);
            string[] secrets = [Id, Tag, Event, State, CommandId, "Aq9Zx2Cv7B"];
            HashSet<string> logAndTables = [".seg", ".sst"];
            Assert.All(secrets, secret => Assert.Superset(logAndTables, KindsOfFilesWith("n1", secret)));
            Assert.Contains("", KindsOfFilesWith("n1", Tag));

            await persistence.PurgeAsync().WaitAsync(Patience.Limit);

            Assert.All(secrets, secret => Assert.Empty(KindsOfFilesWith("n1", secret)));
            Assert.False(await persistence.EraseAsync("never"));
            await application.WriteAsync("kept", "later");
        }

        await using var again = Start(At(_folder["n1"]));
        Assert.Equal(["stays", "later"], await again.RecoverAsync("kept"));
        Assert.Equal(["kept"], await again.AllAsync(again.Queries.CurrentPersistenceIds()));
    }

    [Fact]
    public async Task The_tool_leaves_a_directory_in_the_layout_that_an_older_application_opens()
    {
        var (tool, state) = (JournalTool.Patient("--data", _folder["n1"]), _folder["n1/state"]);
        await using (var application = Start(At(_folder["n1"]))) await application.WriteAsync(Id, Event);
        Assert.Empty(Directory.GetDirectories(state, "checkpoint-*"));   // So no file has the new layout.

        await tool.LinesAsync("purge");

        var checkpoints = Directory.GetDirectories(state, "checkpoint-*");
        Assert.NotEmpty(checkpoints);
        Assert.All(checkpoints, path => Assert.False(CheckpointContents.ReadAndCheck(path).HasTwoFamilies));
    }

    [Fact]
    public async Task A_purge_fails_while_a_copy_from_before_a_repair_remains()
    {
        await using var application = Start(At(_folder["n1"]));
        await WriteSecretsAsync(application);
        var copy = Directory.CreateDirectory(Path.Combine(_folder["n1"], "set-aside", "000000000000000a"));
        var persistence = RaftPersistence.Get(application.System);

        var failed = await Assert.ThrowsAsync<Calls.PurgeFailedException>(() => persistence.PurgeAsync());

        Assert.Contains("set-aside", failed.Message, StringComparison.Ordinal);
        copy.Delete();
        await persistence.PurgeAsync().WaitAsync(Patience.Limit);
    }

    [Fact]
    public async Task A_purge_fails_if_a_purged_server_gets_old_files_before_the_end()
    {
        await using var application = Start(At(_folder["n1"]));
        await WriteSecretsAsync(application);
        var copy = Path.Combine(_folder["n1"], "set-aside", "000000000000000a");
        var purge = new JournalPurge(application.Client, new JournalClient(application.Client));

        var failed = await Assert.ThrowsAsync<PurgeFailedException>(
            () => purge.RunAsync(onPurged: _ => Directory.CreateDirectory(copy), CancellationToken.None));

        Assert.Contains("set-aside", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_second_run_of_a_purge_rewrites_no_server_again()
    {
        await using var application = Start(At(_folder["n1"]));
        await WriteSecretsAsync(application);
        var purge = new JournalPurge(application.Client, new JournalClient(application.Client));
        await purge.RunAsync(_ => { }, CancellationToken.None);
        var folders = Directory.GetDirectories(_folder["n1/state"], "work-*");

        await purge.RunAsync(_ => { }, CancellationToken.None);

        Assert.Equal([Assert.Single(folders)], Directory.GetDirectories(_folder["n1/state"], "work-*"));
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_purge_beside_a_writer_succeeds_only_once_it_reaches_every_server()
    {
        await using DiaryApplication n1 = Server(1), n2 = Server(2), n3 = Server(3);
        var tool = JournalTool.Patient("--seed", $"127.0.0.1:{_ports[0]}");
        await WriteSecretsAsync(n1);
        await tool.LinesAsync("erase", Id);
        await Within.Eventually(
            "n3 has the event", () => Task.FromResult(KindsOfFilesWith("n3", Event)),
                kinds => kinds.Count > 0);
        await n3.DisposeAsync();

        var (status, output, error) = await tool.RunAsync("purge");

        Assert.True(status == 3, error);
        Assert.Contains("\nn3: ", error, StringComparison.Ordinal);
        Assert.Equal(["", "Purged n1.", "Purged n2."], output.Split('\n').Order());

        await using var returned = Server(3);
        var (diary, count) = (n2.Open("busy"), 0);
        await Within.Eventually(
            "n3 has caught up", () => n1.Client.StatusAsync(),
            all => all.Servers.Select(one => one.Status?.AppliedIndex).Distinct().ToArray() is [not null]);
        var purge = tool.RunAsync("purge");
        while (!purge.IsCompleted) await SendAsync(diary, count++);

        Assert.Contains("Backups", (await purge).Error, StringComparison.Ordinal);
        Assert.All([Id, Tag, Event, State], secret => Assert.Empty(KindsOfFilesWith("", secret)));
        Assert.Equal(Enumerable.Range(0, count), (await returned.RecoverAsync("busy")).Cast<int>());
        Assert.True((await Comparisons.OfAllAsync(new RaftAdminClient(n1.Client))).AreEqual);
    }

    [Fact]
    public async Task An_actor_that_outlives_an_erase_writes_nothing_back_and_a_new_one_starts_empty()
    {
        await using var application = Start(At(_folder["n1"]));
        application.MissErases();
        await application.WriteAsync("a", "one", "two", "three");
        var (old, older) = (application.Open("a"), application.Open("a"));
        await Task.WhenAll(SendAsync(old, new Diary.Show()), SendAsync(older, new Diary.Show()));

        await RaftPersistence.Get(application.System).EraseAsync("a");

        Assert.IsType<SaveSnapshotFailure>(await SendAsync(old, new Diary.Save("state")));
        Assert.IsType<SaveSnapshotFailure>(await SendAsync(old, new Diary.Save(new byte[600_000])));
        Assert.IsType<WriterConflictException>(await SendAsync(old, "four"));
        Assert.Empty(await application.AllAsync(application.Queries.CurrentPersistenceIds()));

        Assert.Equal(1L, await application.WriteAsync("a", "new"));
        Assert.IsType<WriterConflictException>(await SendAsync(older, "four"));
        Assert.Equal(4L, await application.WriteAsync("a", "2", "3", new Diary.Save("at 3"), "4"));
        Assert.Equal(["at 3", "4"], await application.RecoverAsync("a"));
    }

    [SkippableFact]
    public async Task A_purge_fails_if_an_old_directory_of_the_engine_cannot_be_deleted()
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        await using var application = Start(At(_folder["n1"]));
        await WriteSecretsAsync(application);

        // Unlike permissions, a mount also stops root.
        var old = Directory.CreateDirectory(Path.Combine(_folder["n1"], "state", "work-old")).FullName;
        await RunAsync("mount", "-t", "tmpfs", "tmpfs", old);
        var failure = await Record.ExceptionAsync(
            () => RaftPersistence.Get(application.System).PurgeAsync().WaitAsync(Patience.Limit));
        await RunAsync("umount", old);

        Assert.Contains(old, Assert.IsType<PurgeFailedException>(failure).Message, StringComparison.Ordinal);

        static async Task RunAsync(string program, params string[] arguments)
        {
            using var process = Process.Start(program, arguments);
            await process.WaitForExitAsync();
            Assert.Equal(0, process.ExitCode);
        }
    }

    public void Dispose() => _folder.Dispose();

    private static async Task WriteSecretsAsync(DiaryApplication application)
    {
        await EntityWrites.StoreAsync(application.System, Id, known: 0, CommandId, new Tagged(Event, [Tag]));
        await application.WriteAsync(Id, new Diary.Save(State));
        await SnapshotAsync(application.Client);
    }

    private static async Task SnapshotAsync(RaftClient client)
    {
        var status = await client.StatusAsync(Patience.Limit);
        await client.TakeSnapshotAsync(
            status.Servers.Single(server => server.Server == status.Leader).Address);
    }

    private HashSet<string> KindsOfFilesWith(string directory, string text) =>
    [
        .. Directory.EnumerateFiles(Path.Combine(_folder.Path, directory), "*", SearchOption.AllDirectories)
            .Where(file => Read(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0)
            .Select(file => Path.GetExtension(file)),
    ];

    private static byte[] Read(string path)
    {
        using var bytes = new MemoryStream();
        try
        {
            using var file =
                File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            file.CopyTo(bytes);
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            // The server has just deleted it.
        }

        return bytes.ToArray();
    }

    private DiaryApplication Server(int number)
    {
        var members = _ports.Select((port, at) => $"{{ id = n{at + 1}, address = \"127.0.0.1:{port}\" }}");
        var application = Start(Patience.Elections
            + $"{At(_folder[$"n{number}"])}id = n{number}\nmembers = [{string.Join(", ", members)}]");
        RaftPersistence.Get(application.System);
        return application;
    }
}
