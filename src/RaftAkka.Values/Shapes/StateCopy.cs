using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Copies the mutable parts of a state. That is faster than encoding and checking it, which can then
/// happen in the background.
/// </summary>
internal sealed class StateCopy
{
    private readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);

    /// <summary>A state that commands do not change; null if it has parts that cannot be copied.</summary>
    public static object? Of(object state, Shape shape)
    {
        try
        {
            return new StateCopy().Copy(state, shape);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private object? Copy(object? value, Shape declared)
    {
        if (value is null || declared.IsImmutable || declared.Normalize(value) is null) return value;

        var shape = declared.Of(value);
        if (shape.IsImmutable || shape.Statics.ConstantName(value) is not null) return value;

        // The check of the snapshot must see the static instances and the subscribers themselves.
        if (shape.Statics.MayHold(value) || shape.Events.Any(one => one.GetValue(value) is { }))
            return shape.Statics.IsFixed ? value : throw new NotSupportedException();
        if (shape.HasIdentity && _copies.TryGetValue(value, out var known)) return known;

        var copy = shape switch
        {
            { Scalar: { } scalar } =>
                value is byte[] bytes ? bytes.Clone() : scalar.Parse(scalar.Format(value)),
            { Container.Copy: { } whole } when shape.Item.IsImmutable && shape.Type == shape.Container.Type =>
                whole(value),
            { Kind: ShapeKind.Composite, HasIgnoredFields: false } when !shape.IsView(value) =>
                CopyParts(value, shape),
            _ => throw new NotSupportedException(),
        };
        if (shape.HasIdentity) _copies[value] = copy;
        return copy;
    }

    private object CopyParts(object value, Shape shape)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();

        var comparer = shape.Container?.ComparerOf(value);
        var isCloned = value is Array || (shape.Container is null && !Containers.IsWrapper(shape.Type));

        // Only its own constructor and its own Add make such a collection, and both may do anything.
        if (shape.Container is { Type.Namespace: "System.Collections.ObjectModel" } or { Extras: [_, ..] }
            && !shape.Type.IsOfDotNet())
            throw new NotSupportedException();

        var copy = isCloned ? Types.ShallowCopy(value) : shape.CreateEmpty(comparer, lengths: null);
        if (shape.HasIdentity && copy is not null) _copies[value] = copy;
        foreach (var member in shape.Members)
            if (!isCloned || !member.Shape.IsImmutable)
                member.Set!(copy!, Copy(member.Get(value), member.Shape));
        if (shape.Container is null || (isCloned && shape.Item.IsImmutable)) return copy!;

        // This fails if items of a set have become equal since they were added.
        var items = shape.ItemsOf(value).Select(item => Copy(item, shape.Item));
        return shape.Collect([.. items], comparer, copy);
    }
}
