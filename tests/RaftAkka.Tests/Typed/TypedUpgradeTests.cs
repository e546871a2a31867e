using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using static RaftAkka.Tests.Typed.Trips;

namespace RaftAkka.Tests.Typed;

/// <summary>Two versions of an application, or of this library, with the same bytes.</summary>
public sealed class TypedUpgradeTests
{
    // NaN needs the field format.
    [Theory]
    [InlineData(1.5)]
    [InlineData(double.NaN)]
    public void Unused_new_properties_do_not_stop_the_older_application(double price)
    {
        Assert.Equal(new First(price), Receive<First>(Request(new Second(price))));
        Assert.Equal([new First(price)], Restore<HashSet<First>>(Snapshot<HashSet<Second>>([new(price)])));
    }

    [Theory]
    [InlineData(1.5)]
    [InlineData(double.NaN)]
    public void The_older_application_never_drops_a_new_property_in_use(double price) => Assert.All(
        [new Second(price, Note: ""), new(price, Count: 0), new(price) { Tags = { "a" } }], used =>
        {
            Assert.Throws<JsonException>(() => Receive<First>(Request(used)));
            Assert.Throws<JsonException>(() => Restore<First>(Snapshot(used)));
        });

    [Theory]
    [InlineData(1.5)]
    [InlineData(double.NaN)]
    public void New_properties_get_their_defaults(double price) => Assert.All(
        [Receive<Second>(Request(new First(price))), Restore<Second>(Snapshot(new First(price)))],
        read => Assert.Equal((price, 1, true, 0), (read.Price, read.Count, read.IsOpen, read.Tags.Count)));

    [Theory]
    [InlineData(1.5)]
    [InlineData(double.NaN)]
    public void A_changed_default_does_not_change_old_entries(double price) =>
        Assert.Equal(1, Receive<Third>(Request(new Second(price))).Count);

    [Theory]
    [InlineData(1.5)]
    [InlineData(double.NaN)]
    public void A_new_property_may_get_its_default_from_the_old_constructor(double price)
    {
        var (first, later) = (new First(price), new Overloaded(price));

        Assert.Equal(later, Receive<Overloaded>(Request(first)));
        Assert.Equal(later, Restore<Overloaded>(Snapshot(first)));
        Assert.Equal([first, first], [Receive<First>(Request(later)), Restore<First>(Snapshot(later))]);
        Assert.Throws<JsonException>(() => Receive<First>(Request(new Overloaded(price, 0))));
    }

    [Fact]
    public void An_unused_property_is_recognized_although_the_constructor_checks_its_arguments() =>
        Assert.Equal(2, Receive<Positional<int>>(Request(new Positive(2))).Value);

    [Fact]
    public void Digests_of_states_with_other_members_are_not_compared() =>
        Assert.NotEqual(Digest(new First(1)).Format, Digest(new Later.First(1)).Format);

    [Fact]
    public void A_renamed_command_keeps_its_name_and_so_do_the_others()
    {
        Assert.Equal(
            """{"$type":"Cancel"}""" + End, Encoding.UTF8.GetString(Request<Command>(new Release())));
        Assert.IsType<Reserve>(Receive<Command>("""{"$type":"Reserve"}"""u8.ToArray()));
    }

    [Fact]
    public void Values_that_earlier_releases_stored_but_did_not_read_come_back()
    {
        Assert.Equal(5, Receive<PrivateSetter<int>>("""{"Value":5}"""u8.ToArray()).Value);
        Assert.Equal([5], Restore<GetOnlyList<int>>([0xF9, 1, .. """{"Items":[5]}"""u8]).Items);
    }

    [Fact]
    public void A_cache_that_a_query_fills_does_not_change_the_digest()
    {
        var greeting = new Greeting("ann");
        IStateDigest machine = new Keeper<List<Greeting>>([]) { State = { greeting } };
        var before = Bytes(machine.CaptureDigest());

        Assert.Equal("hello ann", greeting.Text);

        Assert.Equal(before, Bytes(machine.CaptureDigest()));
    }

    [Fact]
    public void A_snapshot_with_shared_objects_has_only_its_fields()
    {
        List<int> shared = [1];

        var snapshot = Snapshot(new[] { shared, shared });

        Assert.StartsWith("#2{", Encoding.UTF8.GetString(snapshot.AsSpan(2)), StringComparison.Ordinal);
        var read = Restore<List<int>[]>(snapshot);
        Assert.Same(read[0], read[1]);
    }

    [Fact]
    public void A_snapshot_with_both_forms_as_0_8_0_wrote_it_keeps_its_shared_objects()
    {
        List<int> shared = [1];
        var both = Codec.Encode(
            new[] { shared, shared }, typeof(List<int>[]), ValueRole.State, Strictness.Strict,
            bothMax: long.MaxValue);
        Assert.True(both.FirstSpan.StartsWith(Preamble.Mark));

        var read = Restore<List<int>[]>([0xF9, 1, .. both.ToArray()]);

        Assert.Same(read[0], read[1]);
    }

    // The size of a result is part of the replicated state, and that of an answer is not.
    [Fact]
    public void Only_the_result_of_a_command_keeps_both_forms()
    {
        var result = Codec.EncodeReply(new Derived<int>(1), typeof(Base<int>), Strictness.Lenient);
        var answer = Codec.EncodeReply(new Derived<int>(1), typeof(Base<int>), Strictness.Strict);

        Assert.True(result.AsSpan().StartsWith(Preamble.Mark));
        Assert.Equal(new Base<int>(7), JsonSerializer.Deserialize<Base<int>>(result, OlderServer));
        Assert.True(answer.AsSpan().StartsWith(FieldFormat.Mark));
    }

    // These bytes are in logs and backups.
    [Fact]
    public void Marks_and_fields_have_these_bytes()
    {
        Assert.Equal("""{"Price":1,"Count" :2}""" + End, Encoding.UTF8.GetString(Request(new Third(1))));
        Assert.Equal(
            """#2{"$id":0,"$items":[{"key":"a","value":{"Price":"NaN","Count?":"2"}}]}""" + "\r\r",
            Encoding.UTF8.GetString(Request(new Dictionary<string, Third> { ["a"] = new(double.NaN) })));
    }

    private sealed record First(double Price);

    private sealed record Second(double Price, string? Note = null, int Count = 1)
    {
        public bool IsOpen { get; init; } = true;

        public List<string> Tags { get; } = [];

        public double Total => Price * Count;
    }

    private sealed record Third(double Price, int Count = 2);

    private sealed record Overloaded(double Price, int Count)
    {
        public Overloaded(double price) : this(price, 7)
        {
        }
    }

    private sealed class Positive
    {
        public Positive(int value)
        {
            ArgumentOutOfRangeException.ThrowIfNegativeOrZero(value);
            (Value, Tags) = (value, []);
        }

        public int Value { get; }

        public List<string> Tags { get; init; }
    }

    private static class Later
    {
        public sealed record First(double Price, string? Note = null);
    }

    // System.Text.Json rejects this subtype, which must not affect the others.
    private sealed record Unlisted([property: JsonPropertyName("$type")] string Kind) : Command;

    [JsonDerivedType(typeof(Release), "Cancel")]
    private abstract record Command;

    private sealed record Release : Command;

    private sealed record Reserve : Command;

    private sealed record Greeting(string Name)
    {
        public Guid Id { get; init; } = Guid.NewGuid();

        public string Word { get; } = "hello";

        public string Text => field ??= $"{Word} {Name}";
    }
}
