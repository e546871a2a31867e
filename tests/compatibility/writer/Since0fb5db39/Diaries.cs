using Akka.Actor;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using RaftAkka.Persistence;

namespace RaftAkka.Compatibility;

/// <summary>An application of Akka.Persistence that is a client of a journal's servers.</summary>
internal sealed class Diaries(LoopbackCluster cluster) : IAsyncDisposable
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(1);
    private static readonly string[] Ids = ["anna", "größe/名前", "emptied"];
    private static readonly string[] Tags = ["red", "blue"];

    private readonly ActorSystem _system = ActorSystem.Create("diary", ConfigurationFactory.ParseString($$"""
        akka.loglevel = ERROR
        akka.persistence {
          journal.plugin = "akka.persistence.journal.raft"
          snapshot-store.plugin = "akka.persistence.snapshot-store.raft"
          journal.raft.cluster-id = "{{cluster.Name}}"
          journal.raft.client.seeds = ["{{cluster.AddressOf(cluster.Servers[0])}}"]
        }
        """).WithFallback(RaftPersistence.DefaultConfiguration()));

    /// <summary>Each kind of request is in the checkpoint, and again in the log after it.</summary>
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0 };
        cluster.Start("n1");
        await using var diaries = new Diaries(cluster);
        await diaries.WriteAsync("a");
        await Scenario.SnapshotAsync(cluster);
        await diaries.WriteAsync("b");
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        await using var diaries = new Diaries(cluster);
        return await diaries.ReadAsync();
    }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    private static string Text(object content) =>
        content is byte[] bytes ? ClientView.Text(bytes) : $"{content}";

    private async Task WriteAsync(string round)
    {
        foreach (var id in Ids)
        {
            var diary = _system.ActorOf(Props.Create(() => new Diary(id)));
            Task<T> AskAsync<T>(object request) => diary.Ask<T>(request, WaitMax);

            var first = await AskAsync<long>(new Write([new Tagged($"{round} soon deleted", Tags)]));
            await AskAsync<SaveSnapshotSuccess>(new Save($"{round} soon deleted"));
            await AskAsync<long>(new Write([$"{round} € 5", new Tagged(new byte[] { 0, 255 }, ["red"])]));
            await AskAsync<SaveSnapshotSuccess>(new Save(id == "anna" ? new byte[1_500_000] : round));
            var last = await AskAsync<long>(new Write([new Tagged($"{round} of {id}", Tags)]));
            await AskAsync<SaveSnapshotSuccess>(new Save($"{round} withdrawn"));

            await AskAsync<DeleteSnapshotSuccess>(new DropSnapshot(last));
            await AskAsync<DeleteSnapshotsSuccess>(new DropSnapshots(id == "emptied" ? last : first));
            if (id != "anna") await AskAsync<DeleteMessagesSuccess>(new Drop(id == "emptied" ? last : first));
            await diary.GracefulStop(WaitMax);
        }
    }

    private async Task<ClientView> ReadAsync()
    {
        var queries = _system.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);
        var view = new ClientView
        {
            ["ids"] = await ListAsync(queries.CurrentPersistenceIds()),
            ["all events"] = await LinesAsync(queries.CurrentAllEvents()),
        };
        foreach (var tag in Tags) view[$"tag {tag}"] = await LinesAsync(queries.CurrentEventsByTag(tag));
        foreach (var id in Ids)
        {
            view[$"events of {id}"] =
                await LinesAsync(queries.CurrentEventsByPersistenceId(id, 0, long.MaxValue));
            view[$"recovery of {id}"] = await _system.ActorOf(Props.Create(() => new Diary(id)))
                .Ask<List<string>>(new Show(), WaitMax);
        }

        return view;
    }

    private Task<List<string>> LinesAsync(Source<EventEnvelope, Akka.NotUsed> events) =>
        ListAsync(events.Select(one =>
            $"{((Sequence)one.Offset).Value} at {one.Timestamp}: {one.PersistenceId} {one.SequenceNr} "
            + $"= {Text(one.Event)} [{string.Join(", ", one.Tags)}]"));

    private async Task<List<string>> ListAsync(Source<string, Akka.NotUsed> lines) =>
        [.. await lines.RunWith(Sink.Seq<string>(), _system.Materializer())];

    private sealed record Write(object[] Events);

    private sealed record Save(object State);

    private sealed record Drop(long To);

    private sealed record DropSnapshot(long Number);

    private sealed record DropSnapshots(long To);

    private sealed record Show;

    private sealed class Diary(string id) : UntypedPersistentActor
    {
        private readonly List<string> _recovered = [];
        private IActorRef _asker = ActorRefs.Nobody;

        public override string PersistenceId => id;

        protected override void OnRecover(object message) => _recovered.Add(message switch
        {
            SnapshotOffer offer => $"snapshot {offer.Metadata.SequenceNr} at "
                + $"{offer.Metadata.Timestamp.Ticks} = {Text(offer.Snapshot)}",
            RecoveryCompleted => $"highest {LastSequenceNr}",
            _ => $"event {LastSequenceNr} = {Text(message)}",
        });

        protected override void OnCommand(object message)
        {
            if (message is ISnapshotResponse or DeleteMessagesSuccess or DeleteMessagesFailure)
            {
                _asker.Tell(message);
                return;
            }

            _asker = Sender;
            switch (message)
            {
                case Write write:
                    PersistAll(write.Events, _ => { });
                    DeferAsync(write, _ => _asker.Tell(LastSequenceNr));
                    break;
                case Save save: SaveSnapshot(save.State); break;
                case Drop drop: DeleteMessages(drop.To); break;
                case DropSnapshot drop: DeleteSnapshot(drop.Number); break;
                case DropSnapshots drop: DeleteSnapshots(new SnapshotSelectionCriteria(drop.To)); break;
                case Show: Sender.Tell(_recovered); break;
            }
        }
    }
}
