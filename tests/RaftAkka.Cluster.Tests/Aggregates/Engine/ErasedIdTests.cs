using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.State;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The retries, late copies and messages that reach an id after its erase.</summary>
public sealed class ErasedIdTests : CartTest
{
    public ErasedIdTests() => Journal.Apply(new AdoptCatalog());

    private MessageClient Messages => new(() => Journal.Client);

    private bool HasAnn
    {
        get
        {
            using var view = Journal.OpenView();
            return IdRecord.Find(view, Ann) is not null;
        }
    }

    [Fact]
    public void A_retry_does_not_run_again_at_the_old_home_at_another_or_in_a_new_life()
    {
        AddEach("tea");

        Erase();

        Fails(Send(new Add("tea"), "tea"), AggregateFailure.DoneWithoutAnswer, "erased");
        AtRival(() => Fails(Send(new Add("tea"), "tea"), AggregateFailure.DoneWithoutAnswer));
        Assert.False(HasAnn);
        AddEach("jam");
        Fails(Send(new Add("tea"), "tea"), AggregateFailure.DoneWithoutAnswer);
        Assert.Equal(["jam"], ItemsOf());
    }

    [Fact]
    public void A_retry_calls_no_service_again()
    {
        Start<PayingCart>();
        var first = Send(new Pay("tea"), "payment");
        Pass(seconds: 0);
        EndCall();
        End(first);

        Erase();

        Fails(Send(new Pay("tea"), "payment"), AggregateFailure.DoneWithoutAnswer);
        Assert.Single(Provider.Calls);
    }

    [Fact]
    public void A_late_copy_of_a_call_without_a_key_does_not_bring_the_data_back()
    {
        AggregateRequest? late = null;
        OnTheWay = request =>
        {
            late ??= request with { };
            return request;
        };
        End(Send(new Add("ann@example.com")));
        Erase();

        Do(() => Shard.Receive(late!, reply => Replies.Add(reply.Outcome)));

        Assert.Equal(AggregateFailure.DoneWithoutAnswer, Assert.IsType<Failed>(Replies[^1]).Failure);
        Assert.False(HasAnn);
    }

    [Fact]
    public void A_refused_command_stays_refused_although_the_empty_id_would_take_it()
    {
        AddEach("tea");
        Fails(Send(new Add("tea"), "again"), AggregateFailure.Refused);

        Erase();

        Assert.Equal("erased", Fails(Send(new Add("tea"), "again"), AggregateFailure.Refused).Code);
        Assert.Empty(ItemsOf());
    }

    [Fact]
    public void A_message_is_parked_with_its_cure_and_a_retry_delivers_it_after_a_restart()
    {
        EraseAndGive("jam", "oil");

        Notify(Pending());
        Assert.Equal([MessageState.Parked, MessageState.Pending], List().Select(one => one.State));
        Assert.Equal(MessageCommands.ErasedError, List()[0].LastError);
        Assert.False(HasAnn);

        Retry();
        Journal.Reopen();
        Start<Cart>();
        Notify(Pending());
        Assert.Equal(["jam", "oil"], ItemsOf());
    }

    [Fact]
    public void A_parked_message_stays_parked_when_a_command_uses_the_id_again_and_new_ones_arrive()
    {
        EraseAndGive("jam");
        Notify(Pending());

        AddEach("new");
        Execute(new Give("ann", "oil"), id: "cy");
        Notify(Pending());

        Assert.Equal(["new", "oil"], ItemsOf());
        Assert.Equal(MessageState.Parked, Assert.Single(List()).State);
    }

    [Fact]
    public void An_outdated_state_parks_nothing()
    {
        EraseAndGive("jam");
        Assert.Empty(ItemsOf());
        AtRival(() => AddEach("new"));

        Notify(Pending());

        Assert.Equal(["new", "jam"], ItemsOf());
    }

    [Fact]
    public void A_retried_message_that_fails_is_not_parked_again_not_even_by_a_rivals_late_report()
    {
        EraseAndGive("bad");
        Notify(Pending());
        Retry();

        var late = new MessageEdit(MessageAction.ParkAfterErase, Pending()[0]) { Count = 1 };
        Journal.Apply(new ChangeMessages(MessageEdit.Encode([late]), Clock.GetUtcNow().UtcTicks));
        Notify(Pending());

        Assert.Equal(MessageState.Failing, Assert.Single(List()).State);
    }

