using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A view whose handler takes many events at once.</summary>
[Needs(Need.RealTime)]
public sealed class BatchHandlerTests : IAsyncLifetime, IDisposable
{
    private const int Bad = 100;

    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public BatchHandlerTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Fact]
    public async Task A_batch_has_the_wanted_events_in_order_and_ends_at_an_erase()
    {
        await _copy.Application.WriteAsync("a", new Booked(1), "another type", new Booked(2));
        var (entered, release) = (new TaskCompletionSource(), new TaskCompletionSource());
        _copy.Handler.After = (_, _) => entered.TrySetResult() ? release.Task : Task.CompletedTask;
        _copy.Start<SumBook, BatchKeeper>(LedgerCopy.Options with { EventTypes = [typeof(Booked)] });
        await entered.Task.WaitAsync(Patience.Limit);

        await _copy.BookAsync("b", 4, 8);
        await _copy.Journal.EraseAsync("a");
        await _copy.BookAsync("a", 16, 32);
        release.SetResult();

        Assert.Equal("a=48 b=12", await _copy.ShowAsync());
        Assert.Equal(["1 2", "4 8", "16 32"], _copy.Handler.Seen);
    }

    [Theory, InlineData("throws"), InlineData("violates"), InlineData("hangs")]
    public async Task A_failure_names_the_one_event_and_the_events_before_it_are_stored(string mishap)
    {
        await _copy.BookAsync("a", 1, 2, Bad, 4);
        var hang = new TaskCompletionSource();
        _copy.Handler.After = (amount, rows) => (amount, mishap) switch
        {
            (Bad, "throws") => throw new FormatException("a bug"),
            (Bad, "violates") => rows.Database.ExecuteSqlRawAsync("INSERT INTO Sums VALUES ('a', 0)"),
            (Bad, _) => hang.Task,
            _ => Task.CompletedTask,
        };
        var timeout = mishap == "hangs" ? TimeSpan.FromMilliseconds(500) : (TimeSpan?)null;

        _copy.Start<SumBook, BatchKeeper>(LedgerCopy.Options with { HandlerTimeout = timeout });
        await _copy.FailsWithAsync("It retries event 3 of \"a\" at offset 3");
        await Within.Eventually("two are stored", () => _copy.Views.GetStatus("sums").Offset == 2);

        _copy.Handler.After = (_, _) => Task.CompletedTask;
        hang.SetResult();
        Assert.Equal("a=107", await _copy.ShowAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    internal sealed class BatchKeeper(ActorSystem system)
        : IBatchViewHandler<SumBook>, IErasingViewHandler<SumBook>
    {
        public async Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, SumBook rows, CancellationToken cancellationToken)
        {
            var test = Bookkeeping.Of(system);
            test.Seen.Add(string.Join(' ', envelopes.Select(envelope => ((Booked)envelope.Event).Amount)));
            var sums = await rows.Sums.ToDictionaryAsync(sum => sum.Id, cancellationToken);
            foreach (var envelope in envelopes)
            {
                var (id, amount) = (envelope.PersistenceId, ((Booked)envelope.Event).Amount);
                if (!sums.ContainsKey(id)) sums[id] = rows.Add(new Sum { Id = id }).Entity;
                sums[id].Total += amount;
                await test.After(amount, rows).WaitAsync(cancellationToken);
            }
        }

        public Task EraseAsync(string persistenceId, SumBook rows, CancellationToken cancellationToken) =>
            rows.Sums.Where(sum => sum.Id == persistenceId).ExecuteDeleteAsync(cancellationToken);
    }
}
