using System.Reflection;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Finds the instances that programs compare by reference, such as <c>Status.Open</c> or
/// <c>Currencies.Euro</c>. They are stored by name, because no copy equals them.
/// </summary>
internal static class StaticInstances
{
    private const BindingFlags Statics = (Types.Own ^ BindingFlags.Instance) | BindingFlags.Static;

    public static (string Name, object? Value)[] Of(Shape shape)
    {
        if (!shape.HasIdentity || !shape.EqualsByReference) return [];
        if (!shape.IsImmutable && !IsSetOnce(shape)) return [];

        var own = shape.Type.WithBases().SelectMany(FieldsIn).Select(one => (MemberFinder.NameOf(one), one));
        var listed = DerivedTypes.TypesOf(shape.Type.Assembly)
            .Where(one => one is { IsAbstract: true, IsSealed: true, ContainsGenericParameters: false })
            .SelectMany(FieldsIn)
            .Select(one => ($"{one.DeclaringType!.Name}.{MemberFinder.NameOf(one)}", one));
        return [.. own.Concat(listed).Select(one => (one.Item1, ValueOf(one.Item2)))];

        // An ambient instance has another value on each server. A counter of instances does not.
        IEnumerable<FieldInfo> FieldsIn(Type owner) => owner.GetFields(Statics).Where(one =>
            one.IsInitOnly && !one.FieldType.IsOfDotNet() && one.FieldType.IsAssignableFrom(shape.Type)
            && !MethodBodies.IsAmbient(one, counted: shape.Type));
    }

    private static object? ValueOf(FieldInfo field)
    {
        try
        {
            return field.GetValue(null);
        }
        catch (Exception e) when (e is TargetInvocationException or TypeInitializationException)
        {
            return null;   // The class only works in another process, so no value here is its instance.
        }
    }

    // A private setter that no method of the instance calls only serves constructors and factories.
    private static bool IsSetOnce(Shape shape)
    {
        if (shape is not { Kind: ShapeKind.Composite, Container: null, HasIgnoredFields: false })
            return false;
        if (!Array.TrueForAll(shape.Members, member => member.Shape.IsImmutable)) return false;

        var methods = shape.Type.WithBases().Where(one => !one.IsOfDotNet())
            .SelectMany(one => one.GetMethods(Types.Own)).ToList();
        return Immutability.FieldsOf(shape.Type).All(field => field.IsInitOnly || (field.IsPrivate
            && methods.Where(method => MethodBodies.Writes(method, field)).All(IsUnusedSetter)));

        bool IsUnusedSetter(MethodInfo writer) => writer is { IsSpecialName: true }
            && (writer.IsPrivate || writer.IsFamily) && writer.ReturnType == typeof(void)
            && !methods.Exists(method => MethodBodies.Reads(method, writer));
    }
}
