using System.Text.Json.Serialization;

namespace RaftAkka.Tests.Typed;

// The ways in which everyday C# holds a value.
internal sealed record Positional<T>(T Value);

internal readonly record struct RecordStruct<T>(T Value);

internal sealed record TwoConstructors<T>(T Value, int Count)
{
    public TwoConstructors(T value) : this(value, 1)
    {
    }

    public int Broken => 1 / (Count - 1);
}

internal sealed class Settable<T>
{
    public T Value { get; set; } = default!;
}

internal sealed class PrivateSetter<T>
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public T Value { get; private set; } = default!;

    public static PrivateSetter<T> Of(T value) => new() { Value = value };
}

internal sealed class PrimaryConstructor<T>(T hidden)
{
    public T Reveal() => hidden;
}

internal readonly struct GetOnlyStruct<T>(T value)
{
    public T Value { get; } = value;
}

internal sealed class GetOnlyList<T>
{
    public IList<T> Items { get; } = [default!];
}

internal sealed class ReadOnlyView<T>
{
    private readonly Lock _gate = new();
    private readonly List<T> _items = [];

    public ReadOnlyView() => Items = _items.AsReadOnly();

    public IReadOnlyList<T> Items { get; }

    public ReadOnlyView<T> With(T item)
    {
        lock (_gate) _items.Add(item);
        return this;
    }
}

internal sealed class IgnoredField<T>
{
    [JsonIgnore]
    private readonly T[] _cell = new T[1];

    public T Value { get => _cell[0]; set => _cell[0] = value; }
}

internal sealed class ListSubclass<T> : List<T>
{
    public T Extra { get; set; } = default!;
}

internal record Base<T>(int Number);

internal sealed record Derived<T>(T Value) : Base<T>(7);

internal sealed class Ring<T>
{
    public T Value { get; init; } = default!;

    public HashSet<Ring<T>> Others { get; } = [];

    public Ring<T> Closed()
    {
        Others.Add(new Ring<T> { Value = Value, Others = { this } });
        return this;
    }
}
