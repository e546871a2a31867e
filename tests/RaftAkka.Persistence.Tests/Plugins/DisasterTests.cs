using System.Diagnostics.Metrics;
using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Akka.Streams.Dsl;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Tests.Tool;
using RaftAkka.Snapshots;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Up;
using static RaftAkka.Persistence.Tests.Plugins.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Plugins;

/// <summary>Real servers and actors around a restore and a recovery.</summary>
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
        }

        Copy(_folder["n1"], _folder["survivor"]);
        var reader = application.Open("w");
        var ofAll = application.Queries.AllEvents().RunWith(Sink.Queue<EventEnvelope>(), application.System);
        await using (Server("n1", members))
        {
            await reader.Ask<object[]>(new Diary.Show(), Within.Deadline);
            foreach (var actor in new[] { writer, saver, deleter }) await SendAsync(actor, "lost");
            for (var count = 0; count < 6; count++) await ofAll.PullAsync().WaitAsync(Within.Deadline);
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
            () => ofAll.PullAsync().WaitAsync(Within.Deadline));
        Assert.Equal(4, lost.LastOffset);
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
            var address = (await old.Client.StatusAsync()).Servers[0].Address;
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
        var tool = new JournalTool("--data", _folder["new"]);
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

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private DiaryApplication Server(string directory, string members)
    {
        var application = Start($"{At(_folder[directory])}id = n1\n{members}");
        RaftPersistence.Get(application.System);
        return application;
    }
}
