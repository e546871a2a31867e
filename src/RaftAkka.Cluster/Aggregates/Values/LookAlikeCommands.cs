using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>
/// Finds the command types that have different values with one <see cref="Fingerprint"/>. Fingerprints are
/// stored for good, so they cannot be mended, and the start warns.
/// </summary>
internal static class LookAlikeCommands
{
    public static IEnumerable<string> FindIn(AggregateType type, TypedValueSerializer serializer) =>
        from input in type.IsAsyncByInput.Keys
        where input.Kind == InputKind.Command
        let fault = FaultIn(input.Input, serializer.ShapeOf(type.SampleState).Catalog, serializer)
        where fault is not null
        select $"A {input.Input.Display()} for {type.Class.Display()} that reuses the idempotency key of "
            + "another can be taken for its retry, and then gets that answer in place of KeyReused. The "
            + $"comparison does not see {fault}";

    private static string? FaultIn(Type command, ShapeCatalog shapes, TypedValueSerializer serializer)
    {
        try
        {
            return Types.Walk([shapes.Of(command)], PartsOf).Select(part => FaultOf(part, serializer))
                .FirstOrDefault(fault => fault is not null);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;   // A call with such a value fails with the reason, and the start must not.
        }
    }

    private static bool IsByParts(Shape shape) =>
        shape is { Kind: ShapeKind.Composite, HasListedWriter: false };

    private static IEnumerable<Shape> PartsOf(Shape shape) => !IsByParts(shape) ? []
        : shape.Members.Where(Fingerprint.Covers).Select(member => member.Shape)
            .Concat(shape.Container is null ? [] : [shape.Item])
            .Concat(shape.IsCollectionInterface ? [] : shape.Subtypes.Select(one => one.Shape));

    private static string? FaultOf(Shape shape, TypedValueSerializer serializer)
    {
        if (!IsByParts(shape)) return null;

        // The order of a sorted collection follows from its items.
        if (shape is { IsCollectionInterface: false, Container: { IsOrdered: true } container }
            && Fingerprint.IsSetOrDictionary(shape.Type)
            && container.ComparerType?.IsMadeFrom(typeof(IComparer<>)) != true)
            return $"the order of a {shape.Type.Display()}. If the order matters, use a list.";

        var name = shape.Type.Display();
        var alike = shape.Statics.Constants.Where(one => one.Value is not null)
            .DistinctBy(one => one.Value, Types.ByReference!)
            .GroupBy(one => Convert.ToHexString(Fingerprint.OfPart(one.Value, shape, serializer)));
        return alike.FirstOrDefault(same => same.Count() > 1)?.ToList() is [var first, var second, ..]
            ? $"whether it has {name}.{first.Name} or {name}.{second.Name}. Give them a property in which "
                + "they differ, or use an enum."
            : null;
    }
}
