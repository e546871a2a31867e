using System.Text.Json.Serialization;
using RaftAkka.Cluster.ValueChecks;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

public sealed class StateShapeTests
{
    [Theory]
    [InlineData(typeof(Before.Added), typeof(After.Added))]
    [InlineData(typeof(Before.Renamed), typeof(After.Renamed))]
    [InlineData(typeof(Before.Retyped), typeof(After.Retyped))]
    [InlineData(typeof(Before.Ignored), typeof(After.Ignored))]
    [InlineData(typeof(Before.Colour), typeof(After.Colour))]
    [InlineData(typeof(Before.IPayment), typeof(After.IPayment))]
    [InlineData(typeof(Dictionary<string, Before.Added[]>), typeof(Dictionary<string, After.Added[]>))]
    [InlineData(typeof(Tree<Before.Added>), typeof(Tree<After.Added>))]
    public void A_change_at_any_depth_gives_another_shape(Type before, Type after) =>
        Assert.NotEqual(StateShape.Describe(before), StateShape.Describe(after));

    [Fact]
    public void Moving_a_class_reordering_its_members_and_computing_more_keep_the_shape() =>
        Assert.Equal(StateShape.Describe(typeof(Before.Same)), StateShape.Describe(typeof(After.Same)));

    [Fact]
    public void The_description_is_pinned_because_a_change_would_outdate_all_stored_snapshots() =>
        Assert.Equal(
            "Added\nAdded : Object { Int32 <Sum>k__BackingField }",
            StateShape.Describe(typeof(Before.Added)));

    private sealed record Tree<T>(T Value, Tree<List<T>>? Deeper);

    private static class Before
    {
        public enum Colour { Red, Blue }

        public interface IPayment;

        public sealed record Added(int Sum);

        public sealed record Renamed(int Sum);

        public sealed record Retyped(int Sum);

        public sealed record Ignored([property: JsonIgnore] int Sum);

        public sealed record Card(string Number) : IPayment;

        public sealed record Same(int Sum, string Name);
    }

    private static class After
    {
        public enum Colour { Red, Green, Blue }

        public interface IPayment;

        public sealed record Added(int Sum, int Count);

        public sealed record Renamed(int Total);

        public sealed record Retyped(int? Sum);

        public sealed record Ignored(int Sum);

        public sealed record Card(string Number, int Uses) : IPayment;

        public sealed record Same(string? Name, int Sum)
        {
            public bool IsEmpty => Sum == 0;
        }
    }
}
