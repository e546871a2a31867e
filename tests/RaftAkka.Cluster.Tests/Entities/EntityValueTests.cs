using System.Collections.Immutable;
using Akka.Actor;
using RaftAkka.Cluster.Entities;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>A value arrives as it was sent, or the request fails.</summary>
[Collection(nameof(TwoNodes))]
public sealed class EntityValueTests(TwoNodes nodes)
{
    [Theory]
    [InlineData("answer", "Outcome._error"), InlineData("tell", "Outcome._error")]
    [InlineData("pipe", "Outcome._error"), InlineData("success", "Outcome._error")]
    [InlineData("nested", "Report.Outcomes[0]._error")]
    public async Task An_answer_that_would_change_fails_between_nodes_and_warns_within_one(
        string command, string member)
    {
        var (near, far) = await StartAsync(nodes.Home);

        await AskAsync(near, command);
        await AskAsync(near, command);
        var failure = await FailAsync(far, command);

        Assert.Equal(EntityFailure.Faulted, failure.Failure);
        Assert.Contains(member, failure.Message);
        Assert.Contains("ReadBack", failure.Message);
        Assert.Single(nodes.Home.LinesWith($"changes {member}"));
    }

    [Fact]
    public async Task A_command_that_would_change_runs_only_within_one_node()
    {
        var (near, far) = await StartAsync(nodes.Home);
        var command = new Note(Outcome.Fail("no"));

        var failure = await FailAsync(far, command);

        Assert.Equal(EntityFailure.Rejected, failure.Failure);
        Assert.Contains("Note.Outcome._error", failure.Message);
        Assert.Contains("ReadBack", failure.Message);
        Assert.Equal(1, await AskAsync(near, command));
        Assert.Equal(2, await AskAsync(far, new Note(default)));
    }

    [Fact]
    public async Task The_switch_lets_such_values_travel()
    {
        await using var home = new EntityNode("akka.persistence.journal.raft.read-back = off");
        var (_, far) = await StartAsync(home);

        Assert.Equal(1, await AskAsync(far, new Note(Outcome.Fail("no"))));
        Assert.Equal(default(Outcome), await AskAsync(far, "answer"));
    }

    [Fact]
    public async Task An_exception_arrives_as_itself_or_as_a_failure_with_its_text()
    {
        var (near, far) = await StartAsync(nodes.Home);

        await Assert.ThrowsAsync<LimitException>(() => AskAsync(near, "own exception"));
        Assert.Contains("The limit is 5.", (await FailAsync(far, "own exception")).Message);
        await Assert.ThrowsAsync<ArgumentException>(() => AskAsync(far, "known exception"));
        Assert.Equal(EntityFailure.Refused, (await FailAsync(far, "refuse")).Failure);
    }

    [Fact]
    public async Task A_null_answer_fails_alike_on_each_node()
    {
        var (near, far) = await StartAsync(nodes.Home);

        Assert.Contains("Its answer is null", (await FailAsync(near, "null")).Message);
        Assert.Contains("Its answer is null", (await FailAsync(far, "null")).Message);
    }

    [Fact]
    public async Task Ordinary_values_travel_both_ways_also_for_a_plain_Ask()
    {
        var (_, far) = await StartAsync(nodes.Home);
        var sent = new Ordinary(
            far, far.Path, [far], new() { ["a"] = 1.50m }, [1, 2], DateTimeOffset.UnixEpoch,
            new Uri("http://localhost/"), (0.1f, DayOfWeek.Friday), new Note(default), [1], [[]]);

        Assert.Equal(sent.Prices, ((Ordinary)await AskAsync(far, sent)).Prices);
        Assert.Equal(far, (await far.Ask<Ordinary>(sent, Patience.Limit)).Actor);
    }

    private static Task<object> AskAsync(IActorRef entity, object command) =>
        entity.AskEntityAsync<object>(command, Patience.Limit);

    private static Task<EntityException> FailAsync(IActorRef entity, object command) =>
        Assert.ThrowsAsync<EntityException>(() => AskAsync(entity, command));

    private async Task<(IActorRef Near, IActorRef Far)> StartAsync(EntityNode home)
    {
        var near = home.System.ActorOf(Props.Create(() => new Clerk()));
        return (near, await nodes.Other.ReachAsync(home, near));
    }

    private sealed record Note(Outcome Outcome);

    private sealed record Report(List<Outcome> Outcomes);

    private sealed record Ordinary(
        IActorRef Actor, ActorPath Path, HashSet<IActorRef> Actors, Dictionary<string, decimal> Prices,
        ImmutableList<long> Numbers, DateTimeOffset Time, Uri Link, (float, DayOfWeek) Pair, object Any,
        byte[] Bytes, List<string[]> Nested);

    private sealed class LimitException(int limit) : Exception($"The limit is {limit}.");

    private sealed class Clerk : PersistentEntity<int>
    {
        public Clerk() : base($"clerk-{Context.Self.Path.Name}", 0)
        {
            Command<Note>(_ => Store("noted"));
            Command<Ordinary>(Answer);
            Command<string>(text => text == "tell", _ => Sender.Tell(Outcome.Fail("no")));
            Command<string>(text => text == "pipe", _ => Task.Run(() => Outcome.Fail("no")).PipeTo(Sender));
            Command<string>(text => text == "refuse", RefuseCommand);
            Command<string>(text => Answer(text switch
            {
                "answer" => Outcome.Fail("no"),
                "success" => new Status.Success(Outcome.Fail("no")),
                "nested" => new Report([Outcome.Fail("no")]),
                "own exception" => new Status.Failure(new LimitException(5)),
                "known exception" => new Status.Failure(new ArgumentException("Wrong.", nameof(text))),
                _ => null!,
            }));
        }

        protected override int Apply(int state, object stored) => state + 1;
    }
}

/// <summary>A library's result, of which Akka's JSON makes a success.</summary>
internal readonly struct Outcome
{
    private readonly string? _error;

    private Outcome(string error) => _error = error;

    public bool IsError => _error is not null;

    public static Outcome Fail(string error) => new(error);
}
