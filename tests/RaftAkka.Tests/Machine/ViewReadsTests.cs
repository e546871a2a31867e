using Akka.Actor;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

/// <summary>Long work of a store with 100 keys, on an executor that runs when the test says so.</summary>
public sealed class ViewReadsTests : StillTestKit
{
    private static readonly byte[] ReadAll = Request.ReadRange(new RangeQuery(KeyRange.All));
    private readonly HeldExecutor _executor = new();
    private readonly IActorRef _host;
    private int _index;

    public ViewReadsTests()
    {
        _host = Start(MachineActor.Props(
            () => new MachineFeatures(new KeyValueMachine()), MachineSnapshots.None, _executor));
        Apply(EntryKind.RegisterSession, [1]);
        for (byte key = 0; key < 100; key++) Execute(Request.Put([key], []));
        ReceiveN(101);
    }

    [Fact]
    public void Entries_and_short_queries_pass_a_long_read_which_keeps_its_state()
    {
        Ask(ReadAll);
        Ask(ReadAll);

        Execute(Request.Delete([0]));
        ExpectMsg<Applied>();
        Ask(Request.Status());
        Assert.Equal(101, ReplyReader.StoreStatus(Answer())!.Revision);

        _executor.RunNext();
        Assert.Equal(100, ReplyReader.Range(Answer())!.Entries.Count);
        _executor.RunNext();   // This one had to wait for the only reader, without a view.
        Assert.Equal(99, ReplyReader.Range(Answer())!.Entries.Count);
    }

    [Fact]
    public void Entries_also_pass_a_long_read_that_shares_its_batch_with_a_query_of_leases()
    {
        var leases = Request.Leasing(new ListLeases(LeaseId.None), []);
        var batch = CommandBatch.Encode(SessionId.None, default, [new(new(1), leases), new(new(2), ReadAll)]);
        _host.Tell(new AnswerQueries(LogIndex.Zero, [new(TestActor, 1, batch)], new ReadQuota(1)), TestActor);

        Execute(Request.Delete([0]));

        ExpectMsg<Applied>();
        _executor.RunNext();
        Assert.Equal(2, ExpectMsg<QueriesAnswered>().Results.Count);
    }

    [Fact]
    public void A_poll_gets_the_changes_of_a_long_command()
    {
        Ask(Watch(KeyRange.All), isPoll: true);
        Execute(Request.Transact(new Transaction { Then = [Operation.Delete(KeyRange.All)] }));

        _executor.RunNext();

        ExpectMsg<Applied>();
        Assert.Equal(100, ReplyReader.Watch(Answer())!.Items.Count);
    }

    [Fact]
    public void Without_a_leader_polls_get_their_progress_and_no_longer_wait()
    {
        Ask(Watch("quiet"), isPoll: true);
        Execute(Request.Delete([0]));
        ExpectMsg<Applied>();

        _host.Tell(new LeaderKnown(false));

        Assert.Equal(101, ReplyReader.Watch(Answer())!.Next.After);
        Ask(Watch("quiet"), isPoll: true);
        Assert.Single(ExpectMsg<ClientsNotServed>().Queries);
        Ask(Watch(KeyRange.All), isPoll: true);
        Assert.Single(ReplyReader.Watch(Answer())!.Items);
    }

    private static byte[] Watch(KeyRange keys) => Request.Watching(new(new WatchQuery(keys), new(100)));

    private ReadOnlyMemory<byte> Answer() => Assert.Single(ExpectMsg<QueriesAnswered>().Results).Result;

    private void Ask(byte[] query, bool isPoll = false)
    {
        var read = new QueuedRead(TestActor, 1, Batch(query)) { Polls = isPoll ? new ReadQuota(1) : null };
        _host.Tell(new AnswerQueries(LogIndex.Zero, [read], new ReadQuota(1)), TestActor);
    }

    private void Execute(byte[] command) => Apply(EntryKind.Commands, Batch(command));

    private byte[] Batch(byte[] body) =>
        CommandBatch.Encode(new SessionId(1), default, [new Command(new SequenceNumber(_index), body)]);

    private void Apply(EntryKind kind, byte[] payload)
    {
        var id = new EntryId(new Term(1), new LogIndex(++_index));
        var entry = LogEntry.Create(id, kind, payload, DateTimeOffset.UnixEpoch);
        _host.Tell(new ApplyEntries(LogSlice.Of(entry), []), TestActor);
    }
}
