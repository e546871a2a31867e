using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;
using RaftAkka.Views.Following;
using SQLitePCL;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>SQLite reports a batch's statements to a callback, also on other threads.</summary>
public sealed class BatchTraceTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ViewFile _file;
    private readonly WriteConnection _writer;

    public BatchTraceTests()
    {
        ContextSource contexts = (text, own) =>
            new SumBook(new DbContextOptionsBuilder().UseSqlite(text).AddInterceptors(own).Options);
        _file = ViewFile.Create(_folder["view.db"], "model", new ViewPosition(1, 0, 0, 0), contexts);
        _writer = new WriteConnection(_file, contexts);
        _writer.Rows.Database.UseTransaction(_writer.Begin());
    }

    // If the batch's end frees the callback, the second statement ends the process.
    [Fact]
    public async Task A_batch_can_end_between_two_statements_of_another_thread()
    {
        var paused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var ended = new ManualResetEventSlim();
        _writer.Connection.CreateFunction("pause", () => paused.TrySetResult() && ended.Wait(Patience.Limit));
        var order = new SqlOrder(_writer);

        // This call holds the connection's mutex through both statements.
        var other = Task.Run(() => raw.sqlite3_exec(_writer.Connection.Handle, "SELECT pause(); SELECT 1"));
        await paused.Task.WaitAsync(Patience.Limit);
        order.Dispose();
        ended.Set();

        Assert.Equal(raw.SQLITE_OK, await other.WaitAsync(Patience.Limit));
    }

    [Fact]
    public void A_fence_does_not_use_the_context_of_the_abandoned_handler()
    {
        using var order = new SqlOrder(_writer);
        var uses = 0;
        _writer.Rows.ChangeTracker.DetectingAllChanges += (_, _) => uses++;

        _writer.Fence();

        Assert.Equal(0, uses);
    }

    [Theory, InlineData(true), InlineData(false)]
    public void The_next_batch_is_watched_too(bool hasStatementBetween)
    {
        new SqlOrder(_writer).Dispose();
        if (hasStatementBetween) _writer.Connection.Run("SELECT 1");
        using var next = new SqlOrder(_writer);

        _writer.Rows.Add(new Sum { Id = "a", Total = 1 });
        _writer.Connection.Run("SELECT 1");

        Assert.Throws<BatchOrderException>(next.Require);
    }

    public void Dispose()
    {
        _writer.Dispose();
        _writer.Rows.Dispose();
        _file.Dispose();
        _folder.Dispose();
    }
}
