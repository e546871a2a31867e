using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;

namespace RaftAkka.Persistence.Tests.Contract;

/// <summary>Drives the incarnations of one persistent actor by a seed, and notes all they see.</summary>
internal sealed class RandomProgram(ActorSystem system, int seed, bool isSql)
{
    public static readonly string[] Tags = ["red", "green"];

    private readonly Random _random = new(seed);
    private IActorRef? _actor;
    private int _events;

    public string Id { get; } = $"seed-{seed}";

    public List<string> Trace { get; } = [];

    /// <summary>Begins with a recovery, and ends with one and a snapshot.</summary>
    public async Task RunAsync(int steps)
    {
        await RestartAsync(Recovery.Default);
        for (var step = 0; step < steps; step++)
        {
            var number = _random.Next(_events + 2);
            await (_random.Next(12) switch
            {
                0 or 1 or 2 or 3 => AskAsync(NextWrite(mayFail: true)),
                4 or 5 => AskAsync(new Save(IsSerializable: true)),
                6 => FailToSaveAsync(new Save(IsSerializable: false)),
                7 => AskAsync(new DeleteEvents(_random.Next(4) == 0 ? long.MaxValue : number)),
                8 => AskAsync(new DeleteStates(number, IsRange: _random.Next(2) == 0)),
                9 => RestartAsync(Recovery.Default),
                _ => RestartAsync(new Recovery(
                    _random.Next(3) == 0 ? SnapshotSelectionCriteria.None : new(_random.Next(_events + 2)),
                    _random.Next(2) == 0 ? long.MaxValue : number,
                    _random.Next(2) == 0 ? long.MaxValue : _random.Next(4))),
            });
        }

        await RestartAsync(Recovery.Default);
        await AskAsync(new Save(IsSerializable: true));
    }

    public Task RunInOutageAsync() => (seed % 4) switch
    {
        0 => AskAsync(NextWrite(mayFail: false)),
        1 => AskAsync(new DeleteEvents(long.MaxValue)),
        2 => AskAsync(new DeleteStates(long.MaxValue, IsRange: true)),
        _ => FailToSaveAsync(new Save(IsSerializable: true)),
    };

    // Akka.Persistence.Sql would then delete an acknowledged snapshot with that number. So it skips the
    // step, and shows what a failed save must leave behind.
    private Task FailToSaveAsync(Save save)
    {
        if (!isSql) return AskAsync(save);

        Trace.Add($"{Id} {save}: save failed");
        return Task.CompletedTask;
    }

    private Write NextWrite(bool mayFail) => new((WriteKind)_random.Next(3), [
        .. Enumerable.Range(0, _random.Next(1, 4)).Select(object (_) => (_random.Next(8), ++_events) switch
        {
            (0, _) when mayFail => new Unserializable(),
            (1, var number) => new ByType($"e{number}"),
            (2, var number) => new Tagged(new ByManifest($"e{number}"), Tags),
            (3 or 4, var number) => new Tagged($"e{number}", [Tags[number % 2]]),
            (_, var number) => $"e{number}",
        }),
    ]);

    private async Task RestartAsync(Recovery recovery)
    {
        if (_actor is not null) await _actor.GracefulStop(Patience.Limit, new Quit());
        _actor = system.ActorOf(Props.Create(() => new Subject(Id, recovery)));
        await AskAsync(
            $"recover from {recovery.FromSnapshot.MaxSequenceNr} to {recovery.ToSequenceNr}, "
            + $"at most {recovery.ReplayMax}");
    }

    private async Task AskAsync(object step)
    {
        var answer = await _actor.Ask<string>(step, Patience.Limit);
        Trace.Add($"{Id} {step}: {answer}");
        if (answer == "write failed") _actor = null;
    }

    private enum WriteKind
    {
        OneByOne,
        Atomic,
        Async,
    }

    private sealed record Write(WriteKind Kind, object[] Events);

    private sealed record Save(bool IsSerializable);

    private sealed record DeleteEvents(long To);

    private sealed record DeleteStates(long Number, bool IsRange);

    private sealed record Quit;

    private sealed class Subject(string id, Recovery recovery) : UntypedPersistentActor
    {
        private string _state = "";
        private IActorRef _asker = ActorRefs.Nobody;

        public override string PersistenceId => id;

        public override Recovery Recovery => recovery;

        protected override void OnRecover(object message)
        {
            if (message is SnapshotOffer offer) _state = $"snapshot {LastSequenceNr} [{offer.Snapshot}]";
            else if (message is not RecoveryCompleted) Note(message);
        }

        protected override void OnCommand(object message)
        {
            if (message is string or Write or Save or DeleteEvents or DeleteStates) _asker = Sender;
            switch (message)
            {
                case string: Answer(message); break;
                case Write write: OnWrite(write); break;
                case Save save: SaveSnapshot(save.IsSerializable ? _state : new Unserializable()); break;
                case DeleteEvents delete: DeleteMessages(delete.To); break;
                case DeleteStates { IsRange: true } delete: DeleteSnapshots(new(delete.Number)); break;
                case DeleteStates delete: DeleteSnapshot(delete.Number); break;
                case Quit: Context.Stop(Self); break;
                case SaveSnapshotFailure: _asker.Tell("save failed"); break;
                case DeleteMessagesFailure or DeleteSnapshotFailure or DeleteSnapshotsFailure:
                    _asker.Tell("delete failed");
                    break;
                default: _asker.Tell(message.GetType().Name); break;
            }
        }

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr) =>
            _state += $" {sequenceNr}:rejected";

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr) =>
            _asker.Tell("write failed");

        private void OnWrite(Write write)
        {
            if (write.Kind == WriteKind.Atomic) PersistAll(write.Events, Note);
            else if (write.Kind == WriteKind.Async) Array.ForEach(write.Events, e => PersistAsync(e, Note));
            else Array.ForEach(write.Events, e => Persist(e, Note));
            DeferAsync(write, Answer);
        }

        private void Note(object stored) =>
            _state += $" {LastSequenceNr}:{(stored is Tagged tagged ? tagged.Payload : stored)}";

        private void Answer(object step) => _asker.Tell($"{_state} of {LastSequenceNr}");
    }
}
