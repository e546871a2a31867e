using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.Entities;
using RaftAkka.Persistence.Entities;
using RaftAkka.Persistence.Storage;

namespace RaftAkka.Compatibility;

/// <summary>Entities with labeled snapshots, and the messages between an entity and its callers.</summary>
internal static class Baskets
{
    private static readonly EntityMessage[] Messages =
    [
        new CommandWithId("größer", new byte[] { 1, 2 }),
        new RepeatedCommand(new byte[] { 3 }),
        new SerializedAnswer(SerializerId: -5, "manifest", [4]),
        new CommandArrivedChanged(),
        new CommandIsStored(),
    ];

    public static Scenario Scenario { get; } = new("journal-entities", PlayAsync)
    {
        Machine = () => new JournalMachine(),
        Read = ReadAsync,
    };

    private static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Start("n1");
        await using var application = new JournalApplication(cluster);
        await AskAsync(application, "checkpoint", "tea", "milk", new Save(), "rice");
        await Scenario.SnapshotAsync(cluster);
        await AskAsync(application, "log", "salt", new Save(), "oil");
    }

    private static async Task<ClientView> ReadAsync(LoopbackCluster cluster)
    {
        await using var application = new JournalApplication(cluster);
        var serializer = new EntityMessageSerializer((ExtendedActorSystem)application.System);
        return new ClientView
        {
            ["entity in the checkpoint"] = [.. await AskAsync(application, "checkpoint", new Show())],
            ["entity in the log"] = [.. await AskAsync(application, "log", new Show())],
            ["messages"] = [.. Messages.Select(message => Describe(serializer, message))],
        };
    }

    // No server stores these messages, but instances of two releases exchange them during an upgrade.
    private static string Describe(EntityMessageSerializer serializer, EntityMessage message)
    {
        var manifest = serializer.Manifest(message);
        var bytes = serializer.ToBinary(message);
        var read = serializer.FromBinary(bytes, manifest);
        return $"{serializer.Identifier} {manifest} [{Convert.ToHexString(bytes)}] is read as "
            + $"{serializer.Manifest(read)} [{Convert.ToHexString(serializer.ToBinary(read))}]";
    }

    private static async Task<List<string>> AskAsync(
        JournalApplication application, string id, params object[] commands)
    {
        var basket = application.System.ActorOf(Props.Create(() => new Basket(id)));
        var answers = new List<string>();
        foreach (var command in commands)
            answers.Add(await basket.Ask<string>(command, JournalApplication.WaitMax));
        await basket.GracefulStop(JournalApplication.WaitMax);
        return answers;
    }

    private sealed record Contents(string[] Items);

    private sealed record Save;

    private sealed record Show;

    // If a build does not recognize the snapshot's label, the basket reports more applied events.
    private sealed class Basket : PersistentEntity<Contents>
    {
        private IActorRef _saver = ActorRefs.Nobody;
        private int _applied;

        public Basket(string id)
            : base(id, new Contents([]))
        {
            Command<string>(item => Store(item, _ => "stored"));
            Command<Show>(_ => Answer($"{string.Join(", ", State.Items)}; events applied: {_applied}"));
            Command<Save>(_ =>
            {
                _saver = Sender;
                SaveSnapshot(State);
            });

            // Deleting the earlier snapshots is the last write of a save.
            Command<DeleteSnapshotsSuccess>(_ => _saver.Tell("saved"));
        }

        protected override Contents Apply(Contents state, object stored)
        {
            _applied++;
            return new Contents([.. state.Items, (string)stored]);
        }
    }
}
