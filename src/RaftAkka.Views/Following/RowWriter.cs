using System.Text;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views.Following;

/// <summary>
/// One handler of a view, with its context and its connection. A batch is one transaction. After each handler
/// call, it saves the changes and clears the change tracker, so the rows do not depend on where a transaction
/// ends.
/// </summary>
internal sealed class RowWriter(ViewPlan plan, ViewFile file) : ScopedHandler(plan, worker: 0)
{
    private volatile Parts? _parts;
    private ArraySegment<PendingEvent>? _together;

    public bool HasDiskFailed => _parts?.Writer.HasDiskFailed is true;

    protected override string AbandonedText =>
        "It can store nothing. Let handlers heed their CancellationToken.";

    /// <summary>Whether an item is the notice of an erase that may concern a file's rows.</summary>
    public static bool MustErase(ViewPlan plan, ViewFile file, PendingEvent item) =>
        EraseNotices.IsNotice(item.Record.Span) && item.Offset > file.Position.BegunAt
        && plan.Selection.ReadsId(item.ReadId()) && plan.Types.ReadsIdOf(item.Record.Span);

    /// <summary>
    /// Passes several events to the handler in one call. Call <see cref="Commit"/> afterwards.
    /// </summary>
    /// <param name="first">A batch with only the first event, which represents the whole call.</param>
    /// <param name="events">The events, which include no erase notices.</param>
    public Task RunTogetherAsync(ProjectionBatch first, ArraySegment<PendingEvent> events)
    {
        _together = events;
        return RunAsync(first);
    }

    /// <summary>Stores a batch that has ended without a failure.</summary>
    public void Commit(PendingEvent last)
    {
        _together = null;
        if (file.Orphans.AreAllowed) OrphanRows.Forgive(_parts!.Writer.Connection);
        file.Commit(_parts!.Writer, file.Position.After(last.Offset, last.Record.Span));
        _parts.Rows.Database.UseTransaction(null);
    }

    protected override IAsyncDisposable Create()
    {
        var parts = new Parts(new WriteConnection(file, plan.Contexts));
        try
        {
            parts.Calls = plan.NewHandler();
            return _parts = parts;
        }
        catch
        {
            _ = parts.DisposeAsync().AsTask();
            throw;
        }
    }

    protected override async Task<HandledEvent?> HandleAsync(PendingEvent pending, CancellationToken token)
    {
        QuerySource.EnterHandler();
        var (rows, calls) = (_parts!.Rows, _parts.Calls);
        if (_together is { } events)
        {
            List<EventEnvelope> envelopes = [.. events.SelectMany(EnvelopesOf)];
            if (envelopes.Count > 0) await HandleTogetherAsync(envelopes, token).ConfigureAwait(false);
        }
        else if (!EraseNotices.IsNotice(pending.Record.Span))
        {
            foreach (var envelope in EnvelopesOf(pending))
                await ChangeAsync(() => calls.HandleAsync(envelope, rows, token), token)
                    .ConfigureAwait(false);
        }
        else if (MustErase(plan, file, pending))
        {
            var id = Encoding.UTF8.GetString(pending.ReadId());
            await ChangeAsync(() => calls.EraseAsync!(id, rows, token), token).ConfigureAwait(false);
        }

        return null;
    }

    protected override void OnAbandoned() => _parts?.Writer.Fence();

    private IEnumerable<EventEnvelope> EnvelopesOf(PendingEvent pending) =>
        PartsOf(pending).Where(envelope => plan.Types.Includes(envelope.Event));

    private Task HandleTogetherAsync(List<EventEnvelope> envelopes, CancellationToken token)
    {
        var (rows, handle) = (_parts!.Rows, _parts.Calls.HandleBatchAsync!);
        var call = new BatchCall(_parts.Writer);
        return WriteAsync(
            () => call.RunAsync(envelopes, events => handle(events, rows, token), token), token);
    }

    private Task ChangeAsync(Func<Task> change, CancellationToken token) => WriteAsync(
        async () =>
        {
            using var times = new UtcTimes(_parts!.Rows);
            await change().ConfigureAwait(false);
            await _parts.Rows.SaveChangesAsync(token).ConfigureAwait(false);
        },
        token);

    private async Task WriteAsync(Func<Task> changeAndSave, CancellationToken token)
    {
        // An abandoned handler must not lock the file again.
        token.ThrowIfCancellationRequested();
        var (writer, rows) = (_parts!.Writer, _parts.Rows);
        if (!writer.HasBegun)
        {
            await rows.Database.UseTransactionAsync(writer.Begin(), token).ConfigureAwait(false);
            if (file.Orphans.AreAllowed) OrphanRows.Defer(writer.Connection);
        }

        await changeAndSave().ConfigureAwait(false);
        rows.ChangeTracker.Clear();
    }

    private sealed class Parts(WriteConnection writer) : IAsyncDisposable
    {
        public WriteConnection Writer => writer;

        public DbContext Rows => writer.Rows;

        public HandlerCalls Calls { get; set; } = null!;

        // The connection closes first, which rolls back, because the application's Dispose may hang.
        public async ValueTask DisposeAsync()
        {
            try
            {
                writer.Dispose();
                await Rows.DisposeAsync().ConfigureAwait(false);
            }
            finally
            {
                if (Calls?.Scope is { } scope) await scope.DisposeAsync().ConfigureAwait(false);
            }
        }
    }
}
