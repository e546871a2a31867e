using System.Text.Json.Serialization;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Declaring;

public sealed class FingerprintTests
{
    private static readonly VirtualInstance First = new(type => type.DeclaringType == typeof(Release1));
    private static readonly VirtualInstance Second = new(type => type.DeclaringType == typeof(Release2));

    private static readonly Release1.Mixed Plain = new();

    // The journal keeps fingerprints for good, so this value never changes once it is released.
    [Fact]
    public void It_has_its_bytes() => Assert.Equal("A14942C63F5E0BB919D65E61C514F8DE", Of(new Release1.Mixed
    {
        Price = 1.5m,
        Time = DateTimeOffset.UnixEpoch,
        Route = ["a", null],
        Counts = new() { ["a"] = 1, ["b"] = 2 },
        Any = new Release1.Place("tea", Release1.Size.Large),
        Payment = new Release1.Card(),
    }));

    [Fact]
    public void It_survives_new_members_and_renames_that_keep_their_stored_names()
    {
        var (old, renamed) =
            (new Release1.Place("tea", Release1.Size.Large), new Release2.Buy(Release2.Size.Big, "tea"));

        Assert.Equal(Of(old), Of(renamed, Second));
        Assert.NotEqual(Of(old), Of(renamed with { Quantity = 0 }, Second));
    }

    [Fact]
    public void Equal_commands_have_the_same()
    {
        var time = DateTimeOffset.UnixEpoch;
        (Release1.Mixed One, Release1.Mixed Other)[] pairs =
        [
            (Plain, new() { Received = time }),
            (Plain, new() { Price = 0.00m }),
            (new() { Price = 30m }, new() { Price = 30.00m }),
            (new() { Time = time }, new() { Time = time.ToOffset(TimeSpan.FromHours(1)) }),
            (new() { Route = ["a", "b"] }, new() { Route = new List<string> { "a", "b" } }),
            (new() { Route = new HashSet<string> { "a", "b" } },
                new() { Route = new HashSet<string> { "b", "a" } }),
            (new() { Counts = new() { ["a"] = 1, ["b"] = 2 } },
                new() { Counts = new() { ["b"] = 2, ["a"] = 1 } }),
            (new() { Any = Plain }, new() { Any = Plain with { Received = time } }),
        ];

        Assert.All(pairs, pair => Assert.Equal(Of(pair.One), Of(pair.Other)));
    }

    [Fact]
    public void Different_commands_have_different_ones()
    {
        Release1.Mixed[] all =
        [
            Plain, new() { Price = 1 }, new() { Route = [] }, new() { Route = [""] },
            new() { Route = [null] },
            new() { Route = ["a", "b"] }, new() { Route = ["b", "a"] }, new() { Route = ["ab"] },
            new() { Counts = new() { ["a"] = 1, ["b"] = 2 } },
            new() { Counts = new() { ["a"] = 2, ["b"] = 1 } },
            new() { Any = 1 }, new() { Any = "1" }, new() { Payment = new Release1.Card() },
            new() { Payment = new Release1.Cash() },
        ];

        Assert.Distinct(all.Select(command => Of(command)));
        Assert.NotEqual(Of(new Release1.Card()), Of(new Release1.Cash()));
    }

    private static string Of(object command, VirtualInstance? release = null) =>
        Convert.ToHexString(Fingerprint.Of(command, (release ?? First).Values.Serializer));

    internal static class Release1
    {
        internal enum Size
        {
            Small,
            Large,
        }

        [StoredName("Place")]
        internal sealed record Place(string Item, Size Size);

        internal abstract record Payment;

        internal sealed record Card : Payment;

        internal sealed record Cash : Payment;

        internal sealed record Mixed([property: MayDifferOnRetry] DateTimeOffset Received = default)
        {
            public decimal Price { get; init; }

            public DateTimeOffset? Time { get; init; }

            public IReadOnlyCollection<string?>? Route { get; init; }

            public Dictionary<string, int>? Counts { get; init; }

            public object? Any { get; init; }

            public Payment? Payment { get; init; }
        }
    }

    internal static class Release2
    {
        internal enum Size
        {
            Small,
            Medium,
            [JsonStringEnumMemberName("Large")]
            Big,
        }

        [StoredName("Place")]
        internal sealed record Buy(
            Size Size, [property: JsonPropertyName("Item")] string Product, int Quantity = 1)
        {
            public IReadOnlyList<string> Labels { get; init; } = [];

            public string? Note { get; init; }
        }
    }
}
