using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Copies the mutable parts of a state. That is faster than encoding and checking it, which can then
/// happen in the background.
/// </summary>
/// <param name="adopts">Whether to copy only the parts that may hold look-alikes of static instances.</param>
internal sealed class StateCopy(bool adopts)
{
    private readonly Dictionary<object, object> _copies = new(ReferenceEqualityComparer.Instance);
    private object? _adopted;

    /// <summary>A state that commands do not change; null if it has parts that cannot be copied.</summary>
    public static object? Of(object state, Shape shape) => new StateCopy(adopts: false).TryCopy(state, shape);

    /// <summary>Puts static instances in the place of their copies, which older plain JSON has.</summary>
    public static object? WithStatics(object? read, Shape shape) =>
        new StateCopy(adopts: true).TryCopy(read, shape) ?? read;

    private bool IsKept(Shape shape) => adopts ? !shape.HasStaticNames : shape.IsImmutable;

    private object? TryCopy(object? state, Shape shape)
    {
        try
        {
            return Copy(state, shape) is var copy && adopts && _adopted is null ? null : copy;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null;
        }
    }

    private object? Copy(object? value, Shape declared)
    {
        if (value is null || IsKept(declared) || declared.Normalize(value) is null) return value;

        var shape = declared.Of(value);
        if (IsKept(shape) || shape.Statics.ConstantName(value) is not null) return value;
        if (adopts && shape.Statics.NameOf(value) is { Length: > 0 }) return value;
        if (adopts && shape.Statics.Resolve(value) is var like && like != value) return _adopted = like;

        // The check of the snapshot must see the static instances and the subscribers themselves.
        if ((!adopts && shape.Statics.MayHold(value)) || shape.Events.Any(one => one.GetValue(value) is { }))
            return shape.Statics.IsFixed ? value : throw new NotSupportedException();
        if (shape.HasIdentity && _copies.TryGetValue(value, out var known)) return known;

        var copy = shape switch
        {
            { Scalar: { } scalar } =>
                value is byte[] bytes ? bytes.Clone() : scalar.Parse(scalar.Format(value)),
            { Container.Copy: { } whole } when IsKept(shape.Item) && shape.Type == shape.Container.Type =>
                whole(value),
            { Kind: ShapeKind.Composite } when (adopts || !shape.HasIgnoredFields) && !shape.IsView(value) =>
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
            if (!isCloned || !IsKept(member.Shape))
                member.Set!(copy!, Copy(member.Get(value), member.Shape));
        if (shape.Container is null || (isCloned && IsKept(shape.Item))) return copy!;

        var items = shape.ItemsOf(value).Select(item => Copy(item, shape.Item));
        if (copy is null) copy = shape.Container!.Build!([.. items], comparer);
        else shape.Container!.Fill(copy, items);

        // Items of a set may have become equal since they were added.
        var isWhole = shape.Container.ComparerType is null || shape.Item.IsImmutable
            || shape.ItemsOf(copy).Count() == shape.ItemsOf(value).Count();
        return isWhole ? copy : throw new NotSupportedException();
    }
}
