using System.Text;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Erased data leaves the files of servers and views without a call.</summary>
[Needs(Need.RealTime)]
public sealed class AutomaticPurgeTests : IDisposable
{
    // No four bytes occur twice, so compression leaves it as it is.
    private const string Secret = "Qz7wKp2Xv9";
    private const string Soon = "purge-within = 2 s\n";

    private readonly TempFolder _folder = new();

    [Theory, InlineData(""), InlineData("hold-feature-level = on")]
    public async Task Erased_bytes_go_while_writes_and_queries_succeed(string level)
    {
        await using var copy = Copy(Soon + level);
        await copy.BookAsync(Secret, 1);
        Assert.Equal($"{Secret}=1", await copy.ShowAsync());
        Assert.Superset(new HashSet<string> { ".seg", ".db-wal" }, KindsOfFilesWithSecret());

        await copy.Journal.EraseAsync(Secret);

        var (diary, total) = (copy.Application.Open("busy"), 0);
        var purged = AwaitCleanFilesAsync();
        while (!purged.IsCompleted)
        {
            await SendAsync(diary, new Booked(1));
            Assert.Equal($"busy={++total}", await copy.ShowAsync());
        }

        await purged;
        await copy.DisposeAsync();
        Assert.Empty(KindsOfFilesWithSecret());
    }

    [Theory, InlineData(""), InlineData("hold-feature-level = on")]
    public async Task An_erase_from_before_a_restart_is_purged(string level)
    {
        await using (var first = Copy($"purge-within = off\n{level}"))
        {
            await first.BookAsync(Secret, 1);
            await first.ShowAsync();
            await first.Journal.EraseAsync(Secret);
        }

        Assert.NotEmpty(KindsOfFilesWithSecret());
        await using var copy = Copy(Soon + level);

        await AwaitCleanFilesAsync();
    }

