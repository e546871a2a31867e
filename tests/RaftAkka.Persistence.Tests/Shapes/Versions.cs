using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using NodaTime;
using RaftAkka.Typed;

namespace RaftAkka.Persistence.Tests.Shapes;

/// <summary>The classes of the releases that have run.</summary>
internal static class Was
{
    public enum Size { Small, Medium, Large, Huge }

    public enum Rights { None = 0, Read = 1, Write = 2, All = Read | Write }

    [Flags]
    public enum Days { None = 0, Monday = 1, Friday = 2, All = Monday | Friday }

    public enum Color { Red, Green }

    public sealed record FirstInvoice(int Net);

    public sealed record Invoice(int Net, int TaxPercent = 19);

    public sealed record Box<T>(T Value);

    public sealed class Hidden<T>(T value)
    {
        public T Reveal() => value;
    }

    public sealed record Chain<T>(T? Value, Chain<T>? Next);

    public abstract record Payment;

    public sealed record Card(int Number, int Fee = 1) : Payment;

    public sealed record Cash(int Number, int Fee = 1) : Payment;

    public record struct Point(int X, int Y = 1);

    public sealed record Two(Invoice Old, Now.Invoice New);

    public sealed class Counter
    {
        private readonly int _step = 1;

        public int Step() => _step;
    }

    public sealed record Omitting
    {
        [JsonIgnore]
        public int Cache { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public (int X, int Y) At { get; init; }
    }

    public sealed record Priced(int Net)
    {
        public int Gross { get; } = Net * 119 / 100;
    }

    public sealed record Charged(int Price);

    public sealed record Quantified(int Price, int Quantity);

    public sealed record Noted(int Price, string? Note = null);

    public sealed record NoteUnused(int Price, [property: Obsolete("Unused.")] string? Note = null);

    public sealed record NoteOptional(int Price, [property: OlderReleasesMayIgnore] string? Note = null);

    public sealed record Ordered(int Price)
    {
        public int Quantity { get; init; }
    }

    public sealed record Sized(int Price)
    {
        public Size Size { get; init; }
    }

    public sealed class Fee(decimal amount, string label)
    {
        public static readonly Fee Late = new(5, "late");
        public static readonly Fee Lost = new(20, "lost");

        public decimal Amount { get; } = amount;

        public string Label { get; } = label;
    }

    public sealed record Options(int Retries = 3);

    public sealed record Allowed(
        int Amount, List<string> Labels, Size Size = Size.Small, Payment? Paid = null)
    {
        public int Count { get; init; } = 2;

        public Options Options { get; init; } = new();

        public List<int> Codes { get; init; } = [1];

        public Guid Id { get; init; } = Guid.NewGuid();
    }

    public record Shipping;

    public sealed record Parcel : Shipping
    {
        public int Weight { get; init; }
    }

    public sealed record Maybe<T>(FSharpOption<T> Value);

    public sealed record Listed<T>(FSharpList<T> Value);

    public sealed record Filed(LocalDate? On);

    public sealed record Single(int Value);

    [CompilationMapping(SourceConstructFlags.SumType)]
    public readonly struct Change(int tag)
    {
        private readonly int _tag = tag;

        public static Change Suspended
        {
            [CompilationMapping(SourceConstructFlags.UnionCase, 0)]
            get => new(0);
        }

        public static Change Resumed
        {
            [CompilationMapping(SourceConstructFlags.UnionCase, 1)]
            get => new(1);
        }

        public int Tag => _tag;
    }
}

/// <summary>The classes of the release that is compared.</summary>
internal static class Now
{
    public enum Size { Tiny, Small, Medium, Big, Bigger, Biggest, Large, Huge }

    public enum Rights { None = 0, Read = 1, Write = 2, Delete = 4, All = Read | Write | Delete }

    [Flags]
    public enum Days { None = 0, Monday = 1, Tuesday = 2, Friday = 4, All = Monday | Tuesday | Friday }

    public enum Color { Crimson, Green, Blue }

    public sealed record Invoice(int Net, int TaxPercent = 21);

    public sealed record Box<T>(T Value);

    public sealed record Chain<T>(T? Value, Chain<T>? Next);

    public abstract record Payment;

    public sealed record Card(int Number, int Fee = 2) : Payment;

    public sealed record Cash(int Number, int Fee = 1) : Payment;

    public sealed record Voucher(int Number, string Code) : Payment;

    public record struct Point(int X, int Y = 2);

    public sealed record Two(Invoice Old, Invoice New);

    public sealed class Counter
    {
        private readonly int _step = 2;

        public int Step() => _step;
    }

    public sealed record Omitting
    {
        [JsonIgnore]
        public int Cache { get; set; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public (int X, int Y) At { get; init; } = (5, 5);
    }

    public sealed record Priced(int Net)
    {
        public int Gross { get; } = Net * 121 / 100;
    }

    public sealed record Charged(int Price, string Currency);

    public sealed record ChargedRequired(int Price)
    {
        public required int Currency { get; init; }
    }

    public sealed record ChargedToday(int Price)
    {
        public int Quantity { get; init; } = DateTime.Today.Day;
    }

