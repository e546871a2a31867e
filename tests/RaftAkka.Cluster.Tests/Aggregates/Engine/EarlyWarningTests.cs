using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>What works today, but is hardly meant or will fail later, gets one warning.</summary>
public sealed class EarlyWarningTests : CartTest
{
    [Fact]
    public void A_command_and_an_answer_warn_once_at_half_of_their_limit()
    {
        End(Send(new Add(new string('a', 59_000))));
        ItemsOf();
        Assert.Empty(Log.Lines);

        End(Send(new Add(new string('b', 1_000))));
        ItemsOf();
        ItemsOf();
        Assert.Matches("^The answer to a GetItems .* limit is 120000", Assert.Single(Log.Lines));

        End(Send(new Add(new string('c', 61_000)), id: "bob"));
        Assert.Matches("^The Add .* limit is 120000", Log.Lines[1]);
    }

    [Fact]
    public void A_decision_and_a_message_warn_at_half_of_their_limits()
    {
        End(Send(new Spill(Events: 10, ItemLength: 100_000)));
        Execute(new Give("bob", new string('a', 32_000)));
        Assert.Empty(Log.Lines);

        End(Send(new Spill(Events: 11, ItemLength: 100_000)));
        Execute(new Give("bob", new string('a', 33_000)));

        Assert.Collection(
            Log.Lines,
            line => Assert.Matches("^The decision for a Spill .* limit is 2097152", line),
            line => Assert.Matches("^A message or reminder of the decision for a Give .* is 65536", line));
    }

    [Theory]
    [InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void A_tuple_or_an_anonymous_object_is_refused_as_an_event(int form)
    {
        Start<Careless>();
        Caller = NewCaller<Careless>();

        Fails(Send(new Keep(form)), AggregateFailure.Faulted);

        Assert.Equal(1, End(Send(new Keep(0))));
    }

    [Fact]
    public void Each_object_of_a_disposable_class_is_disposed_once()
    {
        Start<Closing>();
        AddEach("a", "b", "c", "d");
        Fails(Send(new Err(Mistake.Throws)), AggregateFailure.Faulted);
        Start<ClosingLater>();
        ItemsOf();

        Assert.NotEmpty(Provider.Calls);
        Assert.All(Provider.Calls, call => Assert.True(call.End.Task.IsCompleted));
    }

    internal sealed record Keep(int Form) : ICommand<int>;

    private sealed class Careless : Aggregate<Contents>
    {
        public Careless() : base(new Contents([])) => Handle<Keep, int>((_, keep) => Store(keep.Form switch
        {
            0 => new Added([]),
            1 => (1, "a"),
            2 => Tuple.Create(1, "a"),
            3 => KeyValuePair.Create(1, "a"),
            _ => (object)new { Amount = 1 },
        }).ThenAnswer(after => after.Items.Count));

        protected override Contents Apply(Contents state, object stored) => new(state.Items.Add(""));
    }

    private sealed class Closing : Cart, IDisposable
    {
        private readonly TaskCompletionSource _life = new();

        public Closing(Provider provider) => provider.Calls.Add(("", null!, _life));

        public void Dispose() => _life.SetResult();
    }

    private sealed class ClosingLater : Cart, IAsyncDisposable
    {
        private readonly TaskCompletionSource _life = new();

        public ClosingLater(Provider provider) => provider.Calls.Add(("", null!, _life));

        public ValueTask DisposeAsync()
        {
            _life.SetResult();
            return default;
        }
    }
}