    [Fact]
    public async Task A_parked_message_is_named_and_its_bytes_go_after_it()
    {
        await using var copy = Copy(Soon);
        var (journal, messages) = (new JournalClient(copy.Application.Client), copy.Journal.GetMessages());
        await copy.BookAsync($"user-{Secret}", 1);
        var users = CatalogValues.EntryOf("aggregate/user/0", new { IdPrefix = "user-", Region = "users" });
        await journal.TryChangeCatalogAsync(revision: null, [users], default);
        await copy.Journal.EraseAsync($"user-{Secret}");
        var late = new StoredReminder($"users/{Secret}", MessageKeys.OfAggregate("shop", 1, 0))
        {
            Message = [1, 0, 65],
        };
        var edits = new[] { late, late with { Recipient = "users/ann" } }
            .Select(message => new ReminderEdit(ReminderAction.ScheduleKnown, message));
        await journal.ExecuteAsync(new ChangeReminders(ReminderEdit.Encode(edits)), default);
        await messages.ParkAsync(late.Recipient, late.Key);

        var failed = await Assert.ThrowsAsync<PurgeFailedException>(() => copy.Journal.PurgeAsync());

        Assert.Contains(
            $"messages drop users/{Secret} '{late.Key}'", failed.Message, StringComparison.Ordinal);
        Assert.Contains("store data under that id again", failed.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("users/ann", failed.Message, StringComparison.Ordinal);
        await AwaitHealthAsync(copy.Application.Client, isOverdue: true);

        await messages.DropAsync(late.Recipient, late.Key);

        await AwaitHealthAsync(copy.Application.Client, isOverdue: false);
        Assert.Empty(KindsOfFilesWithSecret());
    }

    [Fact]
    public async Task A_paused_projection_is_named_and_its_bytes_go_once_it_has_passed_them()
    {
        await using var copy = Copy(Soon);
        var (journal, name) = (new JournalClient(copy.Application.Client), "sales"u8.ToArray());
        await journal.ExecuteAsync(new RegisterProjection(name, default, Workers: 1), default);
        await journal.ExecuteAsync(new PauseProjection(name), default);
        await copy.BookAsync(Secret, 1);
        await copy.Journal.EraseAsync(Secret);

        var failed = await Assert.ThrowsAsync<PurgeFailedException>(() => copy.Journal.PurgeAsync());

        Assert.Contains("projections resume sales", failed.Message, StringComparison.Ordinal);
        await AwaitHealthAsync(copy.Application.Client, isOverdue: true);

        await journal.ExecuteAsync(new ResumeProjection(name), default);
        await journal.ExecuteAsync(new ClaimSlices(name, Worker: 0, Token: 1, default), default);
        await journal.ExecuteAsync(new StoreOffset(name, Worker: 0, Token: 1, Offset: 2, []), default);

        await AwaitHealthAsync(copy.Application.Client, isOverdue: false);
        Assert.Empty(KindsOfFilesWithSecret());
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task Servers_that_are_only_peers_purge_each_other_also_under_a_new_leader()
    {
        var ports = FreePorts.Find(3);
        var certificates = new CertificateDirectory(_folder["tls"], TimeProvider.System);
        certificates.CreateAuthority("journal", TimeSpan.FromDays(90));
        certificates.Issue("server", ["127.0.0.1"], TimeSpan.FromDays(90));
        certificates.Issue("shop", [], TimeSpan.FromDays(90));
        await using DiaryApplication n1 = Server(1), n2 = Server(2), n3 = Server(3);
        await using var shop = Start(Settings("shop"));
        await shop.WriteAsync(Secret, "event");
        await Within.Eventually(
            "all have the event", () => Enumerable.Range(1, 3).All(n => HasSecret(_folder[$"n{n}"])));
        var leader = (await shop.Client.StatusAsync(Patience.Limit)).Leader!.Value.Value;
        await new[] { n1, n2, n3 }[leader[1] - '1'].DisposeAsync();

        await RaftPersistence.Get(shop.System).EraseAsync(Secret);

        await Within.Eventually(
            "only the stopped server has it",
            () => Enumerable.Range(1, 3).All(n => HasSecret(_folder[$"n{n}"]) == (leader == $"n{n}")));
        await AwaitHealthAsync(shop.Client, isOverdue: true);

        await using var returned = Server(leader[1] - '0');

        await AwaitHealthAsync(shop.Client, isOverdue: false);
        Assert.Empty(KindsOfFilesWithSecret());

        DiaryApplication Server(int number)
        {
            var server = Start($$"""
                {{Patience.Elections}}{{At(_folder[$"n{number}"])}}id = n{{number}}
                {{Soon}}{{Settings("server")}}
                tls.access = [
                  { names = ["CN=server"], roles = [peer] }, { names = ["CN=shop"], roles = [read, write] }
                ]
                """);
            RaftPersistence.Get(server.System);
            return server;
        }

        string Settings(string name) =>
            $"members = [{string.Join(", ", ports.Select(Member))}]\n"
            + $"tls {{ enabled = on, directory = {HoconPath.Quoted(certificates.Path)}, authorities = "
            + $"[ca.pem], certificate = {name}.pem, key = {name}.key }}";

        static string Member(int port, int at) => $"{{ id = n{at + 1}, address = \"127.0.0.1:{port}\" }}";
    }

    [Fact]
    [Needs(Need.Sockets | Need.Processes)]
    public async Task A_server_of_the_tool_with_a_secret_purges_itself_and_the_views_of_its_clients()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var secret = $"secret = \"{Assert.Single(await new JournalTool().LinesAsync("secret"))}\"";
        await File.WriteAllTextAsync(_folder["n1.conf"], $$"""
            raft {
              id = n1, members = [{ id = n1, address = "{{address}}" }], {{secret}}
              {{At(_folder["journal"])}}{{Soon}}
            }
            """);
        var program = Path.Combine(AppContext.BaseDirectory, "RaftAkka.Persistence.Server");
        using var server = new ChildProcess(
            new([program, "node", _folder["n1.conf"], "--stop-on-stdin-eof", "--log-level", "error"]));
        await server.FirstLineAsync();
        await using var copy = new LedgerCopy($"client.seeds = [\"{address}\"], {secret}", _folder["views"])
            .Start<SumBook, ErasingBookkeeper>();
        await copy.BookAsync(Secret, 1);
        Assert.Equal($"{Secret}=1", await copy.ShowAsync());

        await copy.Journal.EraseAsync(Secret);

        await AwaitCleanFilesAsync();
    }

    public void Dispose() => _folder.Dispose();

    private static async Task AwaitHealthAsync(RaftClient client, bool isOverdue) => await Within.Eventually(
        isOverdue ? "the purge is overdue" : "no purge is overdue",
        () => client.StatusAsync(TimeSpan.FromSeconds(1)),
        status => status.HasQuorum && isOverdue == status.Servers
            .SelectMany(one => one.Status?.Problems ?? [])
            .Any(problem => problem.Contains("purge is overdue", StringComparison.Ordinal)));

    private static bool HasSecret(string folder) => FilesWithSecret(folder).Any();

    private static IEnumerable<string> FilesWithSecret(string folder) =>
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Where(file => Read(file).Contains(Secret, StringComparison.Ordinal));

    private static string Read(string path)
    {
        try
        {
            if (new FileInfo(path).Length == 0) return "";   // A lock file.

            using var file = new StreamReader(
                File.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete),
                Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
            return file.ReadToEnd();
        }
        catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return "";   // Its owner has just deleted it.
        }
    }

    private HashSet<string> KindsOfFilesWithSecret() =>
        [.. FilesWithSecret(_folder.Path).Select(file => Path.GetExtension(file))];

    private Task AwaitCleanFilesAsync() =>
        Task.Run(() => Within.Eventually("no file has the secret", () => !HasSecret(_folder.Path)));

    private LedgerCopy Copy(string settings) =>
        new LedgerCopy(At(_folder["journal"]) + settings, _folder["views"])
            .Start<SumBook, ErasingBookkeeper>();
}
