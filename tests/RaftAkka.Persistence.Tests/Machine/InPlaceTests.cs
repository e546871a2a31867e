using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Storage;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Persistence.Tests.Machine;

/// <summary>Which entries a journal's server applies on the thread that has committed them.</summary>
public sealed class InPlaceTests : IDisposable
{
    private static readonly byte[] Id = "order-1"u8.ToArray();

    private readonly TempFolder _folder = new();
    private readonly JournalMachine _machine = new();
    private readonly StateStorage _storage;
    private readonly StateOnDisk _disk;
    private readonly EntryApplier _applier;

    public InPlaceTests()
    {
        _storage = new StateStorage(() => _machine.CreateEngine(_folder["state"]));
        _disk = new StateOnDisk(_machine, ownDigest: null, _storage, mark: _ => { });
        _applier = new EntryApplier(new MachineFeatures(_machine), ActorRefs.Nobody, _disk);
        _disk.OpenEmpty();
        _disk.OnSharedLevel(0);
    }

    private static ApplyEntries SmallWrite => Awaited(new WriteEvents(Id, 0, new byte[300]));

    [Fact]
    public void A_small_write_that_a_client_awaits_is_applied_in_place() =>
        Assert.False(_applier.IsLong(SmallWrite));

    [Fact]
    public void A_large_write_and_a_short_command_with_much_work_leave_the_thread()
    {
        Assert.True(_applier.IsLong(Awaited(new WriteEvents(Id, 0, new byte[5000]))));
        Assert.True(_applier.IsLong(Awaited(new DeleteEvents(Id, long.MaxValue))));
    }

    [Fact]
    public void A_follower_and_a_leader_whose_disk_lags_keep_their_sockets_free()
    {
        Assert.True(_applier.IsLong(SmallWrite with { Waiters = [] }));
        Assert.True(_applier.IsLong(SmallWrite with { AreDurableHere = false }));
    }

    [Fact]
    public void The_first_entry_of_a_new_level_or_state_leaves_the_thread_because_files_may_change()
    {
        var upgraded = SmallWrite with { SharedLevel = _machine.FeatureLevelMax };
        Assert.True(_applier.IsLong(upgraded));

        _disk.OnSharedLevel(upgraded.SharedLevel);
        Assert.False(_applier.IsLong(upgraded));

        _disk.OpenEmpty();
        Assert.True(_applier.IsLong(upgraded));
    }

    [Fact]
    public void The_notice_of_a_loss_leaves_the_thread_because_it_may_move_many_events()
    {
        var notice = new LeaderCommand(LeaderCommandKind.SkipRevisions, 1).Encode();
        var entry = LogEntry.Create(new EntryId(new(1), new(1)), EntryKind.LeaderCommand, notice);

        Assert.True(_applier.IsLong(SmallWrite with { Entries = LogSlice.Of(entry) }));
    }

    [Fact]
    public void A_query_from_memory_is_short() => Assert.Equal(
        RequestCost.Short, new MachineFeatures(_machine).CostOfQuery(new PingJournal().Encode()));

    public void Dispose()
    {
        _storage.Dispose();
        _folder.Dispose();
    }

    private static ApplyEntries Awaited(JournalCommand command)
    {
        var id = new EntryId(new Term(1), new LogIndex(1));
        var batch = CommandBatch.Encode(new SessionId(1), default, [new Command(new(1), command.Encode())]);
        var entry = LogEntry.Create(id, EntryKind.Commands, batch, DateTimeOffset.UnixEpoch);
        return new ApplyEntries(LogSlice.Of(entry), [new Waiter(id.Index, ActorRefs.Nobody, Batch: 1)])
        {
            AreDurableHere = true,
        };
    }
}
