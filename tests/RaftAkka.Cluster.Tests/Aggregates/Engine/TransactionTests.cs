using System.Runtime.Serialization;
using Akka.Configuration;
using Akka.Persistence.Journal;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

public sealed class TransactionTests : CartTest
{
    [Fact]
    public void No_answer_or_refusal_leaves_before_its_write_and_no_query_sees_that()
    {
        var hold = new TaskCompletionSource();
        Link.Hold = hold.Task;

        var (first, second) = (Send(new Add("tea")), Send(new Add("tea")));
        Pass(seconds: 5);

        Assert.False(first.IsCompleted || second.IsCompleted);
        Assert.Empty(ItemsOf());
        Do(hold.SetResult);
        Assert.Equal(1, End(first));
        var refusal = Fails(second, Refused);
        Assert.Equal(("twice", "The cart has tea."), (refusal.Code, refusal.Message));
    }

    [Fact]
    public void A_write_that_the_journal_rejects_is_no_success()
    {
        Journal.LevelOfMembers = 4;

        Fails(Send(new Add("tea")), Faulted, "A member is older. This call has stored nothing.");

        Assert.Empty(ItemsOf());
        Assert.Empty(Journal.Dump());
    }

    [Fact]
    public void A_write_that_is_not_applied_for_now_is_tried_again()
    {
        Journal.NextFailure = new CommandNotAppliedException("No leader.");

        var call = Send(new Add("tea"));
        Pass(seconds: 0.1);

        Assert.Equal(1, End(call));
    }

    [Fact]
    public void Waiting_commands_share_writes_and_each_gets_its_own_answer()
    {
        var calls = Enumerable.Range(1, 600).Select(number => Send(new Add($"{number}"))).ToList();

        Assert.Equal(Enumerable.Range(1, 600), calls.Select(End));
        Assert.Equal([512, 88], Link.Writes);
    }

    [Fact]
    public void Large_decisions_are_spread_over_writes()
    {
        var large = new AddAll([new string('x', 100_000)]);

        var calls = Enumerable.Range(1, 25).Select(_ => Send(large)).ToList();

        Assert.Equal(Enumerable.Range(1, 25), calls.Select(End));
        Assert.Equal([20, 5], Link.Writes);
    }

    [Theory]
    [InlineData(Mistake.Throws, "IOException: It fails.")]
    [InlineData(Mistake.DropsStore, "has called Store, but has not returned")]
    [InlineData(Mistake.DropsSend, "has called Send, but has not returned")]
    [InlineData(Mistake.DropsRefusal, "has called Refuse, but has not returned")]
    [InlineData(Mistake.StoresAndRefuses, "A refusal stores nothing")]
    [InlineData(Mistake.StoresList, "is a collection")]
    [InlineData(Mistake.StoresUnstorable, "Unstorable")]
    [InlineData(Mistake.StoresUnapplied, "InvalidCastException")]
    [InlineData(Mistake.StoresTooMuch, "2 MiB")]
    [InlineData(Mistake.AnswersTooMuch, "the limit is 120000")]
    [InlineData(Mistake.SendsCommand, "Cart has no handler for the Add")]
    [InlineData(Mistake.SendsToNobody, "Unknown recipient")]
    [InlineData(Mistake.NamesReminderAsMessage, "begins with $from/")]
    [InlineData(Mistake.SendsInAnswer, "has called Send outside its handler")]
    [InlineData(Mistake.SendsUnhandled, "Cart has no handler for the Add")]
    [InlineData(Mistake.StoresIgnored, "Add.User has a value")]
    [InlineData(Mistake.SendsIgnored, "Add.User has a value")]
    [InlineData(Mistake.SendsToLongId, "the limit is 256")]
    [InlineData(Mistake.SendsToAbsentClass, "AddAggregate<LoudCart>")]
    public void A_mistake_stores_nothing_and_fails_no_other_command(Mistake mistake, string text)
    {
        var (before, wrong, after) =
            (Send(new Add("tea")), Send(new Err(mistake), "k"), Send(new Add("jam")));

        Fails(wrong, Faulted, text);

        Assert.Equal((1, 2), (End(before), End(after)));
        Assert.Empty(Pending());
        Assert.Equal(3, End(Send(new Add("oil"), "k")));
    }

