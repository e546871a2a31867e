using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

/// <summary>A unit test must not pass a decision that production refuses.</summary>
public sealed class UnitTestCheckTests
{
    private readonly AggregateTest<int> _show = new(() => new Show());

    internal interface IProvider
    {
        bool TakesVouchers { get; }
    }

    [Theory]
    [InlineData("1200 messages", "has 1200 messages and changes of reminders; the limit is 1000")]
    [InlineData("unhandled", "Buyer has no handler for the")]
    [InlineData("long id", "256")]
    [InlineData("reserved name", "$from/")]
    [InlineData("long name", "1024")]
    [InlineData("endless delay", "0 to 100 years")]
    [InlineData("65537 events", "has 65537 events")]
    [InlineData("long refusal", "The refusal has 120002 bytes")]
    public async Task A_decision_that_production_refuses_fails_and_changes_nothing(string what, string text)
    {
        var failure = await Assert.ThrowsAnyAsync<ArgumentException>(() => _show.ExecuteAsync(new Do(what)));

        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.Equal((0, 0, 0), (_show.State, _show.Messages.Count, _show.Reminders.Count));
    }

    [Fact]
    public async Task Headers_that_no_caller_can_send_fail()
    {
        _show.Headers = new() { ["user"] = new string('a', 1021) };

        await Assert.ThrowsAsync<ArgumentException>(() => _show.ExecuteAsync(new Do("1000 messages")));
    }

    [Theory, InlineData("1000 messages", 1000), InlineData("voucher", 1)]
    public async Task A_decision_that_production_may_store_passes(string what, int messages)
    {
        await _show.ExecuteAsync(new Do(what));

        Assert.Equal(messages, _show.Messages.Count);
    }

    internal sealed record Do(string What) : ICommand;

    internal sealed class Show : Aggregate<int>
    {
        public Show() : base(0)
        {
            Handle<Do>((_, command) => Decide(command.What));
            HandleMessage<string>((_, _) => NoChanges);
        }

        protected override int Apply(int state, object stored) => state + 1;

        private Decision Decide(string what) => what switch
        {
            "1000 messages" => Refund(1000),
            "1200 messages" => Refund(1200),
            "unhandled" => Store("canceled").Send<Buyer>("ann", 7),
            "voucher" => Send<ChoosyBuyer>("ann", 7),
            "long id" => Send<Buyer>(new string('a', 257), "refund"),
            "reserved name" => CancelReminder("$from/x"),
            "long name" => CancelReminder(new string('a', 1025)),
            "endless delay" => ScheduleReminder("end", "end", Timeout.InfiniteTimeSpan),
            "65537 events" => Store(Enumerable.Repeat("sold", 65_537)),
            _ => Refuse("no", new string('a', 120_000)),
        };

        private Changes Refund(int buyers) => Enumerable.Range(0, buyers)
            .Aggregate(Store("canceled"), (changes, buyer) => changes.Send<Buyer>($"{buyer}", "refund"));
    }

    internal sealed class Buyer : Aggregate<int>
    {
        public Buyer(IProvider provider) : base(0)
        {
            ArgumentNullException.ThrowIfNull(provider);
            HandleMessage<string>((_, _) => NoChanges);
        }

        protected override int Apply(int state, object stored) => state;
    }

    /// <summary>Only its real service knows which handlers it has.</summary>
    internal sealed class ChoosyBuyer : Aggregate<int>
    {
        public ChoosyBuyer(IProvider provider) : base(0)
        {
            if (provider.TakesVouchers) HandleMessage<int>((_, _) => NoChanges);
        }

        protected override int Apply(int state, object stored) => state;
    }
}
