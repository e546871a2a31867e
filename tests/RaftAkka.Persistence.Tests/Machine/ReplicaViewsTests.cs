using Akka.Actor;
using RaftAkka.JournalTesting;
using RaftAkka.Machine;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Entries;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>When other threads of a server's process may read its state, and what they get.</summary>
public sealed class ReplicaViewsTests : IDisposable
{
    private static readonly byte[] Id = "a"u8.ToArray();

    private readonly SimulatedEngine _engine = new(new MemoryDisk());
    private readonly ReplicaFeed _feed = new();
    private readonly StateStorage _storage;
    private readonly StateOnDisk _disk;
    private readonly EntryApplier _applier;

    public ReplicaViewsTests()
    {
        var machine = new JournalMachine { Feed = _feed };
        _storage = new StateStorage(() => _engine);
        _disk = new StateOnDisk(machine, ownDigest: null, _storage, mark: _ => { });
        _applier = new EntryApplier(new MachineFeatures(machine), ActorRefs.Nobody, _disk);
        ((ILocallyRead)machine).OfferViews(_disk.TryOpenView);
    }

    private ReplicaViews Views => _feed.Views;

    [Fact]
    public void A_state_is_read_from_its_opening_to_its_disposal_and_no_view_stays_open()
    {
        Assert.Null(Read());

        _disk.OpenEmpty();
        Assert.NotNull(Read());
        Assert.NotNull(Views.TryAnswer(Views.Epoch, new ReadGaps(Id)));
        Assert.Equal(0, _engine.OpenViews);

        _storage.Dispose();
        Assert.Null(Read());
    }

    [Fact]
    public void A_state_that_has_replaced_another_answers_no_reader_of_that_one()
    {
        _disk.OpenEmpty();
        var epoch = Views.Epoch;

        _disk.OpenEmpty();

        Assert.Null(Views.TryReadStart(epoch, Id));
        Assert.Equal(0, _engine.OpenViews);
    }

    [Fact]
    public void A_suspended_state_is_not_read()
    {
        _disk.OpenEmpty();

        _applier.Suspend();

        Assert.Null(Read());
    }

    [Fact]
    public void A_state_with_a_part_of_a_batch_is_not_read()
    {
        _disk.OpenEmpty();
        var outOfOrder = LogEntry.Create(new EntryId(new(1), new(2)), EntryKind.NoOp, default);

        Assert.Throws<InvariantBrokenException>(
            () => _applier.Apply(new ApplyEntries(LogSlice.Of(outOfOrder), []), ActorRefs.Nobody));

        Assert.Null(Read());
    }

    [Fact]
    public void A_reader_gives_up_while_a_batch_hangs()
    {
        _disk.OpenEmpty();
        HistoryStart? during = null;
        var reader = new Thread(() => during = Read());

        lock (_disk.InUse)
        {
            reader.Start();
            reader.Join();
        }

        Assert.Null(during);
        Assert.NotNull(Read());
    }

    [Fact]
    public void Only_a_few_readers_can_hang_at_a_disk()
    {
        var readers = 0;
        Views.Offer(() =>
        {
            readers++;
            Read();
            return null;
        });

        Read();

        Assert.Equal(ReplicaViews.ReadersMax, readers);
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void The_start_of_a_history_equals_the_answers_of_the_leader(int seed)
    {
        using var journal = new DirectJournal();
        var requests = new RandomFrames(seed);
        Views.Offer(journal.OpenView);
        for (var step = 0; step < 10; step++) Apply(requests.ImportCommand());
        Assert.Null(Read());
        Apply(requests.EndOfImport());

        for (var step = 0; step < 600; step++)
        {
            Apply(requests.Command());
            foreach (var id in (string[])["a", "b", "e", "f"]) RequireEqual(DirectJournal.Name(id));
        }

        void Apply(byte[] command)
        {
            if (journal.Machine.Validate(command) is null) journal.Apply(command);
            requests.LastOffset = ((IJournalEnd)journal.Machine).LastOffset!.Value;
        }

        void RequireEqual(byte[] id)
        {
            using var view = journal.OpenView();
            var (status, newest, _) = Views.TryReadStart(Views.Epoch, id)!;
            var outcomes = new ReadOutcomes(id, []) { WithNumbering = true };
            var ofLeader = AnswerCodec.Decode(outcomes, JournalReads.Answer(outcomes, view));
            var find = new FindSnapshot(id, new(0, long.MaxValue), SnapshotExtras.LastOffsetAndEvents);

            Assert.Equal(
                DecisionAnswers.Encode(ofLeader with { ExpiredThrough = 0 }), DecisionAnswers.Encode(status));
            Assert.Equal(JournalReads.Answer(find, view), AnswerCodec.Encode(newest));
        }
    }

    public void Dispose()
    {
        _storage.Dispose();
        _engine.Dispose();
    }

    private HistoryStart? Read() => Views.TryReadStart(Views.Epoch, Id);
}
