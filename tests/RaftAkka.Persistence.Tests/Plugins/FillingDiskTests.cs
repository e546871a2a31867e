using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Client;
using RaftAkka.Hosting.Systems;
using RaftAkka.JournalTesting;
using RaftAkka.Log;
using RaftAkka.Persistence.Moving;
using RaftAkka.Protocol;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;
using static RaftAkka.Persistence.Tests.Engines.Pairs;

namespace RaftAkka.Persistence.Tests.Plugins;

[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class FillingDiskTests
{
    private const long MiB = 1024 * 1024;
    private const int EventBytes = 200_000;

    [SkippableFact]
    public async Task A_small_disk_refuses_events_until_an_actor_has_saved_a_snapshot_and_deleted_them()
    {
        using var disk = Disk(megabytes: 64);
        await using var application = Start(At(disk.Data));
        var tooLarge = await application.WriteAsync("large", new Diary.Save(NoiseOf(0, 30 * (int)MiB)));
        Assert.IsType<CommandNotAppliedException>(Assert.IsType<SaveSnapshotFailure>(tooLarge).Cause);

        var (stored, refusal) = await FillUntilUnhealthyAsync(application, judge: application);

        Assert.Contains("the disk of n1 has no room", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(FailureKind.DiskReserved, Assert.IsType<CommandNotAppliedException>(refusal).Kind);
        Assert.InRange(stored * EventBytes, 10 * MiB, 32 * MiB);
        Assert.Equal(stored, (await application.RecoverAsync("id")).Length);
        Assert.Equal(stored, (await application.AllAsync(application.Queries.CurrentAllEvents())).Length);

        var diary = application.Open("id");
        await SaveSnapshotAsync(diary);
        Assert.IsType<DeleteMessagesSuccess>(await SendAsync(diary, new Diary.Forget(stored)));

        await UntilHealthIsAsync(application, PersistenceHealthStatus.Healthy);
        Assert.Equal(stored + 1L, await SendAsync(diary, "more"));
    }

    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task A_disk_that_fills_during_one_checkpoint_takes_snapshots_and_frees_its_log()
    {
        using var disk = Disk(megabytes: 64);
        await using var application = Start(At(disk.Data));
        await application.WriteAsync("id", "first");
        var server = (HostedGroup)RaftPersistence.Get(application.System).GetServer();
        var checkpoints = (IInternalActorRef)await server.System
            .ActorSelection(server.Node.Path / "snapshots").ResolveOne(Patience.Limit);

        checkpoints.Suspend();
        await FillUntilUnhealthyAsync(application, judge: application);
        Assert.InRange(LogBytes(), 10 * MiB, 32 * MiB);
        checkpoints.Resume();

        var diary = application.Open("id");
        await Within.Eventually(
            "the log has its usual size",
            async () =>
            {
                await SaveSnapshotAsync(diary);
                return LogBytes();
            },
            bytes => bytes <= 6 * MiB);

        long LogBytes() => new DirectoryInfo(disk.Data).EnumerateFiles()
            .Where(file => SegmentHeader.TryParseName(file.Name, out _) && file.Exists)
            .Sum(file => file.Length);
    }

    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task The_smallest_disk_of_three_limits_the_journal_unless_its_server_is_beyond_help()
    {
        using SmallDisk large = Disk(400), other = Disk(400), small = Disk(megabytes: 48);
        var members = "members = [" + string.Join(", ", FreePorts.Find(3).Select(
            (port, at) => $"{{ id = n{at + 1}, address = \"127.0.0.1:{port}\" }}")) + "]";
        await using DiaryApplication n1 = Server(1, large), n2 = Server(2, other), n3 = Server(3, small);
        await UntilHealthIsAsync(n1, PersistenceHealthStatus.Healthy);
        var admin = new RaftAdminClient(n1.Client);
        await admin.TransferAsync(new ServerId("n1"), Patience.Limit);
        await Within.Eventually(
            "all servers have reported to the leader", () => admin.MembersAsync(Patience.Limit),
            list => list.Members.All(member => member is { IsProgressKnown: true, Behind: 0 }));

        var (stored, refusal) = await FillUntilUnhealthyAsync(n1, judge: n3);

        Assert.Contains("the disk of n3 has no room", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(stored, (await n3.RecoverAsync("id")).Length);

        var accepted = await Within.Eventually(
            "the journal is Healthy and takes an event",
            async () =>
            {
                small.Fill();   // Also what n3 has freed since.
                var health = await HealthOf(n1);
                var isHealthy = health.Status == PersistenceHealthStatus.Healthy;
                return isHealthy ? await n1.WriteAsync("id", "more") : health;
            },
            answer => answer is not (PersistenceHealthCheckResult or CommandNotAppliedException));
        Assert.Equal(stored + 1L, accepted);

        DiaryApplication Server(int number, SmallDisk disk)
        {
            // A server that is silent for an election timeout sets no limit, and this process may stall.
            var application = Start($"{At(disk.Data)}id = n{number}, {members}, {Patience.Elections}");
            RaftPersistence.Get(application.System);
            return application;
        }
    }

    [SkippableFact]
    public async Task Events_wait_while_another_program_has_the_space()
    {
        using var disk = Disk(megabytes: 64);
        await using var application = Start(At(disk.Data));
        await application.WriteAsync("id", "one");

        disk.Fill();
        await Within.Eventually("the journal lacks room", () => HealthOf(application), LacksRoom);
        Assert.IsType<CommandNotAppliedException>(await application.WriteAsync("id", "refused"));

        disk.Free();
        await UntilHealthIsAsync(application, PersistenceHealthStatus.Healthy);
        Assert.Equal(2L, await application.WriteAsync("id", "two"));
    }

    [SkippableFact]
    public async Task The_setting_that_a_refusal_names_lets_a_journal_grow_on()
    {
        const string Off = "disk-reserve = off";
        using var disk = Disk(megabytes: 128);
        await using (var reserving = Start(At(disk.Data)))
            Assert.Contains(Off, (await FillAsync(reserving)).Refusal.Message, StringComparison.Ordinal);

        await using var application = Start(At(disk.Data) + Off);

        for (var count = 0; count < 30; count++)
            Assert.IsType<long>(await application.WriteAsync($"more-{count}", NoiseOf(count, EventBytes)));
        await UntilHealthIsAsync(application, PersistenceHealthStatus.Healthy);
    }

    [SkippableFact]
    public async Task An_import_that_fills_the_disk_says_that_it_is_unfinished()
    {
        using var disk = Disk(megabytes: 32);
        await using var application = Start(At(disk.Data));
        var source = Enumerable.Range(1, 100)
            .Select(RawRecord (at) => new RawEvent(
                at, "id", at, DateTime.UnixEpoch, "", [], "", 1, "", NoiseOf(at, EventBytes)))
            .Concat([new RawLastOffset(100), new RawId("id", 100)]);
        var target = JournalImport.Open(application.System, RaftPersistence.JournalPluginId);

        var refusal = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => JournalCopy.Start(() => JournalImport.Copy(source, target, default)));

        Assert.Contains("has no room", refusal.Message, StringComparison.Ordinal);
        Assert.Contains("The copy is unfinished", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task SaveSnapshotAsync(IActorRef diary)
    {
        var answer = await SendAsync(diary, new Diary.Save("state"));
        Assert.True(answer is SaveSnapshotSuccess, answer.ToString());
    }

    private static SmallDisk Disk(int megabytes)
    {
        var obstacle = SmallDisk.Obstacle();
        Skip.If(obstacle is not null, obstacle);
        return SmallDisk.InMemory(megabytes);
    }

    private static async Task<(int Stored, Exception Refusal)> FillAsync(DiaryApplication application)
    {
        var diary = application.Open("id");
        for (var stored = 0; ; stored++)
            if (await SendAsync(diary, NoiseOf(stored, EventBytes)) is Exception refusal)
                return (stored, Assert.IsType<CommandNotAppliedException>(refusal));
    }

    // The first refusal may rest on an estimate of what the servers have not applied yet, and not last.
    private static async Task<(int Stored, Exception Refusal)> FillUntilUnhealthyAsync(
        DiaryApplication writer, DiaryApplication judge)
    {
        var (stored, refusal) = await FillAsync(writer);
        await Within.Eventually(
            "the journal is Unhealthy",
            async () =>
            {
                stored += (await FillAsync(writer)).Stored;
                return await HealthOf(judge);
            },
            LacksRoom);
        return (stored, refusal);
    }

    // A slow answer is Unhealthy, too.
    private static bool LacksRoom(PersistenceHealthCheckResult health) =>
        health is { Status: PersistenceHealthStatus.Unhealthy, Description: { } reason }
        && reason.Contains("has no room", StringComparison.Ordinal);

    private static Task<PersistenceHealthCheckResult> UntilHealthIsAsync(
        DiaryApplication application, PersistenceHealthStatus status) => Within.Eventually(
        $"the journal is {status}", () => HealthOf(application), health => health.Status == status);

    private static Task<PersistenceHealthCheckResult> HealthOf(DiaryApplication application) =>
        Akka.Persistence.Persistence.Instance.Apply(application.System).CheckJournalHealthAsync("");
}
