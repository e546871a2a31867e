using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class ChangedFieldsTests
{
    [Fact]
    public void Each_field_that_a_handler_or_Apply_changes_is_named() => Assert.StartsWith(
        "Forgetful changes data in its own fields: Last, _applied, _awaited, _calls, _seen. ",
        ChangedFields.FindIn(typeof(Forgetful)));

    [Fact]
    public void Services_and_tables_that_only_the_constructor_fills_are_fine() =>
        Assert.Null(ChangedFields.FindIn(typeof(Tidy)));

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
}
