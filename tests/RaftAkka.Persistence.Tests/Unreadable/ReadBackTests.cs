using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.Serialization;
using System.Text;
using System.Text.Json;
using Akka.Actor;
using Akka.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Json;
using RaftAkka.Testing;

namespace RaftAkka.Persistence.Tests.Unreadable;

/// <summary>Whether Akka's JSON reads a value back depends on the value, and not only on its class.</summary>
public sealed class ReadBackTests(ReadBackTests.Serializers serializers)
    : IClassFixture<ReadBackTests.Serializers>
{
    private const string ToArray = "ToArray()";
    private const string Correct = "Correct that value";
    private const string Default = "[DefaultValue]";

    private static readonly string[] Gift = ["gift"];
    private static readonly JsonElement Element = JsonSerializer.SerializeToElement(new { size = 3 });

    private static readonly object[] Readable =
    [
        "text", 7, 7L, 1.5m, Gift,
        new Placed(Gift), new Placed(new List<string>(Gift)), new Placed([]), new Placed(null),
        new Placed(ImmutableList.Create("gift")),
        new Box(new Placed(Gift)), new Box(new[] { new Placed(Gift), new Placed([]) }), new Box(1),
        new Box(default(JsonElement)), new Box(new Dictionary<string, object> { ["a"] = "b" }),
        new Box(new Dictionary<Placed, int>()), new Box(new Dictionary<string, Placed> { ["a"] = new(Gift) }),
        new Box(new Positive(1)), new Required("name"), new Computed(), Nested(40),
        new SignedUp(), new Box(new SignedUp()), new Grown(0) { Declared = 0 }, Stop.Instance, Cached.Used(),
    ];

    private static readonly Dictionary<string, (object Value, string Subject, string Cure)> Unreadable = new()
    {
        ["a collection expression"] = (new Placed(["gift"]), "the member Labels of", ToArray),
        ["a longer one"] = (new Placed(["gift", "wrap"]), "the member Labels of", ToArray),
        ["a LINQ result"] = (new Box(Gift.Select(label => label)), "the member Content of", ToArray),
        ["a LINQ result as the event"] = (Gift.Where(_ => true), "back a System.Linq", ToArray),
        ["a computed LINQ result"] = (new Word("a"), "the member Letters of", ToArray),
        ["a nested member"] = (new Box(new Placed(["gift"])), "member Content.Labels of", ToArray),
        ["a later item"] = (
            new Box(new[] { new Placed(Gift), new Placed(["gift"]) }), "Content[1].Labels of", ToArray),
        ["a dictionary's value"] = (
            new Box(new Dictionary<string, Placed> { ["b"] = new(["gift"]) }), "Content.b.Labels", ToArray),
        ["a dictionary's key"] = (
            new Box(new Dictionary<Placed, int> { [new(null)] = 1 }), "member Content of", Correct),
        ["a key like a name of the serializer"] = (
            new Box(new Dictionary<string, object> { ["$type"] = "b" }), "member Content of", Correct),
        ["two constructors"] = (new Twofold("a", "b"), $"back a {typeof(Twofold)}", "constructor"),
        ["two constructors of a member"] = (new Box(new Twofold("a")), "member Content of", "constructor"),
        ["an absent member"] = (new Required("a") { Name = null! }, "back a RaftAkka", "cannot be null"),
        ["a deep value"] = (Nested(70), "member Content.Content.", "MaxDepth"),
        ["false against an initializer"] = (
            new SignedUp { WantsNews = false }, "SignedUp.WantsNews", Default),
        ["null against an initializer"] = (
            new Box(new SignedUp { Language = null }), "Box.Content.Language", Default),
        ["a single id"] = (Guid.Empty, "a Guid", "record"),
        ["a single enum"] = (DayOfWeek.Monday, "a DayOfWeek", "record"),
        ["no setter"] = (Closed.With(3), "Closed.Count", "setter"),
        ["a JsonElement"] = (new Raw(Element), "the member Data of", "GetRawText()"),
        ["a JsonElement as an object"] = (
            new Box(new Dictionary<string, object> { ["a"] = Element }), "Content.a of", "GetRawText()"),
    };

    private readonly ManualClock _clock = new();

    public static TheoryData<string> Cases => [.. Unreadable.Keys];

    private Serializer Json => serializers.System.Serialization.FindSerializerForType(typeof(Box));

    [Theory, MemberData(nameof(Cases))]
    public void An_unreadable_value_is_refused_by_name_even_after_readable_ones_of_its_class(string name)
    {
        var (value, subject, cure) = Unreadable[name];
        foreach (var guard in new[] { NewGuard(), NewGuardBeyondItsBudget() })
        {
            Assert.All(Readable, readable => Check(guard, readable));

            var first = Assert.Throws<SerializationException>(() => Check(guard, value));
            var second = Assert.Throws<SerializationException>(() => Check(guard, value));

            Assert.Contains(subject, first.Message, StringComparison.Ordinal);
            Assert.Contains(cure, first.Message, StringComparison.Ordinal);
            Assert.Equal(first.Message, second.Message);
            Assert.All(Readable, readable => Check(guard, readable));
        }
    }

    [Fact]
    public void Everyday_values_are_not_refused()
    {
        var noon = new DateTime(2027, 1, 8, 12, 0, 0, DateTimeKind.Utc).AddTicks(1);
        object[] values =
        [
            Hold(noon), Hold(DateTime.SpecifyKind(noon, DateTimeKind.Local)), Hold(default(DateTime)),
            Hold(new DateTimeOffset(noon).ToOffset(TimeSpan.FromHours(2))), Hold(DateOnly.MaxValue),
            Hold(TimeOnly.MaxValue), Hold(TimeSpan.MaxValue), Hold(Guid.AllBitsSet), Hold(DayOfWeek.Sunday),
            Hold(1.50m), Hold(0.00m), Hold(10m), Hold(0.1f), Hold(double.NaN), Hold(-0.0), Hold((int?)0),
            Hold(ulong.MaxValue), Hold(""), Hold('a'), Hold(new Uri("urn:shop:1")), Hold("ab"u8.ToArray()),
            Hold((1, "a")), Hold(Gift.ToHashSet()), Hold(Gift.ToImmutableHashSet()),
            Hold(Gift.ToImmutableArray()), Hold(ActorRefs.Nobody),
            Hold(Gift.ToList().AsReadOnly()), Hold<IEnumerable<string>>(Gift), Hold(new Queue<string>(Gift)),
            Hold(Gift.ToDictionary(label => label, StringComparer.Ordinal)), Hold(new Version(1, 2)),
            Hold(serializers.System.DeadLetters), Hold(Akka.Util.Option<int>.None),
            new Priced(10), Guarded.With(3),
        ];

        Assert.All(values, value => Check(NewGuard(), value));

        static Holding<T> Hold<T>(T value) => new(value);
    }

    [Fact]
    public void Beyond_the_budget_a_known_shape_is_not_read_until_the_next_second()
    {
        var guard = NewGuardBeyondItsBudget();
        var negative = new Positive(1) { Number = -1 };
        Check(guard, new Box(new Dictionary<string, Positive[]> { ["a"] = [new(1)] }));
        var sameShape =
            new Box(new Dictionary<string, Positive[]> { ["b"] = [new(2), negative], ["c"] = [] });
        Check(guard, new Box(new Dictionary<string, Positive[]> { ["a"] = [] }));

        Check(guard, sameShape);
        _clock.Advance(TimeSpan.FromSeconds(1));

        var refusal = Assert.Throws<SerializationException>(() => Check(guard, sameShape));
        Assert.Contains("the member Content.b[1] of", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Defaults_and_enums_read_as_the_manual_says()
    {
        var old = Encoding.UTF8.GetBytes($$"""{"$type":"{{typeof(Grown).AssemblyQualifiedName}}"}""");
        var zeros = Json.ToBinary(new Grown(0) { Initialized = 0, Declared = 0, Day = DayOfWeek.Friday });

        Assert.Equal(new Grown(0) { Initialized = 1, Declared = 1 }, Json.FromBinary<Grown>(old));
        Assert.Equal(
            new Grown(0) { Initialized = 1, Declared = 0, Day = DayOfWeek.Friday },
            Json.FromBinary<Grown>(zeros));
        Assert.Contains("\"Day\":5", Encoding.UTF8.GetString(zeros), StringComparison.Ordinal);
    }

    private static Box Nested(int depth) => new(depth == 0 ? "core" : Nested(depth - 1));

    private ReadBackCheck NewGuard() => new(serializers.System, isOn: () => true, _clock);

    private ReadBackCheck NewGuardBeyondItsBudget()
    {
        var guard = NewGuard();
        Check(guard, new string('x', ReadBackBudget.BytesPerSecond - "\"\"".Length));
        return guard;
    }

    private void Check(ReadBackCheck guard, object value) => guard.Check(Json, value, Json.ToBinary(value));

    public sealed class Serializers : IDisposable
    {
        public ExtendedActorSystem System { get; } =
            TimerlessSystem.Create("json", "akka { loglevel = OFF, stdout-loglevel = OFF }");

        public void Dispose() => System.Dispose();
    }

    private sealed record Box(object Content);

    private sealed record Grown(int Parameter = 1)
    {
        public int Initialized { get; init; } = 1;

        [DefaultValue(1)]
        public int Declared { get; init; } = 1;

        public DayOfWeek Day { get; init; }
    }

    private sealed record SignedUp
    {
        public bool WantsNews { get; init; } = true;

        public string? Language { get; init; } = "en";
    }

    private sealed class Closed
    {
        public Closed()
        {
        }

        private Closed(int count) => Count = count;

        public int Count { get; }

        public static Closed With(int count) => new(count);
    }

    // Unlike plain Json.NET, Akka calls private setters.
    private sealed class Guarded
    {
        public int Count { get; private set; }

        public static Guarded With(int count) => new() { Count = count };
    }

    private sealed record Holding<T>(T Value);

    private sealed record Priced(decimal Net)
    {
        public decimal Gross { get; } = Net * 1.19m;
    }

    private sealed class Stop
    {
        public static readonly Stop Instance = new();
    }

    // The serializer leaves all of these out on purpose.
    private sealed class Cached
    {
        private int _reads;

        [Newtonsoft.Json.JsonIgnore]
        public string? Text { get; private set; }

        public static Cached Used() => new() { _reads = 1, Text = "a" };

        public int Read() => ++_reads;
    }

    private sealed record Raw(JsonElement Data)
    {
        public int Size => Data.GetProperty("size").GetInt32();
    }

    private sealed record Twofold(string First, string Second)
    {
        public Twofold(string both)
            : this(both, both)
        {
        }
    }

    private sealed record Positive(long Number)
    {
        public long Number { get; init; } =
            Number > 0 ? Number : throw new ArgumentOutOfRangeException(nameof(Number));
    }

    private sealed record Required(string Name)
    {
        public string Name { get; init; } = Name ?? throw new ArgumentNullException(nameof(Name));
    }

    // The serializer writes computed properties, and passes over them only if the constructor takes nothing.
    private sealed record Word(string Text)
    {
        public IEnumerable<char> Letters => Text.Where(char.IsAscii);
    }

    private sealed record Computed
    {
        public string Text { get; init; } = "{}";

        public JsonElement Parsed => JsonSerializer.Deserialize<JsonElement>(Text);

        public IEnumerable<char> Letters => Text.Where(char.IsAscii);
    }
}

internal sealed record Placed(IReadOnlyList<string>? Labels);
