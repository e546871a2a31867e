using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Erasing;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class VersionTests : CopyTest
{
    public VersionTests()
    {
        Start<SignedCart>();
        StartReader<SignedCart>();
        Caller = NewCaller<SignedCart>();
    }

    [Fact]
    public void Each_command_of_one_write_knows_the_version_before_and_after_its_events()
    {
        AddEvents[] commands = [new(["a", "b"]), new([]), new(["c"])];

        var answers = End(Task.WhenAll(commands.Select(command => Send(command))));

        Assert.Equal(["0 to 2", "2 to 2", "2 to 3"], answers);
        Assert.Equal([3], Link.Writes);
    }

    [Fact]
    public void A_retry_gets_the_versions_of_its_first_attempt()
    {
        End(Send(new AddEvents(["a"]), "key"));
        AddEach("b");

        Assert.Equal("0 to 1", End(Send(new AddEvents(["a"]), "key")));
    }

    [Fact]
    public void A_query_knows_the_version_at_the_home_at_a_copy_and_after_a_load_from_a_snapshot()
    {
        AddEach("a");
        Assert.Equal("nobody at 1", End(AskHere(new Sign([]))));
        Execute(new AddPair("b", "c"));
        AddEach("d", "e");

        Assert.Equal("nobody at 4", End(AskHere(new Sign([]))));
        Assert.Equal(0, SentHome);
        Start<SignedCart>();
        Assert.Equal("nobody at 4", End(Ask(new Sign([]))));
    }

    [Fact]
    public void The_numbers_begin_again_after_an_erase_before_feature_level_7()
    {
        AddEach("a", "b");
        Journal.Apply(new EraseId(Ann));

        Assert.Equal("0 to 1", End(Send(new AddEvents(["c"]))));
    }

    [Fact]
    public async Task A_unit_test_sets_the_version_and_the_headers()
    {
        var cart = new AggregateTest<Contents>(() => new SignedCart()) { Version = 5 }.Given(new Added([]));
        Assert.Equal("6 to 8", await cart.ExecuteAsync(new AddEvents(["a", "b"])));

        cart.Headers = new() { ["user"] = "ann" };
        await cart.ExecuteAsync(new Sign(["later"]));
        cart.Headers = new() { ["user"] = "bob" };
        await cart.DeliverAsync(new Sign([]));
        await cart.FireReminderAsync("later");

        Assert.Equal(["a", "b", "ann at 8", "bob at 9", "ann at 10"], cart.State.Items);
        Assert.Equal("nobody at 11", await cart.QueryAsync(new Sign([])));
    }
}
