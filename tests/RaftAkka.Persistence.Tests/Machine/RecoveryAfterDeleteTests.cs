using Akka.Actor;
using Akka.Persistence;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using static RaftAkka.JournalTesting.DirectJournal;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>A predecessor saves a snapshot and deletes events between the steps of a recovery.</summary>
public sealed class RecoveryAfterDeleteTests : IDisposable
{
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create("deleted", "akka.loglevel = OFF");
    private readonly DirectJournal _journal = new();
    private readonly EventReplays _replays;
    private readonly SnapshotCalls _snapshots;
    private readonly IActorRef _actor;

    public RecoveryAfterDeleteTests()
    {
        var payloads = new Payloads((ExtendedActorSystem)_system, null);
        var writer = new EventWriter(() => _journal.Client, new EventEncoder(payloads, () => _journal.Now));
        _replays = new EventReplays(() => _journal.Client, payloads, writer);
        _snapshots = new SnapshotCalls(() => _journal.Client, payloads);
        _actor = _system.ActorOf(Props.Empty);

        // So large a page is read again for the replay.
        _journal.Apply(WriteOf("a", 0, (1, Page.KeptBytesMax + 1, [])));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_recovery_fails_if_it_would_lack_the_deleted_events(bool isBeforeHighest)
    {
        await Call(
            new LoadSnapshot("a", SnapshotSelectionCriteria.Latest, long.MaxValue),
            () => _snapshots.LoadAsync("a", SnapshotSelectionCriteria.Latest, default));

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(() => Call(
            new ReplayMessages(1, long.MaxValue, long.MaxValue, "a", _actor), async () =>
            {
                if (isBeforeHighest) SaveAndDelete();
                var highest = await _replays.ReadHighestAsync("a", 0, default);
                SaveAndDelete();
                await _replays.ReplayAsync("a", 1, highest, long.MaxValue, _ => { });
            }));

        Assert.Contains("saved snapshot 1", failure.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _journal.Dispose();
        _system.Dispose();
    }

    private void SaveAndDelete()
    {
        _journal.Apply(new StoreSnapshot(Name("a"), SequenceNr: 1, Ticks: 0, default));
        _journal.Apply(new DeleteEvents(Name("a"), 1));
    }

    private Task Call(object message, Func<Task> call)
    {
        Task? result = null;
        ActorHistory.Receive(message, _actor, () => (result = call()) is not null);
        return result!;
    }
}
