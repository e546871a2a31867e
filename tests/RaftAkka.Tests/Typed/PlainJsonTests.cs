using System.Collections;
using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.FSharp.Core;
using RaftAkka.Typed;
using RaftAkka.Typed.Json;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Earlier releases left plain JSON to System.Text.Json, so the codec must agree with it.</summary>
public sealed class PlainJsonTests
{
    private static readonly Dictionary<string, JsonSerializerOptions> Settings = new()
    {
        ["bare"] = new(),
        ["web"] = new(JsonSerializerOptions.Web),
        ["omitting"] = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault },
        ["without cycles"] = new() { ReferenceHandler = ReferenceHandler.IgnoreCycles },
        ["quoted"] = new()
        {
            NumberHandling = JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString,
        },
        ["snake"] = new()
        {
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            Converters = { new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseUpper) },
        },
    };

    public static TheoryData<string> Names => [.. Settings.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_codec_writes_and_reads_what_System_Text_Json_does(string name)
    {
        var (value, options) = (new Everything(), Settings[name]);
        var (codec, json) = (new JsonStateMachineCodec(options), JsonSerializer.Serialize(value, options));

        Assert.Equal(json, Encoding.UTF8.GetString(codec.Encode(value, typeof(Everything))));
        Assert.Equal((byte)'{', Request(value, codec)[0]);
        Assert.All(
            [Receive<Everything>(Encoding.UTF8.GetBytes(json), codec), Sent(value, codec)],
            read => Assert.Equal(json, JsonSerializer.Serialize(read, options)));
    }

    [Fact]
    public void A_collection_gets_its_callbacks_and_a_stored_key_replaces_that_of_its_constructor()
    {
        Assert.Equal(3, Restored(new Summed { 1, 2 }).Sum);
        Assert.Equal([KeyValuePair.Create("bank", 5)], Receive<Seeded>("""{"bank":5}"""u8.ToArray()));
        Assert.Contains(
            "add its own",
            Assert.Throws<JsonException>(() => Receive<Seeded>("""{"ann":5}"""u8.ToArray())).Message);
    }

    [Fact]
    public void An_older_client_reads_a_reply_whose_computed_property_has_changed() =>
        Assert.Equal(new Bill(10), Codec.DecodeReply("""{"Net":10,"Off":1,"Total":9}"""u8, typeof(Bill)));

    [Fact]
    public void An_enum_keeps_the_names_of_its_own_converter()
    {
        var (codec, json) = (new JsonStateMachineCodec(new()), """{"in_progress":"in_progress"}""");

        var read = Receive<Dictionary<Phase, Phase>>(Encoding.UTF8.GetBytes(json), codec);

        Assert.Equal([KeyValuePair.Create(Phase.InProgress, Phase.InProgress)], read);
        Assert.Equal(json + End, Encoding.UTF8.GetString(Request(read, codec)));
    }

    [Fact]
    public void Read_only_properties_that_the_options_exclude_are_not_written()
    {
        var codec = new JsonStateMachineCodec(new() { IgnoreReadOnlyProperties = true });

        Assert.Equal("""{"Net":10}""" + End, Encoding.UTF8.GetString(Request(new Bill(10), codec)));
    }

    [Fact]
    public void A_reply_with_a_cycle_still_has_plain_JSON_if_the_options_ignore_cycles()
    {
        var (ring, options) = (new Ring(), Settings["without cycles"]);
        ring.Next = [ring, new(), new()];

        var reply = new JsonStateMachineCodec(options).EncodeReply(ring, typeof(Ring), Strictness.Lenient);

        Assert.Equal(JsonSerializer.Serialize(ring, options), Encoding.UTF8.GetString(reply).TrimStart());
    }

    [Fact]
    public void Preserved_references_are_written_as_plain_JSON()
    {
        var options = new JsonSerializerOptions { ReferenceHandler = ReferenceHandler.Preserve };
        var shared = new Settable<List<int>> { Value = [1] };

        var snapshot = Snapshot(new[] { shared, shared }.ToList(), new JsonStateMachineCodec(options));

        Assert.Equal(
            """{"$id":"1","$values":[{"$id":"2","Value":{"$id":"3","$values":[1]}},{"$ref":"2"}]}""" + End,
            Encoding.UTF8.GetString(snapshot.AsSpan(Envelope.HeaderBytes)));
    }

    [Fact]
    public void A_time_with_an_offset_stays_plain_JSON_for_older_servers()
    {
        var time = DateTimeOffset.MaxValue.ToOffset(TimeSpan.FromHours(-2));

        var request = Request(new Dictionary<DateTimeOffset, DateTimeOffset> { [time] = time });

        var (key, value) =
            JsonSerializer.Deserialize<Dictionary<DateTimeOffset, DateTimeOffset>>(request)!.Single();
        Assert.True(time.EqualsExact(key) && time.EqualsExact(value));
    }

    [Fact]
    public void Marks_are_found_across_the_chunks_of_a_large_snapshot()
    {
        var state = Enumerable.Range(0, 5_000).Select(at => new Noted(at)).ToList();

        var read = Restore<List<Positional<int>>>(Snapshot(state));

        Assert.Equal(Enumerable.Range(0, 5_000), read.Select(one => one.Value));
    }

    [Fact]
    public void A_private_setter_within_an_option_or_an_own_collection_gets_its_value()
    {
        var json = """{"Value":5}""";

        Assert.Equal(5, Receive<FSharpOption<PrivateSetter<int>>>(Encoding.UTF8.GetBytes(json)).Value.Value);
        Assert.Equal(5, Receive<Bag<PrivateSetter<int>>>(Encoding.UTF8.GetBytes($"[{json}]")).Single().Value);
    }

    private sealed record Noted(int Value, string? Note = null);

    private enum Shade
    {
        DarkRed,
        LightBlue,
    }

    [JsonPolymorphic(TypeDiscriminatorPropertyName = "kind")]
    [JsonDerivedType(typeof(Dog), 7)]
    private record Animal;

    private sealed record Dog(string Name) : Animal;

    private sealed class Everything
    {
        public Shade Shade { get; set; } = Shade.LightBlue;

        [JsonConverter(typeof(JsonStringEnumConverter))]
        public Shade? Named { get; set; } = Shade.LightBlue;

        [JsonConverter(typeof(Delegating))]
        public Noted Converted { get; set; } = new(1, "é");

        [JsonNumberHandling(JsonNumberHandling.WriteAsString | JsonNumberHandling.AllowReadingFromString)]
        public long[] Quoted { get; set; } = [1];

        [JsonPropertyOrder(-1)]
        public Animal[] Animals { get; set; } = [new Dog("rex"), new()];

        public Dictionary<Shade, (int, int)?> ByEnum { get; set; } = new() { [Shade.DarkRed] = null };

        public ImmutableDictionary<Guid, Uri> ById { get; set; } =
            ImmutableDictionary<Guid, Uri>.Empty.Add(Guid.AllBitsSet, new("https://example.com"));

        public KeyValuePair<string, byte[]>? Pair { get; set; } = new("a", [1]);

        public Memory<int> Memory { get; set; } = new[] { 1 };

        public FSharpOption<Noted>? Some { get; set; } = new Noted(2);

        public FSharpOption<int>? None { get; set; }

        public FSharpValueOption<int> Unset { get; set; }

        public Bag<int> Own { get; set; } = [1];

        public int Computed => Own.Count;

        [JsonExtensionData]
        public Dictionary<string, JsonElement> Rest { get; set; } = new() { ["x"] = JsonElement.Parse("1") };
    }

    // Among the options, this converter would call itself for ever.
    private sealed class Delegating : JsonConverter<Noted>
    {
        public override Noted Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            JsonSerializer.Deserialize<Noted[]>(ref reader, options)![0];

        public override void Write(Utf8JsonWriter writer, Noted value, JsonSerializerOptions options) =>
            JsonSerializer.Serialize(writer, new[] { value }, options);
    }

    private sealed class Bag<T> : ICollection<T>
    {
        private readonly List<T> _items = [];

        public int Count => _items.Count;

        public bool IsReadOnly => false;

        public void Add(T item) => _items.Add(item);

        public void Clear() => _items.Clear();

        public bool Contains(T item) => _items.Contains(item);

        public void CopyTo(T[] array, int arrayIndex) => _items.CopyTo(array, arrayIndex);

        public bool Remove(T item) => _items.Remove(item);

        public IEnumerator<T> GetEnumerator() => _items.GetEnumerator();

        IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
    }

    [JsonConverter(typeof(SnakeCase))]
    public enum Phase
    {
        InProgress = 1,
    }

    public sealed class SnakeCase() : JsonStringEnumConverter(JsonNamingPolicy.SnakeCaseLower);

    public sealed record Bill(decimal Net)
    {
        public decimal Total => Net;
    }

    public sealed class Ring
    {
        public List<Ring> Next { get; set; } = [];
    }

    public sealed class Seeded : Dictionary<string, int>
    {
        public Seeded() => this["bank"] = 0;
    }

    public sealed class Summed : List<int>, IJsonOnDeserialized
    {
        [JsonIgnore]
        public int Sum { get; private set; }

        public void OnDeserialized() => Sum = Enumerable.Sum(this);
    }
}
