using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Tests.Typed;

/// <summary>
/// Random pairs of versions of a type, whose member is called Old in one and New in the other. Each version
/// has its own style and default, and either one writes the data.
/// </summary>
public sealed class RenameSweepTests
{
    // The values in one row are the same. Any two rows differ.
    private static readonly Type[][] Defaults =
    [
        [typeof(Zero<int>), typeof(Zero<long>), typeof(NullableZero)], [typeof(One)],
        [typeof(Zero<bool>)], [typeof(True)], [typeof(EmptyText)], [typeof(Text)],
        [typeof(Zero<string>), typeof(Zero<int?>), typeof(Zero<List<int>>), typeof(Zero<Address>)],
        [typeof(Fresh<List<int>>), typeof(Fresh<HashSet<int>>)], [typeof(OneItem)],
        [typeof(OnePair)], [typeof(Zero<Level>)], [typeof(HighLevel)],
        [typeof(Fresh<Address>)], [typeof(OtherAddress)], [typeof(Zero<Guid>)], [typeof(Zero<TimeSpan>)],
    ];

    private static readonly Type[] OldStyles =
        [typeof(Earlier.Initialized<,>), typeof(Earlier.Constructed<,>), typeof(Earlier.Struct<,>)];

    private static readonly Type[] NewStyles =
        [typeof(Next.Initialized<,>), typeof(Next.Constructed<,>), typeof(Next.Struct<,>)];

    private static readonly Type[] Positions =
        [typeof(Root<>), typeof(Nested<>), typeof(InList<>), typeof(InDictionary<>)];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_rename_keeps_the_value_or_is_refused_and_older_data_warns(int seed)
    {
        var random = new Random(seed);
        foreach (var _ in Enumerable.Range(0, Sweep.Of(100, part: 30)))
        {
            var oldRow = Pick(Defaults);
            var newRow = random.Next(3) == 0 ? oldRow : Pick(Defaults);
            Type[] versions =
                [Version(Pick(OldStyles), Pick(oldRow)), Version(Pick(NewStyles), Pick(newRow))];
            random.Shuffle(versions);
            var position = Pick(Positions);

            Check(
                Made(position, versions[0]), Made(position, versions[1]), isSame: oldRow == newRow,
                sharesNoMember: position == typeof(Root<>));
        }

        T Pick<T>(T[] all) => all[random.Next(all.Length)];
    }

    [Fact]
    public void Every_default_may_be_removed_added_or_renamed_with_the_attribute()
    {
        foreach (var value in Defaults.SelectMany(row => row))
        {
            var old = Activator.CreateInstance(Version(typeof(Earlier.Initialized<,>), value))!;
            var declared = Activator.CreateInstance(Version(typeof(Next.Declared<,>), value))!;

            Check(old, new Later.Removed(), isSame: true);
            Check(new Later.Removed(), old, isSame: true);
            Check(old, declared, isSame: true);
        }
    }

    private static void Check(object written, object reader, bool isSame, bool sharesNoMember = false)
    {
        foreach (var role in Enum.GetValues<ValueRole>())
        {
            foreach (var byFields in (bool[])[false, true])
            {
                var (strict, older) = (Read(Strictness.Strict), Read(Strictness.Lenient));
                var story = $"{written.GetType().Display()} to {reader.GetType().Display()}, {role}, "
                    + $"by fields: {byFields}: {strict.Refusal} {older.Refusal}";

                if (sharesNoMember && role == ValueRole.Reply)
                {
                    Assert.True(strict.Refusal is not null && older.Refusal is not null, story);
                    continue;
                }

                Assert.True(isSame ? strict.Refusal is null : NamesBoth(strict.Refusal), story);
                Assert.True(older.Refusal is null && strict.Warnings is [], story);
                Assert.True(
                    isSame ? older.Warnings is [] : older.Warnings is [var one] && NamesBoth(one), story);
                Assert.Equal(JsonSerializer.Serialize(reader), JsonSerializer.Serialize(older.Value));

                Decoded Read(Strictness strictness) => Decoded.Of(
                    Decoded.BytesOf(written, role, byFields, strictness, codec: null),
                    reader.GetType(), role);
            }
        }
    }

    private static bool NamesBoth(string? text) => text is not null
        && text.Contains("Old", StringComparison.Ordinal) && text.Contains("New", StringComparison.Ordinal);

    private static Type Version(Type style, Type value) =>
        style.MakeGenericType(value.ArgumentsAs(typeof(IDefault<>))![0], value);

    private static object Made(Type position, Type version) => Activator.CreateInstance(
        position == typeof(Root<>) ? version : position.MakeGenericType(version))!;

    private interface IDefault<out T>
    {
        static abstract T Value { get; }
    }

    private enum Level { Low, High }

    private sealed record Address(string City)
    {
        public Address() : this("Oslo")
        {
        }
    }

    private sealed class Zero<T> : IDefault<T?> { public static T? Value => default; }

    private sealed class Fresh<T> : IDefault<T> where T : new() { public static T Value => new(); }

    private sealed class NullableZero : IDefault<int?> { public static int? Value => 0; }

    private sealed class One : IDefault<int> { public static int Value => 1; }

    private sealed class True : IDefault<bool> { public static bool Value => true; }

    private sealed class EmptyText : IDefault<string> { public static string Value => ""; }

    private sealed class Text : IDefault<string> { public static string Value => "none"; }

    private sealed class OneItem : IDefault<List<int>> { public static List<int> Value => [1]; }

    private sealed class OnePair : IDefault<Dictionary<string, int>>
    {
        public static Dictionary<string, int> Value => new() { ["a"] = 0 };
    }

    private sealed class HighLevel : IDefault<Level> { public static Level Value => Level.High; }

    private sealed class OtherAddress : IDefault<Address> { public static Address Value => new("Rome"); }

    private sealed class Root<T>;

    private sealed class Nested<T> where T : new() { public T Part { get; set; } = new(); }

    private sealed class InList<T> where T : new() { public List<T> Part { get; set; } = [new(), new()]; }

    private sealed class InDictionary<T> where T : new()
    {
        public Dictionary<string, T> Part { get; set; } = new() { ["a"] = new() };
    }

    private static class Earlier
    {
        public sealed class Initialized<T, TDefault> where TDefault : IDefault<T>
        {
            public T Old { get; set; } = TDefault.Value;
        }

        public sealed record Constructed<T, TDefault>(T Old) where TDefault : IDefault<T>
        {
            public Constructed() : this(TDefault.Value)
            {
            }
        }

        public record struct Struct<T, TDefault>() where TDefault : IDefault<T>
        {
            public T Old { get; init; } = TDefault.Value;
        }
    }

    private static class Next
    {
        public sealed class Initialized<T, TDefault> where TDefault : IDefault<T>
        {
            public T New { get; set; } = TDefault.Value;
        }

        public sealed record Constructed<T, TDefault>(T New) where TDefault : IDefault<T>
        {
            public Constructed() : this(TDefault.Value)
            {
            }
        }

        public record struct Struct<T, TDefault>() where TDefault : IDefault<T>
        {
            public T New { get; init; } = TDefault.Value;
        }

        public sealed class Declared<T, TDefault> where TDefault : IDefault<T>
        {
            [JsonPropertyName("Old")]
            public T New { get; set; } = TDefault.Value;
        }
    }
}