    [Fact]
    public void A_parked_message_keeps_its_error_when_its_sender_is_erased_too()
    {
        EraseAndGive("jam");
        Notify(Pending());

        Erase("bob");

        Assert.Equal(MessageCommands.ErasedError, Assert.Single(List()).LastError);
    }

    [Fact]
    public void A_reminder_from_outside_is_parked_and_one_of_a_new_command_runs()
    {
        Execute(new Remind("old", "jam"));
        var outside = Pending()[0] with { Key = "outside", Writer = null };
        Erase();
        Journal.Apply(new ChangeReminders(ReminderEdit.Encode([new(ReminderAction.Schedule, outside)])));
        Notify(Pending());

        Execute(new Remind("own", "oil"));
        Notify(Pending());

        Assert.Equal(["oil"], ItemsOf());
        Assert.Equal(("outside", MessageState.Parked), List().Select(one => (one.Key, one.State)).Single());
    }

    [Fact]
    public void A_class_that_drops_them_runs_no_handler_and_leaves_no_id()
    {
        Start<DroppingCart>();
        EraseAndGive("bad");

        Notify(Pending());

        Assert.Empty(Pending());
        Assert.False(HasAnn);
    }

    [Fact]
    public void A_class_that_handles_them_knows_of_the_erase_until_its_next_event()
    {
        Start<HandlingCart>();
        AddEach("tea");
        Erase();

        Deliver("");
        Assert.False(HasAnn);
        Deliver("jam");
        Deliver("oil");

        Assert.Equal(["jam True", "oil False"], ItemsOf());
        Assert.Empty(Pending());

        void Deliver(string item)
        {
            Execute(new Give("ann", item, IsMailed: true), id: "bob");
            Notify(Pending());
        }
    }

    [Fact]
    public async Task A_unit_test_parks_drops_and_handles_as_production_does()
    {
        var (parking, dropping, handling) = (Erased<Cart>(), Erased<DroppingCart>(), Erased<HandlingCart>());

        var parked =
            await Assert.ThrowsAsync<InvalidOperationException>(() => parking.DeliverAsync(new Gift("jam")));
        await dropping.DeliverAsync(new Gift("jam"));
        await handling.DeliverAsync(new Parcel("jam"));

        Assert.Contains("MessagesAfterErase", parked.Message, StringComparison.Ordinal);
        Assert.Equal((true, 0), (dropping.IsErased, dropping.Version));
        Assert.Equal((false, 2), (handling.IsErased, handling.Version));
        Assert.Equal(["jam True"], handling.State.Items);

        static AggregateTest<Contents> Erased<TCart>()
            where TCart : Cart, new() =>
            new AggregateTest<Contents>(() => new TCart()).Given(new Added(["tea"])).GivenErase();
    }

    private void Erase(string id = "ann") => Assert.IsType<EraseContinues>(
        Journal.Apply(new EraseWithRecipients(DirectJournal.Name($"cart-{id}"), [$"cart/{id}"])));

    private void EraseAndGive(params string[] items)
    {
        AddEach("tea");
        Erase();
        foreach (var item in items) Execute(new Give("ann", item), id: "bob");
    }

    private List<MessageInfo> List() => End(DirectJournal.ListAsync(Messages.ListAsync()));

    private void Retry() => Assert.True(End(Messages.RetryAsync("cart/ann", Pending()[0].Key)));
}

internal sealed class DroppingCart : Cart
{
    protected override ErasedIdMessages MessagesAfterErase => ErasedIdMessages.Drop;
}

internal sealed class HandlingCart : Cart
{
    public HandlingCart() => HandleMessage<Parcel>(
        (_, parcel, context) => parcel.Item is "" ? NoChanges : Put($"{parcel.Item} {context.IsErased}"));

    protected override ErasedIdMessages MessagesAfterErase => ErasedIdMessages.Handle;
}
