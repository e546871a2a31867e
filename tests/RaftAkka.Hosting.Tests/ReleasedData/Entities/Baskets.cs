using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>Replaces the entity of the fixture <c>journal-entities</c>.</summary>
internal static class Baskets
{
    public sealed record Contents(IReadOnlyList<string> Items);

    public sealed record Show : IQuery<string>;

    public sealed class Basket : Aggregate<Contents>
    {
        public Basket()
            : base(new Contents([])) =>
            HandleQuery<Show, string>((contents, _) => string.Join(", ", contents.Items));

        protected override Contents Apply(Contents state, object stored) =>
            new([.. state.Items, (string)stored]);
    }
}
