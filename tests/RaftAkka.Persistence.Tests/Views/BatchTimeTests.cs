using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Within a batch, an event sees the times of a row as if the row had been loaded.</summary>
[Needs(Need.RealTime)]
public sealed class BatchTimeTests
{
    private static readonly DateTime Noon = new(2027, 1, 5, 12, 0, 0, DateTimeKind.Utc);

    [Theory]
    [InlineData(DateTimeKind.Local), InlineData(DateTimeKind.Unspecified)]
    public async Task A_later_event_of_a_batch_sees_each_time_as_UTC(DateTimeKind kind)
    {
        using var folder = new TempFolder();
        await using var copy = new LedgerCopy(At(folder["journal"]), folder["views"]);
        var time = kind == DateTimeKind.Local ? Noon.ToLocalTime() : DateTime.SpecifyKind(Noon, kind);
        var shared = new Stamp(time);
        var visit = new Visit
        {
            At = time,
            Times = [time],
            Fixed = [time],
            Stamp = shared,
            Stay = new Stay(time),
            Stamps = [shared],
        };
        copy.Handler.After = (_, rows) => rows.AddRangeAsync(visit);
        await copy.Application.WriteAsync("a", "add", "note");

        await using var view = copy.Views
            .Start<Visits, Porter>(LedgerCopy.Name, folder["views"], LedgerCopy.Options).CreateDbContext();

        var notes = await view.Set<Visit>().Select(row => row.Notes).SingleAsync();
        Assert.Equal(Enumerable.Repeat("2027-01-05T12:00:00.0000000Z", 7), notes.Split(' '));
        Assert.Equal([2], copy.Handler.Seen);
        Assert.Equal(kind, shared.At.Kind);
    }

    internal sealed record Stamp(DateTime At);

    internal record struct Stay(DateTime? Until);

    internal sealed class Visit
    {
        public int Id { get; init; } = 1;
        public DateTime At { get; init; }
        public List<DateTime> Times { get; init; } = [];
        public IReadOnlyList<DateTime> Fixed { get; init; } = [];
        public required Stamp Stamp { get; init; }
        public Stay Stay { get; set; }
        public List<Stamp> Stamps { get; init; } = [];
        public string Notes { get; set; } = "";
    }

    internal sealed class Visits(DbContextOptions<Visits> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            var visits = modelBuilder.Entity<Visit>();
            visits.Property(row => row.Id).ValueGeneratedNever();
            visits.Property<DateTime>("Shadow");
            visits.ComplexProperty(row => row.Stamp);
            visits.ComplexProperty(row => row.Stay);
            visits.ComplexCollection(row => row.Stamps).ToJson();
        }
    }

    internal sealed class Porter(ActorSystem system) : IBatchViewHandler<Visits>
    {
        public async Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, Visits rows, CancellationToken cancellationToken)
        {
            var test = Bookkeeping.Of(system);
            test.Seen.Add(envelopes.Count);
            foreach (var envelope in envelopes)
            {
                if (envelope.Event is "add") await test.After(0, rows);
                var row = (await rows.FindAsync<Visit>([1], cancellationToken))!;
                var shadow = rows.Entry(row).Property<DateTime>("Shadow");
                if (envelope.Event is "add") shadow.CurrentValue = row.At;
                else
                    row.Notes = $"{row.At:O} {row.Times[0]:O} {row.Fixed[0]:O} {row.Stamp.At:O} "
                        + $"{row.Stay.Until:O} {row.Stamps[0].At:O} {shadow.CurrentValue:O}";
            }
        }
    }
}
