using System.Text.Json;
using System.Text.Json.Serialization;

namespace RaftAkka.Persistence.Tests.StoredFormat;

internal sealed record Line(string Item, int Count);

internal sealed record Box<T>(T Value);

internal sealed record Pair<TA, TB>(TA A, TB B);

internal sealed record Grid(int[,] Value);

internal abstract record Payment;

internal sealed record Card(string Number) : Payment;

internal abstract class Change : List<string>;

internal sealed class Revoked : Change;

internal sealed record Site(string Town, List<string> Lines);

internal sealed record Insured(int Premium, Site Home, Site Billing);

internal sealed record Doubled(int Count = 1)
{
    public int Twice => 2 * Count;
}

internal readonly record struct Cached(int Count)
{
    [JsonIgnore]
    public string? Cache { get; init; }
}

internal readonly struct Price(int cents, string? note)
{
    private readonly int _cents = cents;
    private readonly string? _note = note;

    public override string ToString() => $"{_cents} {_note}";
}

internal sealed class Link
{
    public Link? Next { get; set; }
}

internal sealed class Person
{
    public string Name { get; set; } = "";

    [JsonPropertyName("knows/~ well")]
    public List<Person> Friends { get; set; } = [];
}

internal sealed class Fee(int amount)
{
    public static readonly Fee Late = new(5);

    public int Amount { get; } = amount;
}

internal readonly record struct Celsius(int Degrees);

internal sealed class CelsiusConverter : JsonConverter<Celsius>
{
    public override Celsius Read(
        ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        new(reader.GetInt32());

    public override void Write(Utf8JsonWriter writer, Celsius value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value.Degrees);
}

[Flags]
internal enum Rights { None = 0, Read = 1, Write = 2 }
