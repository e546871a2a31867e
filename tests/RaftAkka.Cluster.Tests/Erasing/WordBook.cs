using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Persistence;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>An entity that stores words, and answers each command with all of them.</summary>
internal sealed class WordBook : ReceivePersistentActor
{
    private string _words = "";

    public WordBook(string id, Gate? recovery)
    {
        PersistenceId = id;
        Recover<string>(word =>
        {
            recovery?.Pass(Self);
            _words += word;
        });
        Recover<SnapshotOffer>(offer =>
        {
            recovery?.Pass(Self);
            _words = (string)offer.Snapshot;
        });
        Command<Save>(_ => SaveSnapshot(_words));
        Command<Remember>(remember => SaveSnapshot(_words += remember.Word));
        Command<SaveSnapshotSuccess>(Context.System.EventStream.Publish);
        Command<Read>(_ => Sender.Tell(_words));
        Command<Write>(write => Persist(write.Word, word => Sender.Tell(_words += word)));
        Command<Gate>(gate => gate.Pass(Self));
        Command<WriteAtGate>(write => Persist("old", _ => write.Gate.Pass(Self)));
        Command<GateThenWrite>(write =>
        {
            write.Gate.Pass(Self);
            Persist("late", word => Sender.Tell(_words += word));
        });
        Command<Postpone>(_ => _words != "", _ => Stash.Stash());
        Command<Postpone>(_ => Sender.Tell("postponed"));
        CommandAsync<EraseYourself>(async _ =>
        {
            await RaftPersistence.Get(Context.System).EraseAsync(id);
            Sender.Tell($"erased {Self.Path.Name}");
        });
        CommandAny(other => Context.System.EventStream.Publish(new Unexpected(other)));
    }

    public override string PersistenceId { get; }

    public static Props Props(string id, Gate? recovery = null) =>
        Akka.Actor.Props.Create(() => new WordBook(id, recovery));

    public static IMessageExtractor Extractor { get; } = HashCodeMessageExtractor.Create(1, _ => null);

    protected override void PreRestart(Exception reason, object message) =>
        Context.System.EventStream.Publish(new Restarted(PersistenceId));

    public sealed record Read;

    public sealed record Save;

    public sealed record Remember(string Word);

    public sealed record Write(string Word);

    public sealed record WriteAtGate(Gate Gate);

    public sealed record GateThenWrite(Gate Gate);

    public sealed record Postpone;

    public sealed record EraseYourself;

    public sealed record Restarted(string Id);

    public sealed record Unexpected(object Message);

    /// <summary>Blocks the entity's thread until the test opens it.</summary>
    public sealed class Gate
    {
        private readonly TaskCompletionSource<IActorRef> _reached =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _opened = new();

        /// <summary>Completes with the entity that waits at the gate.</summary>
        public Task<IActorRef> Reached => _reached.Task;

        public void Open() => _opened.SetResult();

        public void Pass(IActorRef entity)
        {
            _reached.TrySetResult(entity);
            _opened.Task.Wait(Patience.Limit);
        }
    }
}
