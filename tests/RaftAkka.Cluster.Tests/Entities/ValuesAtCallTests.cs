using System.Collections.Immutable;
using System.Text.Json;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Capturing;
using RaftAkka.Cluster.Entities;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Entities;

/// <summary>What <c>Apply</c> overwrites or removes is stored as it was at the call.</summary>
[Collection(nameof(TwoNodes))]
public sealed class ValuesAtCallTests(TwoNodes nodes)
{
    private static readonly Dictionary<string, Func<(object Value, Action Change)>> Changes = new()
    {
        ["list"] = () => Case(new List<int> { 1, 2 }, all => all, all => all.RemoveAt(0)),
        ["array"] = () => Case(Enumerable.Range(1, 2).ToArray(), all => all, Array.Clear),
        ["bytes"] = () => Case(new byte[] { 1, 2 }, all => all, Array.Clear),
        ["stack"] = () => Case(new Stack<int>([1, 2, 3]), all => all, all => all.Pop()),
        ["queue"] = () => Case(new Queue<int>([1, 2, 3]), all => all, all => all.Dequeue()),
        ["set"] = () => Case(new HashSet<int> { 1, 2 }, all => all, all => all.Clear()),
        ["comparer"] = () =>
            Case(new SortedSet<string>(["a", "B"], StringComparer.Ordinal), all => all, all => all.Clear()),
        ["dictionary"] = () => Case(Lines(), all => all, all => all.Remove("a")),
        ["value of a dictionary"] = () => Case(Lines(), all => all, all => all["b"].Count = 0),
        ["values"] = () => Case(Lines(), IEnumerable<Line> (all) => all.Values, all => all.Clear()),
        ["query"] = () => Case(Lines(), all => all.Select(one => one.Key), all => all.Clear()),
        ["read-only list"] = () => Case(new List<int> { 1 }, all => all.AsReadOnly(), all => all.Clear()),
        ["read-only dictionary"] = () => Case(Lines(), all => all.AsReadOnly(), all => all.Clear()),
        ["item of a copy"] = () => Case(new Line(), IReadOnlyList<Line> (one) => [one], one => one.Count = 9),
        ["item of an immutable"] = () => Case(new Line(), ImmutableArray.Create, one => one.Count = 9),
        ["object"] = () => Case(new Line(), object (one) => one, one => one.Count = 9),
        ["twice"] = () => Case(new Line(), one => new[] { one, one }, one => one.Count = 9),
    };

    public static TheoryData<string> Kinds => [.. Changes.Keys];

    [Theory, MemberData(nameof(Kinds))]
    public void Each_kind_of_part_comes_back_and_its_original_keeps_the_change(string kind)
    {
        var (value, change) = Changes[kind]();
        var before = JsonSerializer.Serialize(value);
        var state = ObjectState.Of(value, partsMax: 100, runsQueries: true);

        change();

        Assert.True(state.FindChange().HasFlag(ObjectChange.Overwritten));
        Assert.Equal(before, JsonSerializer.Serialize(new RestoredObjects().Restore(state)));
        Assert.NotEqual(before, JsonSerializer.Serialize(value));
    }

    [Theory]
    [InlineData("alone"), InlineData("tagged"), InlineData("first of two"), InlineData("after a clearing")]
    public async Task A_checkout_has_the_items_that_its_Apply_clears(string way)
    {
        var cart = nodes.Start<Cart>();

        Assert.Equal(2, await cart.AskAsync(way));

        Assert.Equal(["mat", "strap"], (await CheckoutOfAsync(cart)).Items);
        Assert.Single(nodes.Home.LinesWith("A part of a CheckedOut"));
    }

    [Fact]
    public async Task A_checkout_has_the_item_that_an_earlier_event_of_its_write_adds()
    {
        var cart = nodes.Start<Cart>();

        Assert.Equal(3, await cart.AskAsync("after an addition"));

        Assert.Equal(["mat", "strap", "block"], (await CheckoutOfAsync(cart)).Items);
    }

    [Theory]
    [InlineData("completed"), InlineData("copied and completed"), InlineData("completed in a task")]
    public async Task What_Apply_fills_and_what_the_handler_assigns_later_is_stored_too(string way)
    {
        var cart = nodes.Start<Cart>();

        await cart.AskAsync(way);

        var stored = await CheckoutOfAsync(cart);
        Assert.Equal((2, 1, "later"), (stored.Items.Count, stored.Number, stored.Note));
    }

    [Theory]
    [InlineData("message"), InlineData("reminder"), InlineData("appended message")]
    public async Task A_message_has_the_items_that_Apply_clears(string way)
    {
        var cart = nodes.Start<Cart>();

        await cart.AskAsync(way);

        Assert.Equal(["mat", "strap"], ((CheckedOut)Assert.Single(await cart.PendingAsync()).Message).Items);
    }

    [Fact]
    public async Task A_query_of_messages_whose_source_Apply_clears_gets_a_warning()
    {
        await nodes.Start<Cart>().AskAsync("query");

        Assert.Contains("ToList", Assert.Single(nodes.Home.LinesWith("Cart has given Store a LINQ query")));
    }

    private static Dictionary<string, Line> Lines() => new() { ["a"] = new(), ["b"] = new() };

    private static (object, Action) Case<T, TPart>(T shared, Func<T, TPart> part, Action<T> change) =>
        (new Holder<TPart>(part(shared)), () => change(shared));

    private async Task<CheckedOut> CheckoutOfAsync(TestedEntity cart) =>
        Assert.Single((await nodes.Home.EventsAsync(cart.Id)).Select(one => one.Event).OfType<CheckedOut>());

    private sealed record Holder<T>(T Part);

    private sealed class Line
    {
        public int Count { get; set; } = 1;
    }

    private sealed record CheckedOut(List<string> Items)
    {
        public long Number { get; set; }

        public string? Note { get; set; }
    }

    private sealed record Contents(List<string> Items, int Bought);

    private sealed class Cart : PersistentEntity<Contents>
    {
        public Cart(string id) : base(id, new Contents(["mat", "strap"], 0))
        {
            CommandAsync<string>(way => way == "completed in a task", async way =>
            {
                await TwoNodes.CallServiceAsync();
                CheckOut(way);
            });
            Command<string>(CheckOut);
        }

        protected override Contents Apply(Contents state, object stored)
        {
            var checkout = stored as CheckedOut;
            var bought = state.Bought + (checkout?.Items.Count ?? 0);
            checkout?.Number = LastSequenceNr;
            if (stored is "block") state.Items.Add("block");
            else state.Items.Clear();
            return state with { Bought = bought };
        }

        private void CheckOut(string way)
        {
            var own = Recipient.Entity(PersistenceId, PersistenceId);
            var checkout = new CheckedOut(way == "copied and completed" ? [.. State.Items] : State.Items);
            object[] events = way switch
            {
                "tagged" => [new Tagged(checkout, ["sold"])],
                "first of two" => [checkout, "cleared"],
                "after a clearing" => ["cleared", checkout],
                "after an addition" => ["block", checkout],
                _ => [checkout],
            };
            var changes = way switch
            {
                "message" => [Send(own, checkout with { })],
                "reminder" => [ReminderChange.Schedule(own, "key", checkout with { }, TimeSpan.FromDays(1))],
                "appended message" => new List<ReminderChange>().Append(Send(own, checkout with { })),
                "query" => State.Items.Select(item => Send(own, item)),
                _ => [],
            };
            StoreAll(events, changes, () => Answer(State.Bought));
            if (way.Contains("completed", StringComparison.Ordinal)) checkout.Note = "later";
        }
    }
}
