using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Pattern;
using Akka.TestKit;
using RaftAkka.Cluster.Tests.Reminders;
using static RaftAkka.Cluster.Tests.Erasing.WordBook;

namespace RaftAkka.Cluster.Tests.Erasing;

/// <summary>A sharded entity erases its own id.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SelfEraseTests(ShardingSystem node) : IClassFixture<ShardingSystem>
{
    private readonly TestProbe _user = node.CreateTestProbe();
    private readonly string _id = $"{Guid.NewGuid():N}";
    private IActorRef _region = ActorRefs.Nobody;

    [Theory]
    [InlineData("plain", "Become")]
    [InlineData("plain", "never switching back")]
    [InlineData("plain", "after a write")]
    [InlineData("plain", "from an async handler")]
    [InlineData("plain", "to an async handler")]
    [InlineData("plain", "WhenAll")]
    [InlineData("plain", "with others and a purge")]
    [InlineData("plain", "continuing on a thread of the TestKit")]
    [InlineData("plain", "throwing afterwards")]
    [InlineData("plain", "piped to the caller")]
    [InlineData("supervised", "Become")]
    public void It_answers_and_the_next_state_gets_the_waiting_commands_in_order(string kind, string way)
    {
        StartWithOldWord(kind);

        Send(new Forget(way), new Read(), new Write("a"), new Write("b"), new Write("c"));

        Assert.Equal(["gone", "", "a", "ab", "abc"], _user.ReceiveN(5, Patience.Limit));
    }

    [Theory]
    [InlineData("plain", "caller in a field", "")]
    [InlineData("plain", "left to the next state", "")]
    [InlineData("plain", "Persist", "gone")]
    [InlineData("plain", "PersistAsync", "gone")]
    public void It_answers_and_keeps_only_what_it_stores_for_the_result(string kind, string way, string kept)
    {
        StartWithOldWord(kind);

        Send(new Forget(way));
        _user.ExpectMsg("gone");
        Send(new Write("new"));

        _user.ExpectMsg($"{kept}new");
        _user.Send(node.Sys.ActorOf(WordBook.Props(_id)), new Read());
        _user.ExpectMsg($"{kept}new");
    }

    [Theory]
    [InlineData("Passivate"), InlineData("Stop")]
    public void It_answers_and_then_ends_if_it_wants_to(string way)
    {
        StartWithOldWord("plain");
        var entity = _user.Watch(_user.LastSender);

        Send(new Forget(way));

        _user.ExpectMsg("gone");
        _user.ExpectTerminated(entity);
    }

    [Fact]
    public void After_an_erase_that_has_failed_it_keeps_its_state()
    {
        StartWithOldWord("plain");

        Send(new Forget("canceled"), new Write("new"));

        Assert.Equal(["failed", "oldnew"], _user.ReceiveN(2, Patience.Limit));
    }

    [Fact]
    public async Task No_command_of_a_steady_stream_is_lost_or_reaches_the_erased_state()
    {
        StartWithOldWord("plain");

        var answer = _region.Ask<string>(new ShardingEnvelope(_id, new Forget("Become")), Patience.Limit);
        var sent = 0;
        for (; sent < 5000 && !answer.IsCompleted; sent++) await Task.Run(() => Send(new Read()));

        Assert.Equal("gone", await answer);
        Assert.All(_user.ReceiveN(sent, Patience.Limit), words => Assert.Equal("", words));
    }

    private static Props PropsOf(string kind, string id) => kind switch
    {
        "plain" => Akka.Actor.Props.Create(() => new ForgetfulActor(id)),
        _ => BackoffSupervisor.Props(
            Backoff.OnStop(PropsOf("plain", id), "child", Patience.Limit, Patience.Limit, 0, -1)),
    };

    private void StartWithOldWord(string kind)
    {
        var sharding = ClusterSharding.Get(node.Sys);
        _region = sharding.Start(kind, id => PropsOf(kind, id), sharding.Settings, Extractor);
        Send(new Write("old"));
        _user.ExpectMsg("old");
    }

    private void Send(params object[] commands)
    {
        foreach (var command in commands) _user.Send(_region, new ShardingEnvelope(_id, command));
    }
}
