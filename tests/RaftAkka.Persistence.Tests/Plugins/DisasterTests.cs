using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using RaftAkka.Hosting.Runtime;
using RaftAkka.JournalTesting;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>Real servers and actors around a restore and a recovery.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class DisasterTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task After_a_recovery_exactly_the_actors_and_queries_that_know_of_lost_events_fail()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        await using var application = Start(members);
        var (writer, saver, deleter, idle) =
            (application.Open("w"), application.Open("s"), application.Open("d"), application.Open("idle"));
        await using (Server("n1", members))
        {
            foreach (var actor in new[] { writer, saver, deleter, idle }) await SendAsync(actor, "kept");
            await SendAsync(idle, new Diary.Save("kept"), new Diary.Forget(1));
            var journal = new JournalClient(application.Client);
            await Within.Eventually(
                "the catalog's last write is applied", () => journal.ReadCatalogAsync(default),
                catalog => ClassScan.IsFinished(catalog!));
        }

        Copy(_folder["n1"], _folder["survivor"]);
        var reader = application.Open("w");
        var ofAll = application.Queries.AllEvents().RunWith(Sink.Queue<EventEnvelope>(), application.System);
        await using (Server("n1", members))
        {
            await reader.Ask<object[]>(new Diary.Show(), Patience.Limit);
            foreach (var actor in new[] { writer, saver, deleter }) await SendAsync(actor, "lost");
            for (var count = 0; count < 6; count++) await ofAll.PullAsync().WaitAsync(Patience.Limit);
        }

        Assert.Equal("last offset 4", InspectionText.LastOffset(DataDirectory.Inspect(_folder["survivor"])));
        LostQuorum.Run(_folder["survivor"], LostQuorum.Plan(_folder["survivor"], address: null));
        await using var survivor = Server("survivor", members);

        // Other incarnations bring the ids to the same numbers again: one of them is from before the loss.
        Assert.Equal(2L, await SendAsync(reader, "new"));
        await application.WriteAsync("s", "new", new Diary.Save("new"));
        await application.WriteAsync("d", "new");

        var conflict = Assert.IsType<WriterConflictException>(await SendAsync(writer, "after lost"));
        Assert.Contains("events of \"w\" after number 1", conflict.Message, StringComparison.Ordinal);
        var notSaved = Assert.IsType<SaveSnapshotFailure>(await SendAsync(saver, new Diary.Save("lost")));
        Assert.IsType<WriterConflictException>(notSaved.Cause);
        var notDeleted = Assert.IsType<DeleteMessagesFailure>(await SendAsync(deleter, new Diary.Forget(2)));
        Assert.IsType<WriterConflictException>(notDeleted.Cause);
        Assert.Equal(3L, await SendAsync(idle, new Diary.Save("kept"), "second", "third"));
        Assert.Equal(["kept", "new"], await application.RecoverAsync("w"));
        Assert.Equal(["new"], await application.RecoverAsync("s"));
        Assert.Equal(["kept", "new"], await application.RecoverAsync("d"));
        var lost = await Assert.ThrowsAsync<EventsLostException>(
            () => ofAll.PullAsync().WaitAsync(Patience.Limit));
        Assert.Equal(4, lost.LastOffset);
    }

    [Fact]
    public async Task Events_that_a_survivor_had_not_seen_committed_get_offsets_that_nobody_knows()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        await using var application = Start(members);
        var writer = application.Open("a");
        await using (Server("majority", members))
            await SendAsync(writer, "kept");

        // A leader that is cut off has more in its log, and has applied none of it.
        Copy(_folder["majority"], _folder["survivor"]);
        await using (var cutOff = Server("survivor", members))
            await cutOff.WriteAsync("a", new Tagged("uncommitted", ["t"]), "next");
        Copy(Path.Combine(_folder["majority"], "snapshots"), Path.Combine(_folder["survivor"], "snapshots"));
        await using (Server("majority", members))
            await SendAsync(writer, "acknowledged");

        LostQuorum.Run(_folder["survivor"], LostQuorum.Plan(_folder["survivor"], address: null));
        await using var survivor = Server("survivor", members);

        var lost = await Assert.ThrowsAsync<EventsLostException>(
            () => application.AllAsync(application.Queries.CurrentAllEvents(Offset.Sequence(2))));
        Assert.Equal(1, lost.LastOffset);
        var all = await application.AllAsync(application.Queries.CurrentAllEvents(Offset.Sequence(1)));
        Assert.Equal(["uncommitted", "next"], all.Select(found => found.Event));
        var tagged = Assert.Single(await application.AllAsync(application.Queries.CurrentEventsByTag("t")));
        Assert.Equal(all[0].Offset, tagged.Offset);
        Assert.InRange(((Sequence)tagged.Offset).Value, 1L << 50, 1L << 53);
        var refused = Assert.IsType<DeleteMessagesFailure>(await SendAsync(writer, new Diary.Forget(2)));
        Assert.IsType<WriterConflictException>(refused.Cause);
        Assert.Equal(["kept", "uncommitted", "next"], await application.RecoverAsync("a"));
    }

    [Fact]
    public async Task A_reader_of_an_id_that_starts_again_behind_a_lost_event_fails()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        await using var application = Start(members);
        await using (Server("n1", members))
            await application.WriteAsync("a", "kept");

        Copy(_folder["n1"], _folder["survivor"]);
        await using (Server("n1", members))
        {
            await application.WriteAsync("a", "lost");
            Assert.Equal(["kept", "lost"], await ReadAsync(application, from: 1));
        }

        LostQuorum.Run(_folder["survivor"], LostQuorum.Plan(_folder["survivor"], address: null));
        await using var survivor = Server("survivor", members);
        await application.WriteAsync("a", "second", "third");

        await Assert.ThrowsAsync<EventsLostException>(() => ReadAsync(application, from: 3, new Sequence(2)));
        await Assert.ThrowsAsync<InvalidOperationException>(() => ReadAsync(application, from: 3));
        Assert.Equal(["second", "third"], await ReadAsync(application, from: 2));
        var second = (await application.AllAsync(application.Queries.CurrentAllEvents()))[1];
        Assert.Equal(["third"], await ReadAsync(application, from: 3, second.Offset));

        static async Task<IEnumerable<object>> ReadAsync(
            DiaryApplication reader, long from, Offset? last = null) =>
            (await reader.AllAsync(last is null
                ? reader.Queries.CurrentEventsByPersistenceId("a", from, long.MaxValue)
                : reader.Queries.CurrentEventsByPersistenceId("a", from, long.MaxValue, last)))
            .Select(found => found.Event);
    }

    [Fact]
    public async Task A_recovery_without_a_usable_marker_says_that_offsets_may_repeat()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        await using (var server = Server("n1", members))
            await server.WriteAsync("a", "kept");

        var stale = DataDirectory.Inspect(_folder["n1"]) with
        {
            Base = new(new(1), new(9)),
            JournalEnd = new(1, new(2)),
        };
        Assert.EndsWith("offsets twice", InspectionText.LastOffset(stale), StringComparison.Ordinal);

        File.Delete(Path.Combine(_folder["n1"], "snapshots", OffsetMarker.Name));
        LostQuorum.Run(_folder["n1"], LostQuorum.Plan(_folder["n1"], address: null));
        await using var survivor = Start($"{At(_folder["n1"])}id = n1\n{members}", "akka.loglevel = WARNING");
        using var inbox = Inbox.Create(survivor.System);
        survivor.System.EventStream.Subscribe(inbox.Receiver, typeof(Akka.Event.Warning));
        Assert.Equal(["kept"], await survivor.RecoverAsync("a"));
        var warning = "";
        while (!warning.Contains("last offset", StringComparison.Ordinal))
            warning = $"{await inbox.ReceiveAsync(Patience.Limit)}";
        Assert.Contains("uncommitted events keep their offsets", warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_files_that_a_killed_server_leaves_have_its_last_offset()
    {
        await using var application = Start(At(_folder["n1"]));
        await application.WriteAsync("a", "one", "two", "three");
        await application.RecoverAsync("a");

        Copy(_folder["n1"], _folder["killed"], SearchOption.TopDirectoryOnly);
        Copy(Path.Combine(_folder["n1"], "snapshots"), Path.Combine(_folder["killed"], "snapshots"));

        Assert.Equal(3, DataDirectory.Inspect(_folder["killed"]).JournalEnd?.Offset);
    }

    [Fact]
    public async Task An_actor_whose_snapshot_is_lost_deletes_nothing_until_it_has_saved_another()
    {
        var members = $"members = [{{ id = n1, address = \"127.0.0.1:{FreePorts.Find(1)[0]}\" }}]";
        await using var application = Start(members);
        var saver = application.Open("a");
        await using (Server("n1", members))
            await SendAsync(saver, "first", "second");

        Copy(_folder["n1"], _folder["survivor"]);
        IActorRef loader;
        await using (Server("n1", members))
        {
            await SendAsync(saver, new Diary.Save("lost"));
            await SendAsync(loader = application.Open("a"), new Diary.Show());
        }

        LostQuorum.Run(_folder["survivor"], LostQuorum.Plan(_folder["survivor"], address: null));
        await using var survivor = Server("survivor", members);

        var refused = Assert.IsType<DeleteMessagesFailure>(await SendAsync(loader, new Diary.Forget(2)));
        Assert.Contains("lacks snapshot 2 of \"a\"", refused.Cause.Message, StringComparison.Ordinal);
        Assert.IsType<DeleteMessagesFailure>(await SendAsync(saver, "third", new Diary.Forget(2)));
        Assert.Equal(["first", "second", "third"], await application.RecoverAsync("a"));
        Assert.IsType<DeleteMessagesSuccess>(
            await SendAsync(saver, new Diary.Save("new"), new Diary.Forget(3)));
    }

    [Fact]
    public async Task A_restored_embedded_journal_tells_its_last_offset_and_fails_a_projection_beyond_it()
    {
        await using (var old = Start(At(_folder["old"])))
        {
            await old.WriteAsync("a", [.. Enumerable.Repeat("kept", 130)]);
            var address = (await old.Client.StatusAsync(Patience.Limit)).Servers[0].Address;
            Assert.Equal(130, (await old.Client.BackupAsync(address, _folder["backup"])).LastOffset);
        }

        var restored = Restoration.Run(_folder["backup"], _folder["new"], new("restored"), new("n1"));
        Assert.Equal(
            new OffsetMarker(130, restored.Last.Index), DataDirectory.Inspect(_folder["new"]).JournalEnd);
        await using var application = Start(At(_folder["new"]) + "cluster-id = restored");
        await application.WriteAsync("a", "new", "new");

        var lost = await Assert.ThrowsAsync<EventsLostException>(
            () => application.AllAsync(application.Queries.AllEvents(Offset.Sequence(131))));
        var all = await application.AllAsync(
            application.Queries.CurrentAllEvents(Offset.Sequence(lost.LastOffset)));
        Assert.Equal(["new", "new"], all.Select(found => found.Event));
        var gauges = GaugesOf("restored");
        Assert.Equal(((Sequence)all[1].Offset).Value, gauges["raft.journal.last_offset"]);
        Assert.InRange(gauges["raft.disk.free"], 1, new DriveInfo(_folder["new"]).TotalSize);

        await application.DisposeAsync();
        var tool = JournalTool.Patient("--data", _folder["new"]);
        await tool.FailsAsync(1, $"raftakka-journal: {lost.Message}", "events", "--after", "131");
    }

    public void Dispose() => _folder.Dispose();

    private static Dictionary<string, long> GaugesOf(string cluster)
    {
        var gauges = new Dictionary<string, long>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.IsObservable) listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) =>
        {
            if (tags.ToArray().Any(tag => cluster.Equals(tag.Value))) gauges[instrument.Name] = value;
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return gauges;
    }

    private static void Copy(string from, string to, SearchOption depth = SearchOption.AllDirectories)
    {
        foreach (var file in Directory.GetFiles(from, "*", depth))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy, overwrite: true);
        }
    }

    private DiaryApplication Server(string directory, string members)
    {
        var application = Start($"{At(_folder[directory])}id = n1\n{members}");

        // It must record no release, or the end of its own session could be the log's last entry.
        NodeRuntime.Of(application.System).IsClientOnly = true;
        RaftPersistence.Get(application.System);
        return application;
    }
}
