using Akka.Persistence.Query;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;
using RaftAkka.Views.Models;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Everyday changes of unique values keep their batch, and hide no violation.</summary>
public sealed class UniqueTextTests : IDisposable
{
    private readonly SqliteConnection _connection = new("Data Source=:memory:");
    private readonly Forum _rows;
    private readonly FileLayout _layout;

    public UniqueTextTests()
    {
        _connection.Open();
        _rows = new Forum(new DbContextOptionsBuilder().UseSqlite(_connection).Options);
        _rows.Database.EnsureCreated();
        _layout = new ViewModel(_rows).LayoutWith([]);
        Handle("join ann a");
        Handle("join bob b");
        _rows.Add(new Topic { Id = "raft", Title = "r" });
        _rows.SaveChanges();
    }

    [Theory]
    [InlineData("join eve e", "mail ann c", "mail bob d"), InlineData("leave ann", "join eve e")]
    [InlineData("enter eve e", "enter joe j"), InlineData("count raft", "count raft")]
    [InlineData("post raft p", "post raft q")]
    public async Task These_keep_their_batch(params string[] events)
    {
        var expected = await RowsAfterAsync(() => OneAtATime(events));

        Assert.Equal(expected, await RowsAfterAsync(() => TogetherAsync(events, HandleInOrder)));
    }

    [Theory]
    [InlineData("mail ann b", "mail ann c"), InlineData("mail ann b", "mail bob c")]
    [InlineData("enter eve a", "leave ann"), InlineData("mail ann b", "leave ann")]
    [InlineData("join eve a", "drop ann"), InlineData("open paxos R", "title raft s")]
    public async Task A_mended_violation_ends_the_batch_however_the_handler_loops(params string[] events)
    {
        await Assert.ThrowsAsync<DbUpdateException>(() => RowsAfterAsync(() => OneAtATime(events)));

        Action<IReadOnlyList<EventEnvelope>>[] handlers =
        [
            HandleInOrder,
            envelopes => HandleInOrder([.. envelopes]),
            envelopes =>
            {
                for (var index = 0; index < envelopes.Count; index++) Handle((string)envelopes[index].Event);
            },
            envelopes =>
            {
                HandleInOrder([.. envelopes]);
                Assert.All(envelopes, Assert.NotNull);
            },
        ];
        foreach (var handler in handlers)
            await Assert.ThrowsAsync<BatchOrderException>(
                () => RowsAfterAsync(() => TogetherAsync(events, handler)));
    }

    [Fact]
    public async Task A_random_batch_that_stays_whole_ends_like_its_events_one_at_a_time()
    {
        string[] verbs = ["mail", "mail", "nick", "leave", "join", "enter"];
        string[] ids = ["ann", "bob", "eve"];
        var whole = 0;
        for (var seed = 0; seed < Sweep.Of(whole: 20_000, part: 150); seed++)
        {
            var random = new Random(seed);
            var batch = Array.ConvertAll(
                random.GetItems(verbs, random.Next(2, 5)),
                verb => $"{verb} {ids[random.Next(ids.Length)]} {"abcd"[random.Next(4)]}");
            if (await TryAsync(() => TogetherAsync(batch, HandleInOrder)) is not { } rows) continue;

            whole++;
            Assert.True(rows == await TryAsync(() => OneAtATime(batch)), string.Join(", ", batch));
        }

        Assert.True(whole > 30, $"Only {whole} batches stayed whole.");
    }

    public void Dispose()
    {
        _rows.Dispose();
        _connection.Dispose();
    }

    private async Task<string?> TryAsync(Func<Task> change)
    {
        try
        {
            return await RowsAfterAsync(change);
        }
        catch (Exception e) when (e is DbUpdateException or InvalidOperationException)
        {
            return null;
        }
    }

    private async Task<string> RowsAfterAsync(Func<Task> change)
    {
        _rows.ChangeTracker.Clear();
        await using var rolledBack = await _rows.Database.BeginTransactionAsync();
        await change();
        return string.Join(' ', await _rows.Database.SqlQueryRaw<string>(
            "SELECT format('%s:%s:%s', Id, Mail, Nick) FROM User UNION ALL SELECT Id || Count FROM Topic "
            + "UNION ALL SELECT TopicId || Slug FROM Post ORDER BY 1").ToListAsync());
    }

    private Task OneAtATime(string[] events)
    {
        foreach (var text in events)
        {
            Handle(text);
            _rows.SaveChanges();
            _rows.ChangeTracker.Clear();
        }

        return Task.CompletedTask;
    }

    private Task TogetherAsync(string[] events, Action<IReadOnlyList<EventEnvelope>> handler) =>
        new BatchCall(_rows, _layout).RunAsync(
            [.. events.Select(text => new EventEnvelope(Offset.NoOffset(), "a", 1, text, 0, []))],
            envelopes =>
            {
                handler(envelopes);
                return Task.CompletedTask;
            },
            CancellationToken.None);

    private void HandleInOrder(IReadOnlyList<EventEnvelope> envelopes)
    {
        foreach (var envelope in envelopes) Handle((string)envelope.Event);
    }

    private void Handle(string text)
    {
        var words = text.Split(' ');
        var (verb, id, value) = (words[0], words[1], words[^1]);
        if (verb == "open") _rows.Add(new Topic { Id = id, Title = value });
        else if (verb == "title") _rows.Find<Topic>(id)!.Title = value;
        else if (verb == "count") _rows.Find<Topic>(id)!.Count++;
        else if (verb == "post") _rows.Find<Topic>(id)!.Posts.Add(new Post { Id = value, Slug = value });
        else if (verb == "drop") _rows.Remove(new User { Id = id });
        else if (_rows.Find<User>(id) is { } user && _rows.Entry(user).State != EntityState.Deleted)
            Change(verb, user, value);
        else if (verb == "join") _rows.Add(new User { Id = id, Mail = value });
        else if (verb == "enter") _rows.Add(new User { Id = id }).Entity.Mail = value;
    }

    private void Change(string verb, User user, string value)
    {
        if (verb == "mail") user.Mail = value;
        else if (verb == "nick") user.Nick = value;
        else if (verb == "leave") _rows.Remove(user);
    }

    internal sealed class User
    {
        public required string Id { get; init; }

        public string Mail { get; set; } = "";

        public string? Nick { get; set; }
    }

    internal sealed class Topic
    {
        public required string Id { get; init; }

        public required string Title { get; set; }

        public int Count { get; set; }

        public int Discount { get; init; }

        public List<Post> Posts { get; } = [];
    }

    internal sealed class Post
    {
        public required string Id { get; init; }

        public required string Slug { get; init; }
    }

    private sealed class Forum(DbContextOptions options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<User>().HasIndex(user => user.Mail).IsUnique();
            modelBuilder.Entity<User>().HasIndex(user => user.Nick).IsUnique();
            var topic = modelBuilder.Entity<Topic>();
            topic.Property(one => one.Title).UseCollation("NOCASE");
            topic.HasIndex(one => one.Title).IsUnique();
            topic.ToTable(table => table.HasCheckConstraint("Fair", "Discount >= 0"));
            topic.HasMany(one => one.Posts).WithOne().HasForeignKey("TopicId");
            modelBuilder.Entity<Post>().HasIndex("TopicId", nameof(Post.Slug)).IsUnique();
        }
    }
}
