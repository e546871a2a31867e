using System.ComponentModel;
using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Idioms of C# whose meaning is not in their public properties.</summary>
public sealed class EverydayValueTests
{
    [Fact]
    public void An_instance_in_a_static_class_comes_back_as_itself() =>
        Assert.All(AllWays(Currencies.Euro), copy => Assert.Same(Currencies.Euro, copy));

    [Fact]
    public void A_static_instance_with_private_setters_comes_back_as_itself() =>
        Assert.All(AllWays(new[] { Role.Admin }), copy => Assert.Same(Role.Admin, copy[0]));

    [Fact]
    public void A_static_instance_that_changes_comes_back_with_its_values()
    {
        var sent = Request(Tally.Shared.Set(1));
        Tally.Shared.Set(2);

        Assert.Equal(1, Receive<Tally>(sent).Count);
    }

    [Fact]
    public void A_query_over_data_that_cannot_change_is_stored_as_its_items()
    {
        var state = new Settable<IEnumerable<int>> { Value = new List<int> { 1, 2 } };
        state.Value = state.Value.Append(3).Where(seat => seat != 1);

        Assert.Equal([2, 3], Restored(state).Value);
    }

    [Fact]
    public void A_view_of_another_part_of_the_state_is_refused()
    {
        var seats = new Dictionary<int, int>();
        var sold = Enumerable.Range(1, 2).Where(seats.ContainsKey);

        IsRefused(".Item2 is a KeyCollection", () => Snapshot((seats, seats.Keys.AsEnumerable())));
        IsRefused(".Item2 is also used", () => Snapshot((sold, seats)));
    }

    [Fact]
    public void Subtypes_of_collections_come_back_with_their_items()
    {
        Base<int>[] covariant = new Derived<int>[] { new(1) };
        var range = new SortedSet<int> { 1, 2, 3 }.GetViewBetween(2, 3);

        Assert.All(AllWays(covariant), copy => Assert.Equal(covariant, copy));
        Assert.All(AllWays(range), copy => Assert.Equal([2, 3], copy));
        Assert.All(AllWays(new BindingList<int> { 1 }), copy => Assert.Equal([1], copy));
    }

    [Fact]
    public void A_set_keeps_a_generic_comparer() => Assert.All(
        AllWays(new Positional<SortedSet<int>>(new(new Reversed<int>()) { 1, 2 })),
        copy => Assert.Equal(2, copy.Value.First()));

    [Fact]
    public void A_snapshot_does_not_call_a_getter_that_counts()
    {
        var ids = new Counting();
        Assert.Equal(1, ids.Next);

        Assert.Equal(2, Restored(ids).Next);
    }

    [Fact]
    public void The_digest_sees_the_items_of_a_list_that_its_getter_creates()
    {
        var (untouched, read) = (new Counting(), new Counting());
        Assert.Empty(read.Items);

        Assert.Equal(Digest(untouched), Digest(read));
        Assert.NotEqual(Digest(untouched), Digest(new Counting { Items = { 1 } }));
    }

    [Fact]
    public void Getters_that_create_nodes_or_fill_caches_do_not_change_the_digest()
    {
        var read = new Node { Tags = ["a"] };
        Assert.Equal(1, read.Count);

        Assert.Equal(Digest(new Node { Tags = ["a"] }), Digest(read));
        Assert.NotEqual(Digest(new Node { Tags = ["b"] }), Digest(read));
    }

    [Fact]
    public void An_instance_with_a_value_of_this_process_is_sent_with_that_value() =>
        Assert.Contains("CHF", Encoding.UTF8.GetString(Request(Regional.Money)), StringComparison.Ordinal);

    [Fact]
    public void The_culture_does_not_change_an_enum_without_a_name()
    {
        var value = ((DayOfWeek)(-1), double.NaN);
        var (usual, digest) = (CultureInfo.CurrentCulture, Digest(value));
        var swedish = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        swedish.NumberFormat.NegativeSign = "\u2212";
        CultureInfo.CurrentCulture = swedish;
        try
        {
            Assert.Equal((value, digest), (Sent(value), Digest(value)));
        }
        finally
        {
            CultureInfo.CurrentCulture = usual;
        }
    }

    [Fact]
    public void Addresses_come_back_equal()
    {
        var value = (new Uri("/var/data", UriKind.Absolute), IPEndPoint.Parse("[::1]:80"));

        Assert.All(AllWays(value), copy => Assert.Equal(value, copy));
    }

    [Fact]
    public void A_JSON_object_keeps_its_order() => Assert.All(
        AllWays(new JsonObject { ["b"] = 1, ["a"] = 2 }),
        copy => Assert.Equal("""{"b":1,"a":2}""", copy.ToJsonString()));

    [Fact]
    public void A_converter_must_not_lose_an_argument_of_the_constructor() =>
        IsRefused(".cents comes back with another value", () => Sent(new Amount(1, 50)));

    private sealed class Currency(string code)
    {
        public string Code { get; } = code;
    }

    private static class Currencies
    {
        public static readonly Currency Euro = new("EUR");
        public static readonly Currency Yen = new("JPY");
    }

    private static class OnlyForClients
    {
        public static readonly Currency Local = new(new Uri("no address").Host);
    }

    private static class Regional
    {
        public static string Code { get; } = Configured.Code;

        public static Currency Money { get; } = new(Code);
    }

    private static class Configured
    {
        public static string Code { get; set; } = "CHF";
    }

    private sealed class Node
    {
        private int _count;

        public string[] Tags { get => field ??= []; set; }

        public int Count
        {
            get
            {
                if (_count == 0) Recount();
                return _count;
            }
        }

        internal Node Left => field ??= new Node();

        private void Recount() => _count = Tags.Length;
    }

    private sealed class Role
    {
        public static readonly Role Admin = new() { Name = "admin" };

        public string Name { get; private set; } = "";
    }

    private sealed class Tally
    {
        public static readonly Tally Shared = new();

        public int Count { get; private set; }

        public Tally Set(int count)
        {
            Count = count;
            return this;
        }
    }

    private sealed class Reversed<T> : IComparer<T>
    {
        public int Compare(T? x, T? y) => Comparer<T>.Default.Compare(y, x);
    }

    private sealed class Counting
    {
        private int _last;

        public int Next => ++_last;

        public List<int> Items => field ??= [];
    }

    [JsonConverter(typeof(WithoutCents))]
    private sealed class Amount(int euros, int cents)
    {
        public int Euros { get; set; } = euros;

        public int InCents() => (100 * Euros) + cents;
    }

    private sealed class WithoutCents : JsonConverter<Amount>
    {
        public override Amount Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetInt32(), 0);

        public override void Write(Utf8JsonWriter writer, Amount value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Euros);
    }
}
