using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using RaftAkka.Persistence.Mending;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.StoredFormat;

/// <summary>A mender reads an event without any class.</summary>
public sealed class AsJsonTests(TypedSystem system) : IClassFixture<TypedSystem>
{
    [Theory]
    [InlineData("30"), InlineData("true"), InlineData("null"), InlineData("why? \t"), InlineData("größe 😀")]
    [InlineData("#2{\"$ref\":0}\r\r"), InlineData("{\"Item\":1}\r\r ")]
    public void A_text_stays_that_text_in_both_forms(string text)
    {
        Assert.Equal(text, (string?)system.Store(new Box<string>(text)).AsJson()["Value"]);
        Assert.Equal(text, (string?)ByFields(text));
    }

    [Fact]
    public void Half_a_surrogate_pair_stays_text() => Assert.Equal("a\ud83d", (string?)ByFields("a\ud83d"));

    [Fact]
    public void The_keys_of_a_dictionary_have_no_meaning()
    {
        Dictionary<string, string>[] all =
        [
            new() { ["$type"] = "Line", ["$value"] = "#2{}\r\r" },
            new() { ["$ref"] = "0", ["$id"] = "1", ["$items"] = "2", ["why?"] = "3" },
        ];

        AssertJson(JsonSerializer.Serialize(all), system.Store(all).AsJson());
        AssertJson(
            JsonSerializer.Serialize(all.Select(one => one.ToList()), JsonSerializerOptions.Web),
            ByFields(all));
    }

    [Fact]
    public void A_number_keeps_its_digits() => Assert.Equal(
        """{"A":9223372036854775807,"B":1.50}""",
        system.Store(new Pair<long, decimal>(long.MaxValue, 1.50m)).AsJson().ToJsonString());

    [Fact]
    public void The_field_form_keeps_subtypes_and_loses_its_wrappers()
    {
        AssertJson("""{"$type":"Card","Number":"42"}""", ByFields<Payment>(new Card("42")));
        AssertJson("""["a",null]""", ByFields<IReadOnlyList<string?>>(new List<string?> { "a", null }));
        AssertJson("""{"$type":"Revoked","$items":["admin"]}""", ByFields<Change>(new Revoked { "admin" }));
        AssertJson("[]", ByFields<IReadOnlyDictionary<int, int>>(new SortedDictionary<int, int>()));
        AssertJson("{}", Of("""#2{"$static?":""}""").AsJson());
        AssertJson("[]", ByFields<int[]>([]));
        AssertJson("\"AQI=\"", ByFields<byte[]>([1, 2]));
        AssertJson("""{"$type":"Int32","$text":"2"}""", ByFields<object>(2));
        Assert.Equal(Guid.AllBitsSet, (Guid)ByFields(Guid.AllBitsSet)!);
    }

    // Release 0.5.0 named a case without fields only by its static instance.
    [Theory]
    [InlineData("""#2{"$case?":"Opened","_tag?":"0"}""", """{"$case":"Opened","_tag":"0"}""")]
    [InlineData("""#2{"$static?":"_unique_Paid","_tag":"3"}""", """{"$static":"_unique_Paid","_tag":"3"}""")]
    public void An_FSharp_case_keeps_its_name(string stored, string plain) =>
        AssertJson(plain, Of(stored).AsJson());

    [Theory]
    [InlineData("$json"), InlineData("$converted")]
    public void The_JSON_of_a_converter_stays_as_it_is(string key)
    {
        const string Own = """{"a?":[65],"b":{"$ref":0}}""";

        AssertJson(Own, Of($$"""#2{"{{key}}":{{Own}}}""").AsJson());
    }

    [Fact]
    public void The_string_in_a_member_of_type_object_reads_as_an_event_of_its_own()
    {
        var outer = system.Store(new Box<object>(new Price(30, "net")));
        var text = (string)outer.AsJson()["Value"]!["$value"]!;

        var inner = outer with { Bytes = Encoding.UTF8.GetBytes(text) };

        AssertJson("""{"_cents":"30","_note":"net"}""", inner.AsJson());
    }

    [Fact]
    public void Every_walk_through_a_graph_meets_the_same_objects_in_its_JSON()
    {
        var random = new Random(1);
        for (var round = 0; round < 50; round++)
        {
            var people = Enumerable.Range(0, 5).Select(number => new Person { Name = $"{number}" }).ToArray();
            foreach (var one in people) one.Friends.AddRange(random.GetItems(people, random.Next(1, 4)));

            var person = people[0];
            var json = system.Store(person).AsJson();
            for (var step = 0; step < 30; step++)
            {
                var index = random.Next(person.Friends.Count);
                person = person.Friends[index];
                json = Resolve(json["knows/~ well"]![index]!);
                Assert.Equal(person.Name, (string?)json["Name"]);
            }
        }
    }

