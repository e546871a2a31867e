using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A copy that gets events in one batch ends like a copy that gets them one at a time.</summary>
[Needs(Need.RealTime)]
public sealed class BatchBoundaryTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public BatchBoundaryTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Theory]
    [InlineData(1, "hire ann red", "found red")]
    [InlineData(3, "found blue", "hire ann blue", "move ann red", "found red")]
    public async Task A_row_before_its_parent_fails_within_a_batch_too(int offset, params string[] events)
    {
        await _copy.Application.WriteAsync("a", events);

        Start();

        await _copy.FailsWithAsync($"at offset {offset}: SqliteException");
    }

    [Fact]
    public async Task A_parent_that_is_removed_and_added_again_loses_its_rows()
    {
        await _copy.Application.WriteAsync("a", "found red", "hire ann red");
        var (entered, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        _copy.Handler.After = (_, _) => entered.TrySetResult() ? release.Task : Task.CompletedTask;
        await using var rows = Start().CreateDbContext();
        await entered.Task.WaitAsync(Patience.Limit);

        await _copy.Application.WriteAsync("a", "close red", "found red");
        release.SetResult();

        Assert.Empty(await rows.Set<Member>().ToListAsync());
    }

    [Fact]
    public async Task Parents_in_order_come_singly_and_a_later_event_sees_a_time_as_it_is_loaded()
    {
        await _copy.Application.WriteAsync(
            "a", "found red", "hire ann red", "note ann", "promote ann", "note ann", "lead bob blue");

        await using var rows = Start().CreateDbContext();

        var ann = await rows.Set<Member>().SingleAsync(member => member.Id == "ann");
        Assert.Equal("Utc/ Utc/Utc ", ann.Notes);
        Assert.Equal([1, 1, 1, 1, 1, 1], _copy.Handler.Seen);
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    private IDbContextFactory<Teams> Start() =>
        _copy.Views.Start<Teams, Recruiter>(LedgerCopy.Name, _folder["views"], LedgerCopy.Options);

    internal sealed record Team(string Id);

    internal sealed class Member
    {
        public required string Id { get; init; }

        public string TeamId { get; set; } = "";

        public Team? Team { get; init; }

        public DateTime Hired { get; } = DateTime.UnixEpoch;

        public DateTime? Promoted { get; set; }

        public string Notes { get; set; } = "";
    }

    internal sealed class Teams(DbContextOptions<Teams> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder) =>
            modelBuilder.Entity<Member>().Property(member => member.Hired);
    }

    internal sealed class Recruiter(ActorSystem system) : IBatchViewHandler<Teams>
    {
        public Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, Teams rows, CancellationToken cancellationToken)
        {
            var test = Bookkeeping.Of(system);
            test.Seen.Add(envelopes.Count);
            foreach (var envelope in envelopes) Handle(((string)envelope.Event).Split(' '), rows);
            return test.After(0, rows);
        }

        private static void Handle(string[] words, Teams rows)
        {
            var id = words[1];
            if (words[0] == "found") rows.Add(new Team(id));
            else if (words[0] == "close") rows.Remove(rows.Find<Team>(id)!);
            else if (words[0] == "hire") rows.Add(new Member { Id = id, TeamId = words[2] });
            else if (words[0] == "lead")
                rows.Add(new Member { Id = id, TeamId = words[2], Team = new(words[2]) });
            else Change(words, rows.Find<Member>(id)!);
        }

        private static void Change(string[] words, Member member)
        {
            if (words[0] == "move") member.TeamId = words[2];
            else if (words[0] == "promote") member.Promoted = DateTime.UnixEpoch;
            else member.Notes += $"{member.Hired.Kind}/{member.Promoted?.Kind} ";
        }
    }
}