    // Akka's JSON calls the constructor without parameters.
    public sealed class StampedWhenMade()
    {
        public StampedWhenMade(int price) : this()
        {
            Price = price;
            Day = DateTime.Today.Day;
        }

        public int Price { get; init; }

        public int Day { get; init; } = 1;
    }

    public sealed record ChargedUnset(int Price)
    {
        public string Currency { get; init; } = null!;
    }

    public sealed record Quantified(int Price, int Quantity = 0);

    public sealed record QuantifiedOnce(int Price, int Quantity = 1);

    public sealed record Noted(int Price)
    {
        [JsonIgnore, Newtonsoft.Json.JsonIgnore]
        public string? Note { get; init; }
    }

    public sealed record Ordered(int Price)
    {
        public int Quantity { get; init; } = 1;
    }

    public sealed record Sized(int Price)
    {
        public Size Size { get; init; }
    }

    public sealed class Fee(decimal amount, bool isTaxed)
    {
        public static readonly Fee Late = new(8, true);
        public static readonly Fee Lost = new(20.00m, true);

        public decimal Amount { get; } = amount;

        public bool IsTaxed { get; } = isTaxed;
    }

    public sealed record Settings(int Retries = 3, int Pause = 1);

    public abstract record Means;

    [StoredName("Renamed.Card")]
    public sealed record CreditCard(int Number, int Fee = 1) : Means;

    public sealed record Coupon(string Code) : Means;

    public sealed record Allowed(
        ImmutableArray<string> Labels, [property: JsonPropertyName("Amount")] long Total,
        Size Size = Size.Small, Means? Paid = null, string? Note = null, decimal Count = 2.0m)
    {
        public Settings Options { get; init; } = new();

        public IReadOnlyList<long> Codes { get; init; } = [1];

        public Guid Id { get; init; } = Guid.CreateVersion7();

        public int Level { get; init; }

        public string? Remark { get; init; }

        public string Channel { get; init; } = "web";

        public int Twice => Level * 2;
    }

    public sealed record AllowedInJson(
        [property: Newtonsoft.Json.JsonProperty("Price")] int Amount, int More = 0)
    {
        public int Quantity { get; init; } = 1;
    }

    public record Shipping;

    public sealed record Parcel : Shipping
    {
        public int Weight { get; init; } = 1;
    }

    // LocalTime stands for a version of LocalDate with other fields.
    public sealed record Filed(LocalTime? On);

    public sealed record WithOption(int Price, FSharpOption<string> Note);

    public sealed class Several
    {
        public List<int> Values { get; set; } = null!;

        public int Value { set => Values = [value]; }
    }

    [CompilationMapping(SourceConstructFlags.SumType)]
    public readonly struct Change(int tag)
    {
        private readonly int _tag = tag;

        public static Change Resumed
        {
            [CompilationMapping(SourceConstructFlags.UnionCase, 0)]
            get => new(0);
        }

        public static Change Suspended
        {
            [CompilationMapping(SourceConstructFlags.UnionCase, 1)]
            get => new(1);
        }

        public int Tag => _tag;
    }
}

/// <summary>Classes that a description must survive.</summary>
internal static class Odd
{
    public interface ISource
    {
        int Next();
    }

    public sealed record Endless<T>(Endless<T[]>? Arrays, Endless<List<T>>? Lists);

    public sealed class Touchy
    {
        public Touchy(List<int> items) => Count = items.Count;

        public int Count { get; set; }
    }

    public sealed class Cyclic
    {
        public static readonly Cyclic Root = new();

        public Cyclic() => Self = this;

        public Cyclic Self { get; set; }
    }

    public sealed record Live(
        Action Callback, Random Random, Type Type, object Any, Exception Error, nint Handle);

    public sealed record Mixed(
        int[,] Grid, (int, string) Pair, ReadOnlyCollection<Was.Invoice> Wrapped, FSharpList<int> List,
        FSharpMap<string, int> Map, ZonedDateTime Due, System.Numerics.Vector2 At, IComparable Key);

    public sealed record Varying
    {
#pragma warning disable CA1859 // The interface hides the source from the check.
        private static readonly ISource Source = new Counting();
#pragma warning restore CA1859

        public Guid Id { get; init; } = Guid.NewGuid();

        public DateOnly Day { get; init; } = DateOnly.FromDateTime(DateTime.Today);

        public string Host { get; init; } = Environment.MachineName;

        public int Hash { get; init; } = HashCode.Combine("a");

        public DateTimeOffset Zoned { get; init; } = new DateTime(2020, 1, 1);

        public int Number { get; init; } = Source.Next();

        public int Constant { get; init; } = 7;
    }

    public sealed record Recorded(
        string Id, Dictionary<Was.Color, byte[]> Images, Was.Shipping? Shipping, Was.Fee? Fee, Instant? At,
        [property: Obsolete("Unused.")] decimal Tax = 1.5m)
    {
        public Was.Options Options { get; init; } = new();

        [JsonPropertyName("Tags")]
        public HashSet<string> Labels { get; init; } = ["b", "a"];
    }

    public sealed record Formatted(decimal Price)
    {
        public string Text { get; init; } = $"{Price:F2}";
    }

    private sealed class Counting : ISource
    {
        private int _last;

        public int Next() => ++_last;
    }
}
