using System.Collections.Concurrent;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Backups;
using RaftAkka.Cluster.Tests.Projections;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Targets;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>An embedded journal of the cluster "shop", whose projection sends mail, is restored.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RestoredJournalTests : IDisposable
{
    private const string Mailer = "mailer";

    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<object> _mails = new();
    private readonly JournalTool _tool = new();

    public RestoredJournalTests() => Directory.CreateDirectory(Target);

    private string Target => _folder["backups"];

    private string Backups => $"backup {{ target = {HoconPath.Quoted(Target)}, loss-max = 1 s }}\n";

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("file"), InlineData("target"), InlineData("setting")]
    public async Task A_copy_is_paused_once_even_if_its_feature_level_is_held(string source)
    {
        const string Held = "hold-feature-level = on\n", Copy = $"{Held}cluster-id = copy\n";
        await using (var shop = Start("shop", Backups + Held))
        {
            await shop.WriteAsync("ann", "t", "welcome");
            await BackUpToFileAsync(shop);
            await PositionAsync(shop);
        }

        var restores = $"{Backups}backup {{ restore = latest, source-cluster = shop }}";
        if (source != "setting") await RestoreAsync(source, "copy", "--cluster", "copy");
        await using (var copy = Start("copy", Copy + (source == "setting" ? restores : "")))
        {
            Assert.Contains("under another cluster id", await AwaitProblemAsync(copy, "messages resume"));
            Assert.Empty(_mails);
            await MessagesOf(copy).ResumeAsync();
            await copy.Projections.WaitForEndAsync(Mailer, Patience.Limit);
            Assert.Equal(["welcome"], _mails);
        }

        await using (var restarted = Start("copy", Copy + (source == "setting" ? restores : "")))
        {
            Assert.False((await MessagesOf(restarted).GetStatusAsync()).IsAllPaused);
            await BackUpToFileAsync(restarted);
        }

        await RestoreAsync("file", "again");
        await using var again = Start("again", Copy);
        Assert.False((await MessagesOf(again).GetStatusAsync()).IsAllPaused);
    }

    [Theory, InlineData("file"), InlineData("target"), InlineData("setting")]
    public async Task A_restore_under_the_old_name_can_ask_for_the_pause(string source)
    {
        await using (var shop = Start("shop", Backups))
        {
            await shop.WriteAsync("ann", "t", "welcome");
            await BackUpToFileAsync(shop);
            await PositionAsync(shop);
        }

        if (source != "setting") await RestoreAsync(source, "new", "--paused");
        await using var restored = Start(
            "new", source == "setting" ? $"{Backups}backup {{ restore = latest, restore-paused = on }}" : "");

        Assert.Contains("The restore of the journal has asked", await AwaitProblemAsync(restored, "paused"));
        Assert.Empty(_mails);
    }

    [Fact]
    public async Task Later_erases_need_a_choice_and_only_those_that_took_effect_are_repeated()
    {
        string[] ids = ["erased", "by-0.8.0", "closed", "refused", "conflicted"];
        string moment;
        await using (var shop = Start("shop", Backups))
        {
            var journal = new JournalClient(RaftPersistence.Get(shop.System).GetClient());
            foreach (var id in ids) await shop.WriteAsync(id, "t", "secret");
            await journal.ExecuteAsync(Pay("erased", "refused"), default);
            moment = await PositionAsync(shop);

            var forced = new EraseWithRecipients(Name("erased"), ["account/erased"]) { DropsMessages = true };
            await journal.ExecuteAsync(forced, default);
            await journal.ExecuteAsync(new EraseId(Name("by-0.8.0")), default);
            Assert.IsType<Done>(await journal.ExecuteAsync(Close("closed", highest: 1), default));
            Assert.IsType<MessagePending>(await journal.ExecuteAsync(
                new EraseWithRecipients(Name("refused"), ["account/refused"]), default));
            Assert.IsNotType<Done>(await journal.ExecuteAsync(Close("conflicted", highest: 0), default));
            await PositionAsync(shop);
        }

        var (status, _, refusal) = await _tool.RunAsync(
            "restore", Target, "--data", _folder["repeat"], "--plain", "--to", moment);
        Assert.Equal(2, status);
        Assert.Contains("erases of 5 ids after that moment", refusal);
        Assert.DoesNotContain(ids, refusal.Contains);
        Assert.False(Directory.Exists(_folder["repeat"]));
        await _tool.LinesAsync("backups", "check", Target, "--to", moment);

        await RestoreAsync("target", "undo", "--to", moment, "--later-erases", "undo");
        await using (var undone = Start("undo", ""))
            Assert.Equal(ids, await WithEventsAsync(undone, ids));

        await RestoreAsync("target", "repeat", "--to", moment, "--later-erases", "repeat");
        await using (var repeated = Start("repeat", ""))
        {
            Assert.Equal(["refused", "conflicted"], await WithEventsAsync(repeated, ids));
            var pending = await MessagesOf(repeated).ListAsync().Select(one => one.Recipient).ToListAsync();
            Assert.Equal(["account/erased", "account/refused"], pending);

            var journal = new JournalClient(RaftPersistence.Get(repeated.System).GetClient());
            var lost = await journal.QueryAsync(new ReadOutcomes(Name("closed"), [new("close")]), default);
            Assert.Equal(UsedKey.DoneBeforeErase, Assert.Single(lost.Keys));
        }

        var restores = $"{Backups}backup.restore = \"{moment}\"\n";
        var failure = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await using var refused = Start("setting", restores);
            await refused.EventsAsync("erased").WaitAsync(Patience.Limit);
        });
        Assert.Contains("backup.later-erases", failure.ToString());
        await using var restored = Start("setting", restores + "backup.later-erases = repeat");
        Assert.Equal(["refused", "conflicted"], await WithEventsAsync(restored, ids));
    }

    [Fact]
    public async Task After_a_restore_a_projection_runs_and_is_degraded_until_it_is_resumed()
    {
        await using (var shop = Start("shop", ""))
        {
            await shop.WriteAsync("ann", "t", "welcome");
            shop.Projections.Start(Mailer, (_, _) => Task.CompletedTask);
            await shop.Projections.WaitForEndAsync(Mailer, Patience.Limit);
            await BackUpToFileAsync(shop);
        }

        await RestoreAsync("file", "new");
        await using (var harmless = Start("new", ""))
        {
            harmless.Projections.Start(
                Mailer, (_, _) => Task.CompletedTask, new() { HasExternalEffects = false });
            await harmless.Projections.WaitForEndAsync(Mailer, Patience.Limit);
            Assert.Equal(HealthStatus.Healthy, (await harmless.Projections.CheckHealthAsync(Mailer)).Status);
        }

        await using var restored = Start("new", "");
        await restored.WriteAsync("bob", "t", "hello");
        await AwaitProblemAsync(restored, $"projections resume {Mailer}");
        await restored.Projections.WaitForEndAsync(Mailer, Patience.Limit);
        Assert.Equal(["hello"], _mails);

        await restored.Projections.ResumeAsync(Mailer);
        Assert.Equal(HealthStatus.Healthy, (await restored.Projections.CheckHealthAsync(Mailer)).Status);
    }

    private static MessageClient MessagesOf(ProjectingApplication application) =>
        RaftPersistence.Get(application.System).GetMessages();

    private static ChangeReminders Pay(params string[] ids) => new(ReminderEdit.Encode(
        from id in ids
        let message = new StoredReminder($"account/{id}", MessageKeys.OfAggregate("payer", 1, 0))
        select new ReminderEdit(ReminderAction.ScheduleKnown, message with { Token = 1, Message = [1, 0] })));

    private static StoreAndErase Close(string id, long highest)
    {
        using var fields = new Packer();
        var command = new DecidedCommand(new CommandKey("close"), new byte[1], new byte[1]);
        var decision = new StoredDecision(command, Events: default, Edits: default, Trace: default);
        var write = new StoreDecisions(Name(id), Revision: 0, highest, decision.WriteTo(fields).ToArray())
        {
            Retention = TimeSpan.TicksPerDay,
        };
        return new StoreAndErase(write, $"account/{id}");
    }

    private static async Task<List<string>> WithEventsAsync(
        ProjectingApplication application, string[] ids) =>
        await ids.ToAsyncEnumerable().Where(async (id, _) => await application.EventsAsync(id) is not [])
            .ToListAsync();

    private ProjectingApplication Start(string directory, string settings) =>
        new($"{ProjectingApplication.At(_folder[directory])}cluster-id = shop\n{settings}");

    private async Task<string> AwaitProblemAsync(ProjectingApplication application, string text)
    {
        application.Projections.Start(Mailer, (stored, _) =>
        {
            _mails.Enqueue(stored.Event);
            return Task.CompletedTask;
        });
        var health = await Within.Eventually(
            $"health says '{text}'", () => application.Projections.CheckHealthAsync(Mailer),
            result => result.Status == HealthStatus.Degraded && $"{result.Description}".Contains(text));
        return health.Description!;
    }

    private async Task BackUpToFileAsync(ProjectingApplication application)
    {
        var client = RaftPersistence.Get(application.System).GetClient();
        File.Delete(_folder["file"]);
        var status = await client.StatusAsync(Patience.Limit);
        await client.BackupAsync(status.Servers[0].Address, _folder["file"]);
    }

    // Waits until the target has all writes.
    private async Task<string> PositionAsync(ProjectingApplication application)
    {
        var status = await RaftPersistence.Get(application.System).GetClient().StatusAsync(Patience.Limit);
        using var target = new FolderTarget(Target);
        var last = await Within.Eventually(
            "the log is backed up",
            () => Task.FromResult(BackupCatalogue.Read(target, new("raft"), default).LatestRun),
            run => run?.Last.Index >= status.Servers[0].Status!.CommitIndex);
        return $"{last!.Pieces[^1].Position}";
    }

    private Task<string[]> RestoreAsync(string source, string directory, params string[] options) =>
        _tool.LinesAsync([
            "restore", source == "file" ? _folder["file"] : Target, "--data", _folder[directory], "--plain",
            .. options,
        ]);
}
