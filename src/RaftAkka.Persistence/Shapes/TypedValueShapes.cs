using System.Reflection;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>Describes types as the serializer of typed values reads them.</summary>
/// <param name="own">The application's assemblies. All others but .NET's and F#'s are libraries.</param>
internal sealed class TypedValueShapes(IReadOnlyList<Assembly> own)
{
    public TypeShape Describe(Shape shape, Func<Shape, int> indexOf)
    {
        if (shape.Kind != ShapeKind.Composite) return TypeShape.Of(shape.Type, shape.Scalar);
        if (ValueOutline.WrappedBy(shape) is { } wrapped) return Describe(wrapped.Shape, indexOf);

        var kind = KindOf(shape);
        var type = TypeShape.Of(shape.Type, kind);
        if (kind == TypeKind.Option)
            return type with { Item = indexOf(shape.Catalog.Of(shape.Type.GenericTypeArguments[0])) };

        // The field form stores some collections by their fields.
        var fields = shape.HasBuckets ? shape : shape.ByFields ?? shape;
        var members = kind is TypeKind.Other or TypeKind.Union ? [] : ValueOutline.DataOf(fields);
        type = type with { Members = [.. members.Select(one => Describe(fields, one, kind, indexOf))] };
        if (shape.Container is { Item: var item })
        {
            return item.ArgumentsAs(typeof(KeyValuePair<,>)) is [var key, var value]
                ? type with { Key = indexOf(shape.Catalog.Of(key)), Item = indexOf(shape.Catalog.Of(value)) }
                : type with { Item = indexOf(shape.Item) };
        }

        var cases = kind == TypeKind.Union ? shape.Union!.Cases : [];
        var isOwn = shape.Union is null && type.Members?.Any(one => one.Library is not null) != true;
        var discriminator = shape.Contract?.PolymorphismOptions?.TypeDiscriminatorPropertyName;
        return type with
        {
            Subtypes = TypeShape.Sorted(shape.Subtypes, indexOf),
            Discriminator = discriminator == FieldFormat.Type ? null : discriminator,
            Numbers = TypeShape.Sorted(cases.Select(one => (one.StoredName, one.Number)), at => (decimal)at),
            Instances = TypeShape.Sorted(
                (isOwn ? shape.Statics.Fixed : [])
                .Select(one => (one.Name, Outline: ValueOutline.Of(one.Value, shape)))
                .Where(one => one.Outline.ValueKind != default),
                outline => outline),
        };
    }

    private static string KindOf(Shape shape) => shape switch
    {
        { Some: not null } => TypeKind.Option,
        { Container: not null } => TypeKind.Collection,
        { Union: { Cases.Count: > 1 } union } when union.Type == shape.Type => TypeKind.Union,
        { Type.IsAbstract: true } => TypeKind.Other,
        _ => shape.HasListedWriter ? TypeKind.Converted : TypeKind.Object,
    };

    private MemberShape Describe(Shape owner, Slot slot, string kind, Func<Shape, int> indexOf)
    {
        var member = new MemberShape(slot.StoredName, indexOf(slot.Shape))
        {
            JsonName = slot.Json?.Name is { } name && name != slot.StoredName ? name : null,
            Library = LibraryOf(slot),
        };
        if (member.Library is not null || kind == TypeKind.Collection) return member;

        var setters = SettersOf(owner, slot).Where(one => !member.IsNamed(one));
        var missing = MissingValue.Of(owner, slot);
        return member with
        {
            Setters = [.. setters.Order(StringComparer.Ordinal)],
            Default = missing.Outline,
            LacksDefault = missing.IsInvented,
            MayBeOmitted = slot.IsSetByJson && slot.MayBeOmitted(ValueRole.Message),
            MayBeRemoved = slot.HasAttribute(typeof(ObsoleteAttribute)) || slot.IsIgnorable(ValueRole.Message)
                || slot.Json is { IsRequired: true } || IsDerived(owner, slot),
        };
    }

    private static IEnumerable<string> SettersOf(Shape owner, Slot member) =>
        from json in owner.Contract?.Properties ?? []
        let slot = owner.Construction.PlainNames.GetValueOrDefault(json.Name)
        where slot is { IsPassed: true } && (slot.Holder == member || (!slot.IsAutomatic
            && MethodBodies.Reaches((json.AttributeProvider as PropertyInfo)?.SetMethod, member.IsField)))
        select json.Name;

    // Only a constructor sets the member, and all its arguments are other members.
    private static bool IsDerived(Shape owner, Slot member) =>
        member is { Field.IsInitOnly: true, IsSetByJson: false, Shape.IsImmutable: true }
        && owner.Type.GetConstructors().SelectMany(one => one.GetParameters())
            .All(one => owner.Construction.MemberOf(one) is { } other && other != member)
        && owner.Type.GetConstructors() is not [];

    // The field of an automatic property is stored under the property's name, to which F# adds '@'.
    private string? LibraryOf(Slot member) =>
        member.Field is { IsPublic: false, DeclaringType: { } type }
        && !own.Contains(type.Assembly) && !type.IsOfDotNet() && !type.IsOfFSharpCore()
        && type.GetProperties().All(property => property.Name != member.Name.TrimEnd('@'))
            ? type.Assembly.GetName().Name
            : null;
}
