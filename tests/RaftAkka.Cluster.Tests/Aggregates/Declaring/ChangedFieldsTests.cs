using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class ChangedFieldsTests
{
    [Fact]
    public void Each_field_that_a_handler_or_Apply_changes_stops_the_start() => Assert.StartsWith(
        "Forgetful changes data in its own fields: Last, _applied, _awaited, _calls, _seen. ",
        ReplayCheckTests.RefusalOf(typeof(Forgetful)));

    [Fact]
    public void Services_and_tables_that_only_the_constructor_fills_are_fine() =>
        Assert.Null(ReplayCheckTests.RefusalOf(typeof(Tidy)));

    [Fact]
    public void A_marked_field_and_a_change_of_another_collection_are_fine() =>
        Assert.Null(ReplayCheckTests.RefusalOf(typeof(Caching)));

    internal sealed record Tick : ICommand;

    internal sealed record Tock : ICommand;

    internal abstract class Counting() : Aggregate<string>("")
    {
        private int _applied;

        protected override string Apply(string state, object stored) => $"{++_applied}";
    }

    internal sealed class Forgetful : Counting
    {
        private readonly HashSet<string> _seen = [];
        private int _calls;
        private int _awaited;

        public Forgetful()
        {
            Handle<Tick>((state, _) => _seen.Add(Last = state) ? Store($"{++_calls}") : NoChanges);
            HandleAsync<Tock>(async (_, _, _) =>
            {
                await Task.Yield();
                return Store($"{++_awaited}{Last}");
            });
        }

        private string Last { get; set; } = "";
    }

    internal sealed class Tidy : Aggregate<string>, IDisposable
    {
        private readonly Dictionary<string, int> _prices = new() { ["tea"] = 1 };
        private readonly ImmutableList<string> _usual = ["tea"];
        private bool _isDisposed;

        public Tidy(TimeProvider clock)
            : base("")
        {
            Clock = clock;
            Handle<Tick>((state, _) => Store($"{_prices[state]}{_usual.Add(state).Count}{Clock}"));
        }

        public void Dispose() => _isDisposed = !_isDisposed;

        private TimeProvider Clock { get; set; }

        protected override string Apply(string state, object stored) => state;
    }

    internal sealed class Caching : Aggregate<string>
    {
        private readonly Dictionary<string, int> _prices = [];
        private readonly List<string> _audit;

        [AllowNonDeterministic]
        private string? _upper;

        public Caching(List<string> audit)
            : base("")
        {
            _audit = audit;
            FillPrices();
            Handle<Tick>((state, _) => Store(_upper ??= state.ToUpperInvariant(), Runs++));
            Handle<Tock>((state, _) =>
            {
                _audit.Add(state);
                return Store(new Dictionary<string, int> { [state] = _prices[state] }.Count);
            });
        }

        [AllowNonDeterministic]
        private int Runs { get; set; }

        protected override string Apply(string state, object stored) => state;

        private void FillPrices() => _prices.Add("tea", 1);
    }
}
