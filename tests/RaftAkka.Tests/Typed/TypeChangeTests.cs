using System.Collections;
using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// The table of changes in docs/building/typed-values.md. Each change is read from a snapshot and from a log
/// entry, in plain JSON and in the field format, and all four must agree.
/// </summary>
public sealed class TypeChangeTests
{
    private static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Fact]
    public void An_encapsulated_list_keeps_its_items()
    {
        Keeps<List<int>, Later.Encapsulated>([1, 2], "1,2");
        Keeps<List<int>, Later.Encapsulated>([], "");
        Keeps<int[], Later.Viewed>([1, 2], "1,2");
    }

    [Fact]
    public void A_setter_or_constructor_does_not_change_or_reject_a_stored_value()
    {
        Keeps<string, Later.Trimming>(" ann ", " ann ");
        Keeps<int, Later.Clamping>(-5, "-5");
        Keeps<int, Later.Checking>(-5, "-5");
        Keeps<int, Later.Stamping>(5, "5 0");
    }

    [Fact]
    public void A_constructor_still_rejects_a_new_command() => Assert.Throws<ArgumentOutOfRangeException>(
        () => Receive<Later.Checking>(Request(new AsRecord<int>(-5))));

    [Fact]
    public void A_setter_may_convert_a_value_if_the_getter_gives_it_back()
    {
        Keeps<decimal, Later.InCents>(1.25m, "125");
        Refuses<decimal, Later.InCents>(1.255m, "InCents.Value does not give");
        Keeps<int, Later.Migrating>(5, "5");
    }

    [Fact]
    public void A_member_that_is_now_computed_must_have_its_stored_value()
    {
        Keeps<int, Later.Computed>(4, "4");
        Refuses<int, Later.Computed>(5, "Computed.Value does not give");
        Keeps<string, Later.Formatted>("2!", "2!");
        Refuses<string, Later.Formatted>("ann", "Formatted.Value does not give");
        Keeps<List<int>, Later.Listed>([2], "2");
        Refuses<List<int>, Later.Listed>([5], "Listed.Value does not give");
        Refuses<int, Later.Fixed>(5, "no field or setter for the stored 'Value'");
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_new_member_gets_its_default_or_what_the_constructor_derives()
    {
        Keeps<int, Later.Constant>(5, "5 EUR 7 1");
        Keeps<List<int>, Later.Counting>([1, 2], "2");
        Keeps<DateTime, Later.BesideClock>(Noon, "12 EUR 1");
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void A_new_member_without_one_sure_value_is_refused()
    {
        Refuses<int, Later.Required>(5, "Required.Owner is required");
        Refuses<int, Later.WithId>(5, "WithId.Id was not stored");
        Refuses<string, Later.WithHash>("ann", "WithHash._bucket was not stored");
        Refuses<int, Later.WithClock>(5, "WithClock._opened was not stored");
        Refuses<int, Later.ThroughVariable>(5, "ThroughVariable.Year was not stored");
        Refuses<int, Later.ThroughArgument>(5, "ThroughArgument.Opened was not stored");
        Refuses<int, Later.ThroughOverload>(5, "ThroughOverload.Opened was not stored");
        Refuses<List<int>, Later.KeptView>([1], "KeptView._items was not stored");
        Refuses<List<int>, Later.Appending>([1], "Appending.Value is changed by the constructor");
    }

    [Fact]
    public void A_member_is_only_removed_or_renamed_with_an_attribute()
    {
        Refuses<int, Later.Removed>(5, "'Value'");
        Refuses<int, Later.Renamed>(5, "'Value'");
        Keeps<int, Later.Removed>(0, "Removed { }");
        Keeps<int, Later.Ignored>(5, "Ignored { Value = 0 }");
        Keeps<int, Later.KeptName>(5, "KeptName { Total = 5 }");
    }

    [Fact]
    public void A_member_keeps_its_value_in_any_capitals() =>
        Keeps<int, Capitals>(5, "Capitals { VALUE = 5 }");

    [Theory]
    [InlineData("""{"VALUE":5,"Value" :0} """)]
    [InlineData("""{"Value" :0,"VALUE":5} """)]
    [InlineData("""#2{"VALUE":"5","Value?":"0"}""")]
    public void A_removed_member_is_not_taken_for_one_with_other_capitals(string stored) =>
        Assert.ThrowsAny<JsonException>(() => Receive<AsRecord<int>>(Encoding.UTF8.GetBytes(stored)));

    [Theory]
    [InlineData("""{"VALUE" :[],"Value":5} """)]
    [InlineData("""{"Value":5,"VALUE" :0} """)]
    public void An_unused_member_with_other_capitals_is_skipped(string stored) =>
        Assert.Equal(5, Receive<AsRecord<int>>(Encoding.UTF8.GetBytes(stored)).Value);

    [Fact]
    public void A_value_that_the_new_type_holds_exactly_is_kept()
    {
        Converts<int, long>(5, "5");
        Converts<int, int?>(5, "5");
        Converts<long, byte>(5, "5");
        Converts<decimal, int>(5.0m, "5");
        Converts<double, decimal>(0.00001, "0.00001");
        Converts<float, double>(0.1f, "0.1");
        Converts<int, string>(5, "5");
        Converts<string, int>("5", "5");
        Converts<string, decimal>("-0.5", "-0.5");
        Converts<string, ReadOnlyMemory<byte>>("AQI=", "System.ReadOnlyMemory<Byte>[2]");
        Converts<string, Guid>($"{Guid.AllBitsSet}", $"{Guid.AllBitsSet}");
        Converts<DateTime, DateTimeOffset>(Noon, "01/01/2026 12:00:00 +00:00");
        Converts<DateOnly, DateTime>(new(2026, 1, 1), "01/01/2026 00:00:00");
    }

    [Fact]
    public void A_value_that_the_new_type_would_change_is_refused()
    {
        Refuses<int?, AsRecord<int>>(null, "Value");
        Refuses<List<int?>, AsRecord<List<int>>>([null], "Value");
        Refuses<long, AsRecord<int>>(1L << 40, "Value");
        Refuses<decimal, AsRecord<int>>(1.5m, "Value");
        Refuses<double, AsRecord<float>>(Math.PI, "Value");
        Refuses<double, AsRecord<float>>(1e300, "Value");
        Refuses<double, AsRecord<decimal>>(1e-30, "Value");
        Refuses<long, AsRecord<double>>(long.MaxValue - 1, "Value");
        Refuses<string, AsRecord<int>>("01067", "Value");
        Refuses<string, AsRecord<decimal>>("-01.5", "Value");
        Refuses<string, AsRecord<double>>("00", "Value");
        Refuses<string, AsRecord<byte[]>>("Jane Doe1", "Value");
        Refuses<string, AsRecord<ReadOnlyMemory<byte>>>("Jane Doe1", "Value");
        Refuses<int, AsRecord<TimeSpan>>(5, "Value");
        Refuses<int, AsRecord<bool>>(5, "Value");
        Refuses<int, AsRecord<List<int>>>(5, "Value");
        Refuses<DateTime, AsRecord<DateOnly>>(Noon, "Value");
        Refuses<DateTime, AsRecord<DateTimeOffset>>(new(2026, 1, 1), "Value");
        Refuses<TimeOnly, AsRecord<DateTime>>(new(12, 0), "Value");
        Refuses<DateTimeOffset, AsRecord<DateTime>>(Noon, "Value");
        Refuses<List<int>, AsRecord<string>>([65], "Value");
    }

    [Fact]
    public void The_keys_of_a_dictionary_are_as_strict_as_its_values()
    {
        Refuses<Dictionary<DateTime, int>, AsRecord<Dictionary<DateTimeOffset, int>>>(
            new() { [new(2026, 1, 1)] = 1 }, "is no DateTimeOffset");
        Refuses<Dictionary<DateTimeOffset, int>, AsRecord<Dictionary<DateTime, int>>>(
            new() { [Noon] = 1 }, "is no DateTime");
        Refuses<Dictionary<double, int>, AsRecord<Dictionary<float, int>>>(new() { [Math.PI] = 1 }, "Value");
        Refuses<Dictionary<string, int>, AsRecord<Dictionary<int, int>>>(
            new() { ["1"] = 1, ["01"] = 2 }, "Value");
    }

    [Fact]
    public void Another_collection_gets_all_items_or_is_refused()
    {
        Converts<List<int>, int[]>([1, 2], "1,2");
        Converts<int[], ImmutableArray<long>>([1, 2], "1,2");
        Converts<IReadOnlyList<int>, ImmutableList<int>>(new List<int> { 1, 2 }, "1,2");
        Converts<IReadOnlyList<int>, List<int>>(new List<int> { 1, 2 }.AsReadOnly(), "1,2");
        Converts<List<int>, IReadOnlySet<int>>([1], "1");
        Converts<Dictionary<int, int>, ImmutableDictionary<long, int>>(new() { [1] = 2 }, "[1, 2]");
        Refuses<List<int>, AsRecord<HashSet<int>>>([1, 1], "would drop equal items");
        Refuses<List<List<int>>, AsRecord<List<ImmutableHashSet<int>>>>([[1, 1]], "would drop equal items");
        Assert.ThrowsAny<JsonException>(() => Receive<HashSet<int>>(Request<List<int>>([1, 1])));
    }

    [Fact]
    public void Enum_values_and_subtypes_go_by_their_stored_names()
    {
        Converts<Earlier.Color, Later.Color>(Earlier.Color.Blue, "Navy");
        Converts<string, Later.Color>("Green", "Green");
        Refuses<Earlier.Color, AsRecord<Later.Color>>(Earlier.Color.Pink, "Value");
        Converts<Earlier.Payment, Later.Payment>(new Earlier.Card(5), "CreditCard { Value = 5 }");
        Refuses<Earlier.Payment, AsRecord<Later.Coin>>(new Earlier.Card(5), "'Card'");
        Refuses<Earlier.Card, AsRecord<Later.Coin>>(new(5), "Value");
    }

    [Fact]
    [Needs(Need.RealTime)]
    public void Computed_properties_of_release_70fefb1_are_not_taken_for_data() => Assert.Equal(
        2, Receive<Line>("""{"Count":2,"Double":4,"Text":"2,00","Year":1999,"All":[9]}"""u8.ToArray()).Count);

    [Fact]
    public void A_refusal_names_both_causes_and_their_cures() => Assert.Matches(
        @"'Value'.*upgrade this server.*older one.*\[JsonPropertyName\]",
        Assert.Throws<UndecodableCommandException>(
            () => Replayed<Later.Renamed>(Request(new AsRecord<int>(5)))).Message);

    [Fact]
    [Needs(Need.RealTime)]
    public void A_changed_formula_does_not_matter_where_it_is_marked() =>
        Assert.Equal(2, Receive<Line>("""{"Count":2,"Double" :5}"""u8.ToArray()).Count);

    [Fact]
    public void Get_only_parts_of_a_state_in_plain_JSON_keep_what_their_constructor_gave_them()
    {
        var json = """{"Seats":{"a":1},"Names":["a"],"Part":{"Count":2,"Rows":[3]},"Other":1}"""u8;

        var state = Restore<Hall>([.. Envelope.Header, .. json]);

        Assert.Equal((1, true, 2), (state.Seats["A"], state.Names.Contains("A"), state.Part.Count));
        Assert.Same(state, state.Part.Owner);
        Assert.Equal([3], state.Part.Rows);
        Assert.Equal(["Other"], state.Rest!.Keys);
    }

    [Fact]
    public void Preserved_references_stay_shared()
    {
        var codec = new JsonStateMachineCodec(new() { ReferenceHandler = ReferenceHandler.Preserve });
        var json = """{"$id":"1","$values":[{"$id":"2","Value":5},{"$ref":"2"}]}"""u8;

        var read = Receive<List<WithPrivateSetter<int>>>(json.ToArray(), codec);

        Assert.Equal(5, read[0].Value);
        Assert.Same(read[0], read[1]);
    }

    [Fact]
    public void A_value_does_not_become_the_static_instance_with_its_id() =>
        Assert.Equal("Ann", Replayed<Person>("""{"Id":1,"Name":"Ann"}"""u8.ToArray()).Name);

    [Fact]
    [Needs(Need.RealTime)]
    public void A_new_member_that_is_derived_from_the_clock_of_a_stored_one_is_refused() =>
        Refuses<DateTime, Expiring>(Noon, "Expiring.Expires was not stored");

    [Fact]
    public void A_new_member_is_derived_from_a_mutable_argument() =>
        Keeps<Place, Located>(new() { City = "Oslo" }, "Oslo");

    [Fact]
    public void A_new_member_of_a_tree_is_derived_from_its_children() =>
        Keeps<List<Earlier.Tree>, Later.Tree>([new([new([])]), new([])], "4");

    [Fact]
    public void A_new_member_is_not_derived_from_an_incomplete_cycle()
    {
        var root = new Earlier.Tree([]);
        root.Value.Add(root);

        var refused = Assert.ThrowsAny<JsonException>(() => Restore<Later.Tree>(Snapshot(root)));

        Assert.Contains("Tree.Size was not stored", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_constructor_that_changes_stored_fields_for_a_new_member_is_refused() =>
        Refuses<Place, Renaming>(new() { City = "Oslo" }, "Renaming.Value is changed");

    [Fact]
    public void A_sorted_set_stays_when_the_constructor_rejects_it() =>
        Keeps<List<int>, Sorted>([1, 2], "1,2");

    [Fact]
    public void Keys_that_a_new_comparer_would_merge_are_refused() => Assert.ThrowsAny<JsonException>(
        () => Restore<Hall>([.. Envelope.Header, .. """{"Seats":{"a":1,"A":2}}"""u8]));

    private static void Keeps<TOld, TNew>(TOld value, string expected) =>
        Assert.All(Reads<TOld, TNew>(value), read => Assert.Equal(expected, Show(read())));

    private static void Converts<TOld, TNew>(TOld value, string expected) =>
        Assert.All(Reads<TOld, AsRecord<TNew>>(value), read => Assert.Equal(expected, Show(read().Value)));

    private static void Refuses<TOld, TNew>(TOld value, string named) => Assert.All(
        Reads<TOld, TNew>(value), read => Assert.Contains(
            named, Assert.ThrowsAny<Exception>(() => read()).Message, StringComparison.Ordinal));

    private static Func<TNew>[] Reads<TOld, TNew>(TOld value)
    {
        var old = new AsRecord<TOld>(value);
        var plain = Request(old);
        Assert.StartsWith("{", Encoding.UTF8.GetString(plain), StringComparison.Ordinal);
        return [.. new[] { plain, Fields(old) }.SelectMany(bytes => (Func<TNew>[])
            [() => Restore<TNew>([.. Envelope.Header, .. bytes]), () => Replayed<TNew>(bytes)])];
    }

    private static byte[] Fields<T>(T value) => System.Buffers.BuffersExtensions.ToArray(
        FieldWriter.Write(value, Codec.ShapeOf(typeof(T)), ValueRole.State, Strictness.Strict));

    private static string Show(object? value) => value is IEnumerable all and not string
        ? string.Join(',', all.Cast<object>())
        : string.Create(CultureInfo.InvariantCulture, $"{value}");

    private sealed record Capitals(int VALUE);

    private sealed record Line(int Count)
    {
        public int Double => 2 * Count;

        public string Text => $"{Count:F2}";

        public int Year => DateTime.UtcNow.Year + Count;

        public IEnumerable<int> All => [Count];
    }

    private sealed class Person(int id, string name)
    {
        public static readonly Person Admin = new(1, "admin");

        public int Id { get; } = id;

        public string Name { get; } = name;

        public override bool Equals(object? obj) => (obj as Person)?.Id == Id;

        public override int GetHashCode() => Id;
    }

    private sealed class Place
    {
        public string City { get; set; } = "";
    }

    private sealed class Located(Place? value)
    {
        private readonly string? _city = value?.City;

        public Place? Value { get; } = value;

        public override string ToString() => _city ?? "nowhere";
    }

    private sealed class Renaming(Place value)
    {
        public Place Value { get; } = value;

        public string Name { get; } = value.City += "!";
    }

    private sealed class Expiring
    {
        public Expiring()
        {
            Value = DateTime.UtcNow;
            Expires = Value.AddDays(30);
        }

        public DateTime Value { get; set; }

        public DateTime Expires { get; set; }
    }

    private sealed class Sorted
    {
        public Sorted(SortedSet<int> value)
        {
            if (value.Count > 1) throw new ArgumentException("Too many.", nameof(value));
            Value = value;
        }

        public SortedSet<int> Value { get; }

        public override string ToString() => string.Join(',', Value);
    }

    private sealed class Hall
    {
        public Hall() => Part = new() { Owner = this };

        public Dictionary<string, int> Seats { get; } = new(StringComparer.OrdinalIgnoreCase) { ["b"] = 0 };

        public HashSet<string> Names { get; } = new(StringComparer.OrdinalIgnoreCase);

        public Stand Part { get; }

        [JsonExtensionData]
        public Dictionary<string, JsonElement>? Rest { get; set; }
    }

    private sealed class Stand
    {
        [JsonIgnore]
        private readonly List<int> _rows = [];

        [JsonIgnore]
        public Hall? Owner { get; set; }

        public IList<int> Rows => _rows;

        public int Count { get; set; }
    }
}
