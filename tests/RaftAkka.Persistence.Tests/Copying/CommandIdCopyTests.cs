using Akka.Actor;
using Akka.Event;
using Akka.Persistence;
using Akka.Persistence.Query;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Copying;

[Needs(Need.RealTime)]
public sealed class CommandIdCopyTests : Moving
{
    [Fact]
    public async Task A_file_keeps_the_ids_which_neither_actors_nor_queries_see()
    {
        await using (var source = Raft())
        {
            var diary = source.Open("a");
            var once = new EventWithCommandId("once", "c");
            var handled = await SendAsync(diary, "plain", once, new Diary.Show());
            Assert.Equal(["plain", "once"], (object[])handled);
            Assert.True(once.IsTaken);
            await new JournalExport(source.System).ToFileAsync(Folder["export"]);

            await SendAsync(diary, new Diary.Forget(2));
            Assert.EndsWith("\"version\":1}", (await LinesAsync(source))[0], StringComparison.Ordinal);
        }

        // With a breaker that can open, the writes take Akka's own way.
        await using var target = Raft("target", "circuit-breaker.max-failures = 5");
        await JournalImport.FromFileAsync(target.System, Folder["export"]);

        var lines = await LinesAsync(target);
        Assert.EndsWith("\"version\":2}", lines[0], StringComparison.Ordinal);
        Assert.EndsWith(",\"commandId\":\"c\"}", lines[2], StringComparison.Ordinal);
        Assert.IsType<CommandAlreadyStoredException>(
            await target.WriteAsync("a", new EventWithCommandId("again", "c")));
        var events = await target.AllAsync(target.Queries.CurrentAllEvents(Offset.NoOffset()));
        Assert.Equal(["plain", "once"], events.Select(found => found.Event));
        Assert.Empty(events[1].Tags);

        var bounded = target.System.ActorOf(
            Props.Create(() => new Diary("a", new Recovery(SnapshotSelectionCriteria.None, 1))));
        await SendAsync(bounded, new Diary.Show());
        var confirmation = await Confirmations.ConfirmAsync(ActorHistory.OfActor(bounded)!, ["c"], default);
        Assert.Equal((true, 1), (confirmation.IsCurrent, confirmation.StoredIds.Count));
    }

    [Fact]
    public async Task A_copy_to_SQL_drops_the_ids_with_a_warning()
    {
        await using (var source = Raft()) await source.WriteAsync("a", new EventWithCommandId("once", "c"));
        await using var copier = Sql();
        using var inbox = Inbox.Create(copier.System);
        copier.System.EventStream.SetLogLevel(LogLevel.WarningLevel);
        copier.System.EventStream.Subscribe(inbox.Receiver, typeof(Warning));

        await new JournalExport(copier.System).ToSqlAsync(SqlJournal, SqlSnapshots);

        Assert.Equal(["once"], await copier.RecoverAsync("a"));
        Assert.IsType<Warning>(inbox.ReceiveWhere(
            line => $"{line}".Contains("left out the ids of commands", StringComparison.Ordinal),
            Patience.Limit));
    }
}
