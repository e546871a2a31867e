using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A failure says what it is, and whether a retry may succeed.</summary>
public sealed class CallFailureTests : CartTest
{
    [Theory, InlineData("k"), InlineData(null)]
    public void On_a_full_disk_a_call_fails_at_once_and_its_handler_runs_once(string? key)
    {
        Start<PayingCart>();
        FillDisk();
        var paying = Send(new Pay("tea"), key);
        Pass(seconds: 0);

        EndCall();

        var failure = Fails(paying, Unavailable, "No room. This call has stored nothing.");
        Pass(seconds: 40);
        Assert.Equal((true, 1), (failure.IsTransient, Provider.Calls.Count));
        Assert.Empty(ItemsOf());
    }

    [Fact]
    public void A_full_disk_only_delays_a_message_and_advises_no_cancel()
    {
        Execute(new Give("bob", "tea"));
        FillDisk();
        Notify(Pending());
        Assert.DoesNotContain(Log.Lines, line => line.Contains("cancel", StringComparison.Ordinal));

        Link.BeforeEach = _ => Task.CompletedTask;
        Notify(Pending());

        Assert.Equal(["tea"], ItemsOf("bob"));
    }

    [Theory]
    [InlineData(nameof(Add), """{"Item":"tea","Colour":"red"}"""), InlineData("NewCommand", "{}")]
    [InlineData(nameof(Err), """{"Mistake":"NewValue"}""")]
    public void A_command_that_only_the_other_release_cannot_read_may_be_retried(string name, string json)
    {
        var unreadable = new TypedBytes(name, System.Text.Encoding.UTF8.GetBytes(json));
        OnTheWay = request => request with { Body = unreadable };

        Assert.True(Fails(Send(new Add("tea"), "k"), Invalid, "This instance can read it").IsTransient);
        Assert.True(Fails(Ask(new GetItems()), Invalid).IsTransient);

        OnTheWay = request => request;
        Assert.Equal(1, End(Send(new Add("tea"), "k")));
    }

    [Fact]
    public void A_command_whose_handler_only_the_other_release_lacks_may_be_retried()
    {
        var failure = Fails(Send(new Pay("tea")), Faulted, "Cart has no handler for the Pay");

        Assert.True(failure.IsTransient);
        Assert.Equal(Replies[0].Encode(), Outcome.Decode(Replies[0].Encode()).Encode());
    }

    [Fact]
    public void The_mistakes_of_a_caller_or_a_handler_are_not_transient()
    {
        AddEach("tea");

        AggregateCallException[] failures =
        [
            Fails(Send(new Add("tea")), AggregateFailure.Refused),
            Fails(Send(new Add("jam"), "tea"), KeyReused),
            Fails(Send(new Add("jam"), key: ""), Invalid), Fails(Send(new Err(Mistake.Throws)), Faulted),
            Fails(Send(new Err(Mistake.SendsCommand)), Faulted),
        ];

        Assert.All(failures, failure => Assert.False(failure.IsTransient, failure.Message));
    }

    [Fact]
    public void A_command_that_no_instance_can_read_is_not_transient()
    {
        Start<Picky>();
        Caller = NewCaller<Picky>();
        var command = new Perishable();
        OnTheWay = request =>
        {
            Perishable.HasExpired = true;
            return request;
        };

        Assert.False(Fails(Send(command), Invalid, "cannot read it").IsTransient);
    }

    [Fact]
    public void A_handlers_command_to_its_own_aggregate_fails_at_once_and_its_other_calls_work()
    {
        Start<PayingCart>();
        Caller = NewCaller(Services, mayHost: () => false);
        List<Task<int>> calls = [];
        Provider.Block = () =>
        {
            Provider.Block = () => { };
            calls = [Send(new Add("jam")), Send(new Add("oil"), id: "bob"), Ask(new Weigh(""))];
        };

        End(Send(new Weigh("tea")));

        Fails(calls[0], Invalid, "comes from a handler of that aggregate");
        End(Task.WhenAll(calls[1..]));
        Assert.Equal(["tea"], ItemsOf());
    }

    [Fact]
    public void Work_that_outlasts_its_handler_may_send_a_command_to_that_aggregate()
    {
        Start<PayingCart>();
        Caller = NewCaller(Services, mayHost: () => false);
        ExecutionContext? ofHandler = null;
        Provider.Block = () => ofHandler = ExecutionContext.Capture();
        End(Send(new Weigh("tea")));

        ExecutionContext.Run(ofHandler!, _ => End(Send(new Add("jam"))), state: null);

        Assert.Equal(["tea", "jam"], ItemsOf());
    }

    [Fact]
    public void A_handler_that_hangs_is_told_of_a_deadlock_and_of_its_own_calls()
    {
        Start<PayingCart>();
        var hanging = Send(new Pay("tea"));

        Pass(seconds: 11);

        Fails(hanging, Faulted, "await commands to each other's aggregates");
        Fails(hanging, Faulted, "the calls that it has made may still take effect");
    }

    [Fact]
    public void A_generic_type_is_named_as_in_code()
    {
        var failure = Fails(Send(new Unhandled<List<int>>()), Invalid);

        Assert.Matches("^The Unhandled<List<Int32>> for .* for the Unhandled<List<Int32>>", failure.Message);
    }

    private void FillDisk() => Link.BeforeEach = request => request is StoreDecisions
        ? throw new CommandNotAppliedException("No room.") { Kind = FailureKind.DiskReserved }
        : Task.CompletedTask;

    internal sealed record Unhandled<T> : ICommand<int>;

    /// <summary>Its constructor checks something that can change, as a time does.</summary>
    internal sealed record Perishable : ICommand<int>
    {
        public Perishable() => ObjectDisposedException.ThrowIf(HasExpired, this);

        public static bool HasExpired { get; set; }
    }

    private sealed class Picky : Cart
    {
        public Picky() => Handle<Perishable, int>((_, _) => Answer(1));
    }
}
