namespace RaftAkka.Typed.Shapes;

/// <summary>Finds the members of a state's type that no snapshot could hold, whatever their values.</summary>
internal sealed class StateTypeCheck
{
    private readonly HashSet<Shape> _checked = [];

    public Loss? Find(Shape shape)
    {
        if (!_checked.Add(shape)) return null;
        if (shape.Kind == ShapeKind.Opaque) return Loss.OfType(shape);

        _ = shape.Statics;   // It notes their values before a command can change them.
        foreach (var member in shape.Members)
            if (Find(member.Shape) is { } loss) return loss.Under($".{member.Name}");
        if (shape.Container is not null) return Find(shape.Item)?.Under("[]");
        if (shape.Kind != ShapeKind.Composite) return null;

        var configured = shape.Catalog.ContractOf(shape.Type)?.PolymorphismOptions is not null;
        if (shape.Type.IsAbstract && !configured && DerivedTypes.AmbiguousName(shape.Type) is { } name)
            return new Loss($"has two subtypes with the name {name}. Name them with [JsonDerivedType].");

        // An application that lists subtypes may have others that it never stores.
        var declared = DerivedTypes.Declared(shape.Type);
        return shape.Subtypes
            .Where(one => declared.Count == 0 || declared.Exists(listed => listed.Type == one.Shape.Type))
            .Select(one => Find(one.Shape)?.Under($"({one.Shape.Type.Display()})"))
            .FirstOrDefault(loss => loss is not null);
    }
}
