using System.Collections.Immutable;
using RaftAkka.Cluster.Aggregates;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The <c>Apply</c> of these carts changes a list that their state declares as read-only.</summary>
public sealed class InitialStateTests : CartTest
{
    [Fact]
    public void Ids_share_no_initial_state_neither_when_they_decide_nor_when_they_replay()
    {
        Start<OwnList>();
        AddEach("tea");
        Assert.Empty(ItemsOf("bob"));

        Start<OwnList>();

        Assert.Equal(["tea"], ItemsOf());
        Assert.Empty(ItemsOf("bob"));
    }

    [Fact]
    public void A_changed_static_state_stores_nothing_and_reaches_no_other_id()
    {
        Start<StaticState>();

        Fails(Send(new Add("tea")), Faulted, "share their initial state, and Basket.Items");

        Fails(Ask(new GetItems(), "bob"), Faulted, "share their initial state");
        Assert.Empty(Link.Writes);
    }

    [Fact]
    public void A_replay_that_changes_a_static_part_of_a_new_state_fails()
    {
        AddEach("tea");

        Start<StaticList>();

        Fails(Ask(new GetItems()), Faulted, "share their initial state");
    }

    [Fact]
    public void A_static_state_that_stays_unchanged_is_not_copied()
    {
        Start<ComparingCart>();

        Assert.Equal(0, End(Send(new Add("tea"))));
        Assert.Equal(1, End(Send(new Add("jam"))));
    }

    internal sealed record Basket(IReadOnlyList<string> Items);

    internal abstract class CastingCart : Aggregate<Basket>
    {
        protected CastingCart(Basket initial)
            : base(initial)
        {
            Handle<Add, int>((basket, add) => Store(new Added([add.Item]))
                .ThenAnswer(_ => ReferenceEquals(basket, initial) ? 0 : 1));
            HandleQuery<GetItems, ImmutableList<string>>((basket, _) => [.. basket.Items]);
        }

        protected override Basket Apply(Basket state, object stored)
        {
            ((List<string>)state.Items).AddRange(((Added)stored).Items);
            return state;
        }
    }

    internal sealed class OwnList() : CastingCart(new Basket(new List<string>()));

    internal sealed class StaticState() : CastingCart(Empty)
    {
        private static readonly Basket Empty = new(new List<string>());
    }

    internal sealed class StaticList() : CastingCart(new Basket(None))
    {
        private static readonly List<string> None = [];
    }

    internal sealed class ComparingCart() : CastingCart(Empty)
    {
        private static readonly Basket Empty = new(new List<string>());

        protected override Basket Apply(Basket state, object stored) =>
            new([.. state.Items, .. ((Added)stored).Items]);
    }
}