    [Fact]
    public void Neither_the_caller_nor_Apply_can_change_what_is_stored()
    {
        Start<GreedyCart>();
        List<string> items = ["tea", "jam"];

        var call = Send(new AddAll(items));
        items.Add("oil");

        Assert.Equal(2, End(call));
        Start<Cart>();
        Assert.Equal(["tea", "jam"], ItemsOf());
    }

    [Fact]
    public void Bad_input_fails_at_its_caller()
    {
        Fails(Send(new Add("tea") { User = "ann" }), Invalid, "Add.User has a value");
        Fails(Send(new Add(new string('x', 120_000))), Invalid, "the limit is 120000");
        Fails(Send(new Add("tea"), key: ""), Invalid, "key is empty");
        Fails(Send(new Add("tea"), key: new string('k', 129)), Invalid, "the limit is 128");
        Fails(Send(new Add("tea"), id: ""), Invalid, "id is empty");
        Fails(Send(new Add("tea"), id: new string('a', 257)), Invalid, "the limit is 256");
        Fails(Send(new Add("tea"), id: "\ud800"), Invalid, "no valid Unicode");

        Assert.Equal(0, Journal.Queries);
    }

    [Fact]
    public void A_command_of_a_later_release_fails_at_once_and_names_its_member()
    {
        var later = new TypedBytes(nameof(Add), """{"Item":"tea","Colour":"red"}"""u8.ToArray());
        OnTheWay = request => request with { Body = later };

        Fails(Send(new Add("tea")), Invalid, "Colour");
    }

    [Fact]
    public void The_events_and_messages_of_one_decision_keep_their_order()
    {
        Assert.Null(End(Send(new Spill(Events: 2, Messages: 3))));

        Notify(Pending());

        Assert.Equal(2, ItemsOf().Count);
        Assert.Equal(["0", "1", "2"], ItemsOf("bob"));
    }

    [Fact]
    public void A_refusal_or_an_answer_that_would_not_arrive_whole_is_a_fault()
    {
        Fails(Send(new Deny(TypedBytes.BytesMax)), Refused);
        Fails(Send(new Deny(TypedBytes.BytesMax + 1)), Faulted, "Shorten its reason");
        Fails(Ask(new GetIgnored()), Faulted, "Add.User has a value");
    }

    [Fact]
    public void Slow_handlers_share_a_write_for_only_fifty_milliseconds()
    {
        Start<PayingCart>();
        Pass(seconds: 1);
        Provider.Block = () => Pass(seconds: 0.025);

        End(Task.WhenAll(Enumerable.Range(0, 5).Select(_ => Send(new Weigh("tea")))));

        Assert.Equal([3, 2], Link.Writes);
    }

    [Fact]
    public void After_a_refused_write_its_commands_go_alone_and_later_ones_share_again()
    {
        Journal.NextFailure = new NotPermittedException("Not to bob.");
        Link.BeforeNext<StoreDecisions>(() => _ = (Send(new Add("c")), Send(new Add("d"))));

        End(Task.WhenAll(Send(new Add("a")), Send(new Add("b"))));

        Assert.Equal(["a", "b", "c", "d"], ItemsOf());
        Assert.Equal([2, 1, 1, 2], Link.Writes);
    }

    [Fact]
    public void An_event_that_needs_the_mender_is_refused_even_without_the_journals_check()
    {
        var payloads = new Payloads(Instance.System, defaultSerializer: null, readsBack: () => false);
        var codec = new EventCodec(payloads, EventAdapters.Create(Instance.System, Config.Empty), Clock);
        var empty = new CommittedState(new Contents([]), Revision: 0, Highest: 0, KnownOffset: 0);

        var thrown = Assert.Throws<SerializationException>(
            () => codec.EncodeAndApply(new Cart(), "cart-ann", empty, [new Beep(Reading.Fails)]));

        Assert.Matches("only reads back with the event mender", thrown.Message);
    }
}
