using RaftAkka.Cluster.Aggregates;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record ShowIn(string Guest) : ICommand<int>;

/// <summary>One of its handlers awaits, so its shards get no stand-in while an old home drains.</summary>
internal sealed class Usher : Aggregate<Seats>
{
    public Usher()
        : base(new Seats([]))
    {
        Handle<Book, int>((_, book) => Store(new SeatBooked(book.Guest)).ThenAnswer(all => all.Guests.Count));
        HandleAsync<ShowIn, int>(async (_, show, _) =>
        {
            await Task.Yield();
            return Store(new SeatBooked(show.Guest)).ThenAnswer(all => all.Guests.Count);
        });
    }

    protected override Seats Apply(Seats state, object stored) => state.With(stored);
}

/// <summary>Akka sends each step of a move once, and gives a move up only after 15 s.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class InterruptedMoveTests : InstancesTest
{
    // Less than the 9 s for which an old home may drain.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(8);

    private static readonly string[] Ids = [.. Enumerable.Range(0, 8).Select(id => $"{id}")];

    [Fact]
    public async Task The_old_home_serves_while_a_move_waits_for_a_lost_consent()
    {
        var first = await StartReadyAsync("akka.cluster.sharding.rebalance-interval = 200 ms");
        await ExecuteAsync(first, new Book("ann"), expected: 1);
        var second = await StartReadyAsync(LossyAdapter.Losing(LossyAdapter.BeginHandOffAck));
        await Within.Eventually("a move has begun", () => LossyAdapter.HasLost(second.System));

        await ExecuteAsync(first, new Book("bea"), expected: 2);
        await ExecuteAsync(second, new Book("cy"), expected: 3);
        await ExecuteAsync(second, new ShowIn("dan"), expected: 4);
    }

    [Fact]
    public async Task A_stand_in_serves_plain_commands_while_no_instance_runs_their_shard()
    {
        await StartReadyAsync("");
        var second = await StartReadyAsync(LossyAdapter.Losing(LossyAdapter.GetShardHome));

        await ExecuteAsync(second, new Book("ann"), expected: 1);

        Assert.True(LossyAdapter.HasLost(second.System));
    }

    private static async Task ExecuteAsync(AggregateApplication caller, ICommand<int> command, int expected)
    {
        var ushers = caller.ClientOf<Usher>();
        var answers = await Task.WhenAll(Ids.Select(id => ushers.ExecuteAsync(id, command)));
        Assert.All(answers, answer => Assert.Equal(expected, answer));
    }

    private async Task<AggregateApplication> StartReadyAsync(string settings)
    {
        var application = await StartAsync(
            services => services.AddAggregate<Usher>(
                "usher", options => (options.Shards, options.CallTimeout) = (2, CallTimeout)),
            settings);
        await Within.Eventually("it is ready", (await RegionOf<Usher>(application)).Caller.MayHost);
        return application;
    }
}
