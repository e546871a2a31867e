using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json.Serialization;

namespace RaftAkka.Tests.Typed;

#pragma warning disable CS0169, CS0414, CS0649   // Only the codec uses some of these fields.

// Versions of a type with a member Value. Each has its own name, which the codec does not store.
internal interface IHolds<out T>
{
    T Reveal();
}

internal sealed record AsRecord<T>(T Value) : IHolds<T>
{
    public T Reveal() => Value;
}

internal record struct AsStruct<T>(T Value) : IHolds<T>
{
    public readonly T Reveal() => Value;
}

internal class WithSetter<T> : IHolds<T>
{
    public T Value { get; set; } = default!;

    public T Reveal() => Value;
}

internal sealed class InBase<T> : WithSetter<T>;

internal sealed class WithPrivateSetter<T> : IHolds<T>
{
    public T Value { get; private set; } = default!;

    public static WithPrivateSetter<T> Of(T value) => new() { Value = value };

    public T Reveal() => Value;
}

internal sealed class WithPublicField<T> : IHolds<T>
{
    public T Value = default!;

    public T Reveal() => Value;
}

internal sealed class WithPrivateField<T>(T given) : IHolds<T>
{
    private readonly T _value = given;

    public T Reveal() => _value;
}

internal sealed class WithBackingField<T> : IHolds<T>
{
    private T _value = default!;

    public T Value => _value;

    public static WithBackingField<T> Of(T value) => new() { _value = value };

    public T Reveal() => _value;
}

internal sealed class WithParameter<T>(T value) : IHolds<T>
{
    public T Reveal() => value;
}

internal sealed class WithPrivateConstructor<T> : IHolds<T>
{
    private WithPrivateConstructor(T value) => Value = value;

    internal T Value { get; }

    public static WithPrivateConstructor<T> Of(T value) => new(value);

    public T Reveal() => Value;
}

/// <summary>Later versions of a type with the one member Value. They print what they hold.</summary>
internal static class Later
{
    internal sealed class Encapsulated
    {
        private readonly List<int> _value = [7];

        public IReadOnlyList<int> Value => _value;

        public override string ToString() => string.Join(',', _value);
    }

    internal sealed class Viewed
    {
        private readonly HashSet<int> _value = [];

        public ReadOnlyCollection<int> Value => new([.. _value]);

        public override string ToString() => string.Join(',', _value);
    }

    internal sealed class KeptView
    {
        private readonly List<int> _items = [];

        public KeptView() => Value = _items.AsReadOnly();

        public IReadOnlyList<int> Value { get; }
    }

    internal sealed record Trimming
    {
        private readonly string _value = "";

        public string Value { get => _value; init => _value = value.Trim(); }

        public override string ToString() => _value;
    }

    internal sealed class Clamping(int value)
    {
        public int Value { get; } = Math.Max(0, value);

        public override string ToString() => $"{Value}";
    }

    internal sealed class Checking
    {
        public Checking(int value)
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            Value = value;
        }

        public int Value { get; }

        public override string ToString() => $"{Value}";
    }

    internal sealed class InCents
    {
        private long _cents;

        public decimal Value { get => _cents / 100m; private set => _cents = (long)(value * 100); }

        public override string ToString() => $"{_cents}";
    }

    internal sealed class Stamping
    {
        private int _value;
        private long _changed;

        public int Value { get => _value; set => (_value, _changed) = (value, DateTime.UtcNow.Ticks); }

        public override string ToString() => $"{_value} {_changed}";
    }

    internal sealed class Appending
    {
        public Appending(List<int> value)
        {
            value.Add(0);
            (Value, Count) = (value, value.Count);
        }

        public List<int> Value { get; }

        public int Count { get; }
    }

    internal sealed class Counting(List<int> value)
    {
        private readonly int _count = value.Count;

        public List<int> Value { get; } = value;

        public override string ToString() => $"{_count}";
    }

    internal sealed record Computed(int Half = 2)
    {
        public int Value => 2 * Half;

        public override string ToString() => $"{Value}";
    }

    internal sealed record Constant(int Value, string Unit = "EUR")
    {
        private readonly int _limit = 7;

        public List<int> Tags { get; } = [1];

        public override string ToString() => $"{Value} {Unit} {_limit} {Tags.Count}";
    }

    internal sealed record Required(int Value)
    {
        public required string Owner { get; init; }
    }

    internal sealed record WithId(int Value)
    {
        public Guid Id { get; init; } = Guid.NewGuid();
    }

    internal sealed class WithHash(string value)
    {
        private readonly int _bucket = value.GetHashCode(StringComparison.Ordinal);

        public string Value { get; } = value;
    }

    internal sealed class WithClock
    {
        private DateTime _opened;

        public WithClock() => Open();

        public int Value { get; set; }

        private void Open() => _opened = DateTime.UtcNow;
    }

    internal sealed class ThroughVariable
    {
        public ThroughVariable()
        {
            var now = DateTime.UtcNow;
            Value = now.Day;
            Year = now.Year;
        }

        public int Value { get; set; }

        public int Year { get; set; }
    }

    internal sealed class ThroughArgument
    {
        public ThroughArgument(int value, DateTime? opened = null)
        {
            opened ??= DateTime.Today;
            Value = value;
            Opened = opened;
        }

        public int Value { get; }

        public DateTime? Opened { get; }
    }

    internal sealed record ThroughOverload(int Value, DateTime Opened)
    {
        public ThroughOverload(int value) : this(value, DateTime.Today)
        {
        }
    }

    internal sealed class BesideClock
    {
        public BesideClock()
        {
            var now = DateTime.UtcNow;
            Value = now.AddDays(now.Day);
            Unit = "EUR";
            Tags = [1];
        }

        public DateTime Value { get; set; }

        public string Unit { get; }

        public List<int> Tags { get; }

        public override string ToString() => $"{Value.Hour} {Unit} {Tags.Count}";
    }

    internal sealed record Formatted(int Half = 2)
    {
        public string Value => $"{Half}!";

        public override string ToString() => Value;
    }

    internal sealed record Listed(int Half = 2)
    {
        public List<int> Value => [Half];

        public override string ToString() => $"{Half}";
    }

    internal sealed record Fixed
    {
        public int Value => GetType().Name.Length;
    }

    internal sealed class Tree(List<Tree> value)
    {
        public List<Tree> Value { get; } = value;

        public int Size { get; } = 1 + value.Sum(SizeOf);

        public override string ToString() => $"{Size}";

        private static int SizeOf(Tree tree) => tree.Size;
    }

    internal sealed record Removed;

    internal sealed record Ignored([property: JsonIgnore] int Value);

    internal sealed record Renamed(int Total);

    internal sealed record KeptName([property: JsonPropertyName("Value")] int Total);

    internal sealed class Migrating
    {
        public ImmutableList<int> Values { get; set; } = [];

        public int Value { set => Values = [value]; }

        public override string ToString() => string.Join(',', Values);
    }

    internal enum Color
    {
        Red,
        Green,
        [JsonStringEnumMemberName("Blue")]
        Navy,
    }

    [JsonDerivedType(typeof(CreditCard), "Card")]
    internal abstract record Payment;

    internal sealed record CreditCard(int Value) : Payment;

    internal abstract record Coin;

    internal sealed record Euro(int Value) : Coin;
}

internal static class Earlier
{
    internal enum Color
    {
        Red,
        Blue,
        Pink,
    }

    internal abstract record Payment;

    internal sealed record Card(int Value) : Payment;

    internal sealed class Tree(List<Tree> value)
    {
        public List<Tree> Value { get; } = value;
    }
}
