using Akka.Actor;
using RaftAkka.Actors;
using RaftAkka.Client;
using RaftAkka.KeyValue.Actors;
using RaftAkka.Typed;

namespace RaftAkka.KeyValue.Tests.Actors;

/// <summary>A probe plays the cluster for code that uses tasks.</summary>
public sealed class PlayedClusterTests : TimerlessTestKit
{
    private StateMachineClient<Rename, int> Names => TestActor.AsStateMachineClient<Rename, int>();

    [Fact]
    public async Task A_query_gets_its_answer_or_null()
    {
        Assert.Equal("ann", await Play(Names.QueryAsync(new NameOf(1)), new NameOf(1), "ann"));
        Assert.Null(
            await Play(Names.QueryAsync(new NameOf(2)), new NameOf(2), new NullResult(new NameOf(2))));
    }

    [Fact]
    public async Task A_failure_is_thrown_as_it_is()
    {
        var full = new KeyValueRefusedException(KeyValueRefusal.StoreFull, "full");

        var put = Play(
            TestActor.AsKeyValueClient().PutAsync("a", "1"), new Put("a", "1"), new Status.Failure(full));

        Assert.Same(full, await Assert.ThrowsAsync<KeyValueRefusedException>(() => put));
    }

    [Fact]
    public async Task A_reply_of_the_wrong_type_names_the_right_one()
    {
        var call = Play(Names.ExecuteAsync(new Rename("bea")), new Rename("bea"), "ok");

        var mistake = await Assert.ThrowsAsync<InvalidOperationException>(() => call);
        Assert.Contains("Int32", mistake.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Calls_without_a_reply_end_as_they_do_with_a_cluster()
    {
        var brief = TimeSpan.FromMilliseconds(1);
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => Names.ExecuteAsync(new Rename("bea"), brief));
        await Assert.ThrowsAsync<QueryFailedException>(() => Names.QueryAsync(new NameOf(1), brief));

        using var stop = new CancellationTokenSource();
        var call = Names.ExecuteAsync(new Rename("bea"), cancellationToken: stop.Token);
        await stop.CancelAsync();
        Assert.True((await Assert.ThrowsAsync<CallCanceledException>(() => call)).OutcomeUnknown);
    }

    private Task<T> Play<T>(Task<T> call, object expected, object reply)
    {
        ExpectMsg(expected);
        LastSender.Tell(reply);
        return call;
    }

    public sealed record Rename(string Name);

    public sealed record NameOf(int Id) : IQuery<string?>;
}