    [Theory]
    [InlineData(40, 2, "more than 4 MiB"), InlineData(200, 1, "deeper than 256 levels")]
    public void Shared_objects_beyond_the_limits_only_read_as_their_class(int count, int uses, string reason)
    {
        List<Person> people = [new()];
        while (people.Count < count) people.Add(new() { Friends = [.. Enumerable.Repeat(people[^1], uses)] });

        // The cycle makes the writer give up the JSON form at once.
        people[0].Friends.Add(people[0]);
        var stored = system.Store(people);

        Assert.Contains(reason, Assert.Throws<JsonException>(stored.AsJson).Message);
        Assert.Equal(count, stored.As<List<Person>>().Count);
    }

    [Fact]
    public void The_deepest_value_that_the_writer_takes_is_read()
    {
        var chain = Enumerable.Range(1, 253).Aggregate(new Link(), (next, _) => new Link { Next = next });

        Assert.Equal(254, system.Store(chain).AsJson().ToJsonString().Count(one => one == '{'));
    }

    [Theory]
    [InlineData(""), InlineData("#2")]
    public void Endless_nesting_is_refused(string mark) => Assert.Contains(
        "depth of 256",
        Assert.ThrowsAny<JsonException>(
            Of(mark + string.Concat(Enumerable.Repeat("{\"a\":", 100_000))).AsJson).Message);

    [Theory]
    [InlineData(""), InlineData("null"), InlineData("#2"), InlineData("#3{}"), InlineData("{} x")]
    [InlineData("""{"a":1,"a":2}"""), InlineData("""#2{"a":"1","a?":"2"}"""), InlineData("""#2{"a":1}""")]
    [InlineData("""#2{"$ref":0}"""), InlineData("""#2{"$id":0,"a":{"$id":0}}"""), InlineData("#2[70000]")]
    [InlineData("""#2{"$id":0,"a":{"$ref":0,"b":"1"}}"""), InlineData("""#2{"$items":"1"}""")]
    [InlineData("""#2{"$later":"1"}"""), InlineData("""#2{"$id":0,"$value":{"$ref":0}}""")]
    public void Bytes_of_another_format_are_refused(string text) =>
        Assert.ThrowsAny<JsonException>(Of(text).AsJson);

    [Theory]
    [InlineData(true), InlineData(false)]
    public void Damaged_bytes_are_refused_at_once_or_give_valid_JSON(bool isShared)
    {
        var random = new Random(2);
        var home = new Site("Köln", ["Road 1"]);
        var stored = system.Store(new Insured(30, home, isShared ? home : new Site("Ulm", [])));
        for (var round = 0; round < 1000; round++)
        {
            var bytes = stored.Bytes.ToArray();
            bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));

            JsonNode? json = null;
            var error = Record.Exception(() => json = (stored with { Bytes = bytes }).AsJson());

            if (json is null) Assert.IsAssignableFrom<JsonException>(error);
            else AssertJson(json.ToJsonString(), json);
        }
    }

    [Fact]
    public void Akkas_JSON_comes_as_it_is_stored()
    {
        var stored = system.StoreAsAkkaJson(new Line("007", 2));

        AssertJson(Encoding.UTF8.GetString(stored.Bytes.Span), stored.AsJson());
        AssertJson("""{"$":"I2"}""", stored.AsJson()["Count"]);
    }

    [Fact]
    public void Another_serializer_is_refused_even_if_its_bytes_look_like_JSON() => Assert.Contains(
        "serializer 2,",
        Assert.Throws<NotSupportedException>((Of("81") with { SerializerId = 2 }).AsJson).Message);

    internal static void AssertJson(string expected, JsonNode? actual) =>
        Assert.Equal(JsonNode.Parse(expected)!.ToJsonString(), actual?.ToJsonString());

    private static UnreadableEvent Of(string text) =>
        new("a", 1, TypedValueSerializer.Id, "Gone", Encoding.UTF8.GetBytes(text), new JsonException());

    private static JsonNode Resolve(JsonNode json)
    {
        if ((string?)json["$ref"] is not { } pointer) return json;

        return pointer.Split('/')[1..].Aggregate(json.Root, (outer, step) => outer is JsonArray
            ? outer[int.Parse(step, CultureInfo.InvariantCulture)]!
            : outer[Uri.UnescapeDataString(step).Replace("~1", "/").Replace("~0", "~")]!);
    }

    // The private fields of the price need the field form.
    private JsonNode? ByFields<T>(T value)
    {
        var stored = system.Store(new Pair<T, Price>(value, new Price(30, note: null)));
        Assert.True(stored.Bytes.Span.StartsWith("#2"u8));
        return stored.AsJson()["A"];
    }
}
