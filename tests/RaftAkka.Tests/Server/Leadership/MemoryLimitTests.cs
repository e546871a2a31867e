using RaftAkka.KeyValue;
using RaftAkka.Machine;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.State;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Tests.Server.Cast.ServerFixture;

namespace RaftAkka.Tests.Server.Leadership;

/// <summary>The limit that a leader finds for an empty store. Sam's own capacity is 9000 bytes.</summary>
public sealed class MemoryLimitTests
{
    private readonly ServerFixture _sam = new(log: [5], commit: 1, changeParts: parts => parts with
    {
        Features = new(new MachineFeatures(new KeyValueMachine())),
        Memory = new GroupMemory(new ServerFixture().Server.Settings) { Capacity = 9000 },
    });

    private readonly LeaderFixture _leader;

    public MemoryLimitTests()
    {
        _leader = new LeaderFixture(_sam);
        _leader.Applies();
        Tells(Ann, capacity: 8000);
    }

    [Fact]
    public void The_limit_is_the_capacity_of_the_smallest_voter_once_all_have_told_theirs()
    {
        var limit = NewLimit();
        limit.Beat();
        Assert.Null(_sam.Server.Capacity.Smallest);

        Tells(Bea, capacity: 7000);
        limit.Beat();
        Assert.Equal(7000, _sam.Server.Capacity.Smallest);
    }

    [Theory]
    [InlineData(6000, 6000), InlineData(0, 8000)]
    public void The_last_leaders_limit_stands_for_a_silent_voter_if_there_was_one(long last, long expected)
    {
        _sam.Server.Capacity.Learn(last);
        _sam.Pass(500);

        NewLimit().Beat();

        Assert.Equal(expected, _sam.Server.Capacity.Smallest);
    }

    [Fact]
    public void The_limit_is_written_once_and_only_when_the_state_has_a_quarter_of_it()
    {
        var limit = NewLimit();
        Tells(Bea, capacity: 7000);
        limit.Beat();

        Tells(Bea, capacity: 3);   // A quarter of it rounds down to the size of an empty store.
        limit.Beat();
        limit.Beat();

        var command = LeaderCommand.Decode(Assert.Single(_leader.Proposals.Take()).Payload.Span);
        Assert.Equal(new LeaderCommand(LeaderCommandKind.LimitMemory, 3), command);
    }

    private void Tells(ServerId peer, long capacity) =>
        _leader.Hears(peer, report => report with { Capacity = capacity });

    private MemoryLimit NewLimit() =>
        new(_sam.Server, _sam.Members, _leader.Followers, _leader.Applier, _leader.Proposals);
}
