using System.Collections.Concurrent;
using System.ComponentModel.DataAnnotations.Schema;
using System.Text;
using System.Text.Json;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Headers;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>Headers and the history in a real application, through its tools and its operations.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class AuditTrailTests : IDisposable
{
    private static readonly AsyncLocal<string?> User = new();

    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly Authors _authors = new();

    private JournalTool Tool => JournalTool.Patient("--seed", _server);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_reader_shows_the_headers()
    {
        await using var application = await StartAsync("data");
        var followed = application.ClientOf<Course>().FollowEventsAsync("judo").FirstAsync();
        await FillAsync(application);
        string?[] users = ["u-1", null, "u-2"];

        Assert.Equal("u-2", (await followed.AsTask().WaitAsync(Patience.Limit)).Headers["user"]);
        Assert.Equal(["u-1", null], await UsersAsync(application, "yoga"));
        Assert.Equal(
            ["ann"], await application.ClientOf<Course>().QueryAtVersionAsync("yoga", 1, new GetGuests()));
        var queried = await application.Queries.CurrentAllEvents(Offset.NoOffset())
            .Where(one => one.Event is SeatBooked)
            .RunWith(Sink.Seq<EventEnvelope>(), application.System.Materializer());
        Assert.Equal(users, queried.Select(one => one.GetHeaders()["user"]));
        Assert.Equal(users.Order(), _authors.Seen.Order());
        Assert.Equal(users, await RowsAsync(application));

        var reminder = await RaftReminders.Get(application.System)
            .FindAsync(Recipient.Entity("course", "yoga"), "later");
        Assert.Equal(new Arrival("di"), reminder!.Message);
    }

    [Fact]
    public async Task The_tool_shows_the_headers_in_JSON_and_on_a_terminal_but_adds_no_column_to_a_pipe()
    {
        await using var application = await StartAsync("data");
        await FillAsync(application);
        var terminal = new JournalTool("--seed", _server) { IsPatient = true, IsTerminal = true };

        Assert.Equal(["u-1", null], UsersIn(await Tool.LinesAsync("events", "course-yoga", "--json")));
        Assert.Equal(["u-1", null], UsersIn(await Tool.LinesAsync("events", "course-yoga", "--plain-json")));
        Assert.Equal(["u-3"], UsersIn(await Tool.LinesAsync("reminders", "--json")));
        Assert.Matches(
            "\theaders: {\"user\":\"u-1\"}", (await terminal.RunAsync("events", "course-yoga")).Out);
        Assert.Matches("\theaders: {\"user\":\"u-3\"}", (await terminal.RunAsync("reminders")).Out);
        Assert.DoesNotMatch("u-1", (await Tool.RunAsync("events", "course-yoga")).Out);
        Assert.Matches("\"di\"}\n$", (await Tool.RunAsync("reminders")).Out);
    }

    [Theory]
    [InlineData("backup"), InlineData("export")]
    public async Task Events_and_pending_reminders_keep_their_headers_in_a_copy(string verb)
    {
        var file = _folder["copy.file"];
        await using (var original = await StartAsync("original"))
        {
            await FillAsync(original);
            await Tool.LinesAsync(verb, file);
        }

        if (verb == "backup")
            await new JournalTool().LinesAsync(
                "restore", file, "--data", _folder["copy"], "--id", _server.Replace(':', '-'));
        else
            await using (var empty = await StartAsync("copy", hasAggregates: false))
                await JournalImport.FromFileAsync(empty.System, file);

        await using var copy = await StartAsync("copy");
        await copy.Kit.RunRemindersAsync(TimeSpan.FromDays(2));

        Assert.Equal(["u-1", null, "u-3"], await UsersAsync(copy, "yoga"));
        Assert.Equal(["u-1", null, "u-2", "u-3"], await RowsAsync(copy));
    }

    [Fact]
    public async Task An_erase_ends_a_follower_and_a_purge_leaves_only_the_copies_in_other_ids()
    {
        // The journal compresses its files, so each user's name has nothing in common with other bytes.
        var (gone, copied) = ($"{Guid.NewGuid():N}", $"{Guid.NewGuid():N}");
        await using (var application = await StartAsync("data"))
        {
            var courses = application.ClientOf<Course>();
            await AsAsync(copied, application, new Pass("course", "judo", "cy"));
            await application.Kit.RunRemindersAsync();
            await AsAsync(gone, application, new BookLater("di"));
            await courses.ExecuteAsync("yoga", new Book("ann"));
            User.Value = gone;
            await courses.ExecuteAsync("yoga", new Book("bea"));
            Assert.Contains(gone, await RowsAsync(application));
            await using var following =
                courses.FollowEventsAsync("yoga", afterVersion: 1).GetAsyncEnumerator();
            Assert.True(await following.MoveNextAsync());
            var next = following.MoveNextAsync().AsTask();
            Assert.True(IsOnDisk(gone));

            await courses.EraseAsync("yoga");

            var ended =
                await Assert.ThrowsAsync<AggregateCallException>(() => next.WaitAsync(Patience.Limit));
            Assert.Equal(AggregateFailure.HistoryReplaced, ended.Failure);
            await RaftPersistence.Get(application.System).PurgeAsync();
        }

        Assert.Equal((false, true), (IsOnDisk(gone), IsOnDisk(copied)));
    }

    [Fact]
    public async Task A_purge_leaves_no_erased_key_or_id_and_a_retry_still_does_not_run()
    {
        var (id, key) = ($"{Guid.NewGuid():N}", $"{Guid.NewGuid():N}");
        await using (var application = await StartAsync("data"))
        {
            await application.ClientOf<Course>().ExecuteAsync(id, new Book("ann"), key);
            Assert.True(IsOnDisk(id) && IsOnDisk(key));

            await application.ClientOf<Course>().EraseAsync(id);
            await RaftPersistence.Get(application.System).PurgeAsync();
        }

        Assert.Equal((false, false), (IsOnDisk(id), IsOnDisk(key)));
        await using var restarted = await StartAsync("data");
        var retry = await Assert.ThrowsAsync<AggregateCallException>(
            () => restarted.ClientOf<Course>().ExecuteAsync(id, new Book("ann"), key));
        Assert.Equal(AggregateFailure.DoneWithoutAnswer, retry.Failure);
    }

    [Fact]
    public async Task A_follower_ends_when_its_instance_stops()
    {
        Task<bool> next;
        await using (var application = await StartAsync("data"))
        {
            await application.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"));
            var following = application.ClientOf<Course>().FollowEventsAsync("yoga").GetAsyncEnumerator();
            Assert.True(await following.MoveNextAsync());
            next = following.MoveNextAsync().AsTask();
        }

        var ended = await Assert.ThrowsAsync<AggregateCallException>(() => next.WaitAsync(Patience.Limit));
        Assert.Equal(AggregateFailure.Unavailable, ended.Failure);
    }

    private static async Task AsAsync(string user, AggregateApplication application, ICommand command)
    {
        User.Value = user;
        await application.ClientOf<Course>().ExecuteAsync("yoga", command);
    }

    // It leaves one reminder pending.
    private static async Task FillAsync(AggregateApplication application)
    {
        User.Value = "u-1";
        await application.ClientOf<Course>().ExecuteAsync("yoga", new Book("ann"));
        User.Value = null;
        await application.ClientOf<Course>().ExecuteAsync("yoga", new Book("bea"));
        await AsAsync("u-2", application, new Pass("course", "judo", "cy"));
        await AsAsync("u-3", application, new BookLater("di"));
        await application.Kit.RunRemindersAsync();
        await application.Kit.RunProjectionAsync("authors");
    }

    private static ValueTask<List<string?>> UsersAsync(AggregateApplication application, string id) =>
        application.ClientOf<Course>().ReadEventsAsync(id).Select(one => one.Headers["user"]).ToListAsync();

    private static IEnumerable<string?> UsersIn(string[] lines) => lines.Select(line =>
        JsonElement.Parse(line).TryGetProperty("headers", out var headers)
            ? headers.GetProperty("user").GetString()
            : null);

    private static async Task<List<string?>> RowsAsync(AggregateApplication application)
    {
        await using var rows = await application.Services.GetRequiredService<IDbContextFactory<Trail>>()
            .CreateDbContextAsync();
        return await rows.Rows.OrderBy(row => row.Id).Select(row => row.User).ToListAsync();
    }

    private bool IsOnDisk(string text) => Directory
        .EnumerateFiles(_folder["data"], "*", SearchOption.AllDirectories)
        .Where(file => new FileInfo(file).Length > 0 && !file.EndsWith("lock", StringComparison.Ordinal))
        .Any(file => File.ReadAllBytes(file).AsSpan().IndexOf(Encoding.UTF8.GetBytes(text)) >= 0);

    private Task<AggregateApplication> StartAsync(string directory, bool hasAggregates = true) =>
        AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(_server);
                (cluster.DataDirectory, cluster.Address) = (_folder[directory], _server);
            },
            services =>
            {
                if (!hasAggregates) return;

                services.AddSingleton<Turnstile>().AddSingleton(_authors).AddAggregate<Course>("course")
                    .AddEventHeaders(_ => throw new InvalidOperationException("A later call replaces this."))
                    .AddEventHeaders(_ => new() { ["user"] = User.Value })
                    .AddView<Trail, TrailRows>(
                        "trail", Path.Combine(_folder[directory], "views"),
                        view => view.IdPrefixes = ["course-"]);
            },
            akka =>
            {
                if (hasAggregates)
                    akka.WithProjection<Authors>("authors", one => one.EventTypes = [typeof(SeatBooked)]);
            });

    private sealed class Authors : IProjectionHandler
    {
        public ConcurrentQueue<string?> Seen { get; } = new();

        public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            Seen.Enqueue(envelope.GetHeaders()["user"]);
            return Task.CompletedTask;
        }
    }

    private sealed class TrailRow
    {
        [DatabaseGenerated(DatabaseGeneratedOption.None)]
        public long Id { get; init; }

        public string? User { get; init; }
    }

    private sealed class Trail(DbContextOptions<Trail> options) : DbContext(options)
    {
        public DbSet<TrailRow> Rows => Set<TrailRow>();
    }

    private sealed class TrailRows : IBatchViewHandler<Trail>
    {
        public Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, Trail rows, CancellationToken cancellationToken) =>
            rows.AddRangeAsync(
                envelopes.Select(one =>
                    new TrailRow { Id = ((Sequence)one.Offset).Value, User = one.GetHeaders()["user"] }),
                cancellationToken);
    }
}
