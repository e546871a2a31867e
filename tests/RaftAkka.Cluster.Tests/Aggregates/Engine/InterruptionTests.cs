using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>
/// A shard stops, or the journal fails. An attempt is in doubt exactly if it may be stored.
/// </summary>
public sealed class InterruptionTests : CartTest
{
    private IEnumerable<string> Kinds => Replies.Select(reply => reply.GetType().Name);

    [Fact]
    public void A_failed_write_says_whether_it_may_be_stored()
    {
        Journal.NextFailure = new CommandNotAppliedException("No leader.");
        Link.LosesNextReply = true;

        Assert.Equal("ReadOutcomes StoreDecisions", RequestsOf(() => Do(() => _ = Send(new Add("tea")))));
        Pass(seconds: 0.1);

        Assert.Equal(["Postponed", "InDoubt", "Answered"], Kinds);
    }

    [Fact]
    public void An_exception_does_not_share_the_doubt_of_the_write_beside_it()
    {
        Link.LosesNextReply = true;

        _ = Send(new Add("tea"));

        Fails(Send(new Err(Mistake.Throws)), Faulted, "This call has stored nothing.");
    }

    [Fact]
    public void A_write_that_outlasts_its_callers_time_is_never_reported_as_not_stored()
    {
        Link.HoldNext<StoreDecisions>();
        var call = Send(new Add("tea"));

        Pass(seconds: 31);

        Fails(call, OutcomeUnknown);
        Assert.Empty(Replies);
    }

    [Fact]
    public void A_slow_lookup_after_an_exception_is_no_hanging_handler()
    {
        End(Send(new AddAt(0, "tea"), "k"));
        var lookup = Link.HoldNext<ReadOutcomes>();
        var retry = Send(new AddAt(0, "tea"), "k");

        Pass(seconds: 11);
        Do(lookup);

        Assert.Equal(1, End(retry));
    }

    [Fact]
    public void A_stop_leaves_only_the_open_write_in_doubt()
    {
        var write = Link.HoldNext<StoreDecisions>();
        Do(() => _ = Send(new Add("tea")));
        _ = Send(new Add("jam"));

        Shard.Stop();
        Assert.Equal(0, Shard.Count);
        Do(write);

        Assert.Equal(["Postponed", "InDoubt"], Kinds);
    }

    [Fact]
    public void A_stop_cancels_a_handler_and_nothing_is_stored_afterwards()
    {
        Start<PayingCart>();
        Execute(new Give("bob", "oil"));
        Do(() => _ = Send(new Pay("tea")));

        Shard.Stop();
        EndCall();
        _ = Send(new Add("jam"));
        Notify(Pending());

        Assert.True(Provider.Calls[0].Context.CancellationToken.IsCancellationRequested);
        Assert.Equal(["Answered", "Postponed", "Postponed"], Kinds);
        Assert.Single(Link.Writes);
    }

    [Fact]
    public void A_load_that_ends_after_a_stop_leads_to_no_write()
    {
        Start<PayingCart>();
        var load = Link.HoldNext<ReadOutcomes>();
        Do(() => _ = Send(new Add("tea")));

        Shard.Stop();
        Do(load);

        Assert.Equal(["Postponed"], Kinds);
        Assert.Empty(Link.Writes);
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public void A_hand_off_waits_for_each_open_round_and_begins_no_other(bool readEndsFirst)
    {
        Execute(new Give("cy", "oil"));
        AddEach("a");
        var due = Pending()[0];
        var (write, read) = (Link.HoldNext<StoreDecisions>(), Link.HoldNext<ReadIdStatus>());
        Do(() => _ = (Send(new Add("b")), Ask(new GetItems())));
        _ = Send(new Add("c"));
        Shard.Receive(new DueNotice("cy", due.Key, due.Token, due.Due));
        Replies.Clear();

        var drained = Shard.DrainAsync();

        Assert.Equal(["Postponed"], Kinds);
        Do(readEndsFirst ? read : write);
        Assert.False(drained.IsCompleted);
        Do(readEndsFirst ? write : read);
        Assert.True(drained.IsCompleted);
        Assert.Single(Pending());
    }

    [Fact]
    public void A_hand_off_returns_a_command_that_would_be_decided_again()
    {
        var write = Link.HoldNext<StoreDecisions>();
        Do(() => _ = Send(new Add("tea")));
        AtRival(() => AddEach("jam"));

        _ = Shard.DrainAsync();
        Do(write);

        Assert.Equal(["Answered", "Postponed"], Kinds);
    }

    [Fact]
    public void An_idle_shard_is_handed_off_at_once()
    {
        AddEach("tea");

        Assert.True(Shard.DrainAsync().IsCompleted);
    }

    [Fact]
    public void Only_a_lasting_failure_of_a_read_fails_its_call()
    {
        Link.BeforeNext<ReadOutcomes>(() => throw new QueryFailedException("Never.") { IsFinal = true });
        Assert.Equal("ReadOutcomes", RequestsOf(() => Fails(Send(new Add("tea")), Faulted, "Never.")));

        Link.BeforeNext<ReadOutcomes>(() => throw new QueryFailedException("Not now."));
        var query = Ask(new GetItems());
        Pass(seconds: 0.1);

        Assert.Empty(End(query));
    }

    [Fact]
    public void An_instance_that_stops_leaves_its_failures_to_another()
    {
        IsStopping = true;
        Journal.NextFailure = new CommandNotAppliedException("Closed.") { Kind = FailureKind.Permanent };

        Do(() => _ = (Send(new Add("tea")), Send(new Err(Mistake.Throws), id: "bob")));

        Assert.Equal(["Postponed", "Postponed"], Kinds);
    }
}
