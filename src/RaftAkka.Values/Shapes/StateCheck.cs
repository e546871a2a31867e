namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds the members of a state's type that no snapshot could hold, whatever their values. In a first state,
/// it also finds collections that sort strings by the current culture, which may differ between servers.
/// </summary>
internal sealed class StateCheck
{
    private readonly HashSet<(Shape, bool HasNoValue)> _checked = [];

    public Loss? Find(Shape shape, object? first)
    {
        if (first is not null && shape.Container is { } sorted && shape.Type.IsOfDotNet()
            && sorted.ComparerType == typeof(IComparer<string>) && sorted.ComparerOf(first) is null)
            return new Loss("sorts strings by the server's culture. Create it with StringComparer.Ordinal.");
        if (!_checked.Add((shape, first is null))) return null;
        if (shape.IsLive) return LiveTypes.LossOf(shape.Type);
        if (shape.Kind == ShapeKind.Opaque) return Loss.OfType(shape);

        _ = shape.Statics;   // It notes their values before a command can change them.
        foreach (var member in shape.Members)
            if (Find(member.Shape, first is null ? null : member.Get(first)) is { } loss)
                return loss.Under($".{member.Name}");
        if (shape.Container is not null) return Find(shape.Item, first: null)?.Under("[]");
        if (shape.Kind != ShapeKind.Composite) return null;

        var configured = shape.Contract?.PolymorphismOptions is not null;
        if (shape.Type.IsAbstract && !configured && DerivedTypes.AmbiguousName(shape.Type) is { } name)
            return Loss.OfTwins(name);

        // An application that lists subtypes may have others that it never stores.
        var declared = DerivedTypes.Declared(shape.Type);
        return shape.Subtypes
            .Where(one => declared.Count == 0 || declared.Exists(listed => listed.Type == one.Shape.Type))
            .Select(one => Find(one.Shape, first: null)?.Under($"({one.Shape.Type.Display()})"))
            .FirstOrDefault(loss => loss is not null);
    }
}
