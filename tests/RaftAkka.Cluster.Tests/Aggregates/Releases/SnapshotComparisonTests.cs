using System.Text;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Releases;

/// <summary>A class whose name ends with "Before" stands for an earlier form of the state.</summary>
public sealed class SnapshotComparisonTests(SnapshotComparisonTests.Systems systems)
    : IClassFixture<SnapshotComparisonTests.Systems>
{
    public enum Format { Json, Typed, JsonThenTyped }

    public static TheoryData<Format> Formats => [.. Enum.GetValues<Format>()];

    [Theory, MemberData(nameof(Formats))]
    public void The_order_of_sets_and_keys_is_no_disagreement(Format format) =>
        Assert.Null(Compare(
            format, new CartBefore(["a", "b"], new() { ["x"] = new(1), ["y"] = new(2) }),
            new Cart(["b", "a"], new() { ["y"] = new(2), ["x"] = new(1) })));

    [Fact]
    public void Neither_are_the_new_members_of_a_typed_value() => Assert.Null(Compare(
        Format.Typed, new CartBefore([], new() { ["y"] = new(2) }),
        new Cart([], new() { ["y"] = new(2, Tax: 1) }, Total: 3)));

    [Theory, MemberData(nameof(Formats))]
    public void A_zero_is_compared_even_if_the_format_leaves_it_out(Format format) =>
        Assert.Contains("Fee.Amount", Compare(format, new Fee(0), new Fee(5)));

    [Theory, MemberData(nameof(Formats))]
    public void Another_value_or_key_is_one_and_its_member_is_named(Format format)
    {
        var stored = new CartBefore([], new() { ["x"] = new(1) });

        Assert.Contains("Price", Compare(format, stored, new Cart([], new() { ["x"] = new(0) })));
        Assert.Contains("Cart.Lines", Compare(format, stored, new Cart([], new() { ["y"] = new(1) })));
        Assert.Contains("Cart.Tags", Compare(format, stored, new Cart(["a"], new() { ["x"] = new(1) })));
    }

    // Typed values do not even read such a snapshot.
    [Theory]
    [InlineData(Format.Json), InlineData(Format.JsonThenTyped)]
    public void So_is_a_renamed_member(Format format) =>
        Assert.NotNull(Compare(format, new FeeBefore(5), new Fee(5)));

    [Theory, MemberData(nameof(Formats))]
    public void So_is_another_class(Format format) =>
        Assert.Equal("its class", Compare(format, new Line(5), new Fee(5)));

    [Theory, MemberData(nameof(Formats))]
    public void A_member_that_is_stored_under_another_name_is_not_taken_for_a_new_one(Format format) =>
        Assert.Contains("Amount", Compare(format, new Aliased(1), new Aliased(2)));

    [Theory]
    [InlineData(Format.Json, false), InlineData(Format.JsonThenTyped, false), InlineData(Format.Typed, true)]
    public void Only_typed_values_store_a_private_field(Format format, bool isStored) =>
        Assert.Equal(isStored, Compare(format, new Tally().Add(1), new Tally().Add(2)) is not null);

    private static string Renamed(string text) => text.Replace("Before", "", StringComparison.Ordinal);

    private string? Compare(Format format, object stored, object replayed)
    {
        var writer = format == Format.Typed ? systems.Typed : systems.Json;
        var reader = format == Format.Json ? systems.Json : systems.Typed;
        var serializer = writer.Serialization.FindSerializerFor(stored);
        using var head = new Packer();
        head.Number(serializer.Identifier)
            .Text(Renamed(Akka.Serialization.Serialization.ManifestFor(serializer, stored)));
        var payload = Renamed(Encoding.UTF8.GetString(serializer.ToBinary(stored)));
        byte[] content = [.. head.Written, .. Encoding.UTF8.GetBytes(payload)];
        var snapshot = new UnreadSnapshot(content, new Payloads(reader, null));
        return SnapshotComparison.FindDifference(snapshot, snapshot.Read(), replayed);
    }

    public sealed class Systems : IDisposable
    {
        private static readonly TypedValueOptions Options = new(typeof(Cart).Assembly)
        {
            Includes = type => type.DeclaringType == typeof(SnapshotComparisonTests) && !type.IsNestedPublic,
        };

        public ExtendedActorSystem Json { get; } = TimerlessSystem.Create("json");

        public ExtendedActorSystem Typed { get; } = TimerlessSystem.Create("typed", Options.ToSetup());

        public void Dispose()
        {
            Json.Dispose();
            Typed.Dispose();
        }
    }

    internal sealed record CartBefore(HashSet<string> Tags, Dictionary<string, LineBefore> Lines);

    internal sealed record Cart(HashSet<string> Tags, Dictionary<string, Line> Lines, int Total = 0);

    internal sealed record LineBefore(int Price);

    internal sealed record Line(int Price, int Tax = 0);

    internal sealed record FeeBefore(int Sum);

    internal sealed record Fee(int Amount = 0);

    internal sealed record Aliased([property: Newtonsoft.Json.JsonProperty("a")] int Amount);

    internal sealed class Tally
    {
        private int _sum;

        public Tally Add(int amount)
        {
            _sum += amount;
            return this;
        }
    }
}
