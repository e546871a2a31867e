using System.Text.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>The objects of one stored value that have an id, by which later parts refer to them.</summary>
internal struct SharedObjects
{
    private Dictionary<string, object>? _objects;

    /// <summary>How many references have been read.</summary>
    public int References { get; private set; }

    public object? Remember(string? id, object? value) =>
        id is null || value is null ? value : (_objects ??= [])[id] = value;

    public object Resolve(string id, Shape declared)
    {
        References++;
        return _objects?.GetValueOrDefault(id) is { } known && declared.Type.IsInstanceOfType(known)
            ? known
            : throw new JsonException($"A shared {declared.Type.Display()} is missing.");
    }
}
