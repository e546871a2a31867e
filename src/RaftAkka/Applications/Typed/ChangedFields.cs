using System.Reflection;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Finds the instance fields that the handlers of a class modify. That data is not part of any state or row,
/// so it is lost whenever a new object of the class is created.
/// </summary>
internal static class ChangedFields
{
    private static readonly string[] Adders =
        ["Add", "AddRange", "TryAdd", "Insert", "Enqueue", "Push", "set_Item"];

    /// <param name="code">The class.</param>
    /// <param name="handlers">The methods that run after its constructor.</param>
    /// <param name="cure">
    /// The message's last part, which says who loses the data, and where to keep it instead.
    /// </param>
    /// <returns>The mistake; null if there is none.</returns>
    public static string? FindIn(ReplayedCode code, IEnumerable<MethodBase> handlers, string cure)
    {
        var methods = code.UsesFrom(handlers).Select(use => use.User).OfType<MethodInfo>().Distinct()
            .Select(ReplayedCode.BodyOf).OfType<MethodBase>().ToList();
        var changed = code.Classes.SelectMany(one => one.GetFields(Types.Own))
            .Where(field => !ReplayedCode.IsExempt(field)
                && methods.Exists(method => MethodBodies.Writes(method, field) || AddsTo(method, field)))
            .Select(MemberFinder.NameOf).Order(StringComparer.Ordinal).ToList();
        return changed is []
            ? null
            : $"{code.Classes[0].Display()} changes data in its own fields: {string.Join(", ", changed)}. "
                + $"{cure} If no result depends on a field, as with a cache, mark the field with "
                + "[AllowNonDeterministic].";
    }

    // An immutable collection does not count, because its methods return a new collection. Neither does an
    // injected one, which outlives the object.
    private static bool AddsTo(MethodBase method, FieldInfo field) =>
        MethodBodies.UsesOf(method).Exists(use => use.Member is MethodInfo called
            && Adders.Contains(called.Name) && called.DeclaringType!.IsOfDotNet()
            && (called.ReturnType == typeof(void) || called.ReturnType == typeof(bool))
            && IsOnlySource(field, called.DeclaringType!, method))
        && MethodBodies.SourcesOf(field, field.DeclaringType!)
            .Exists(source => source is ConstructorInfo && TypeOf(source).IsAssignableTo(field.FieldType));

    // The IL does not name the receiver of a call. It must be the field if the method uses no other object of
    // that type.
    private static bool IsOnlySource(FieldInfo field, Type collection, MethodBase method)
    {
        var sources = MethodBodies.UsesOf(method).Select(use => use.Member)
            .Where(used => TypeOf(used).IsAssignableTo(collection)).ToList();
        return sources is not []
            && sources.TrueForAll(used => used.HasSameMetadataDefinitionAs(field)
                || (used is MethodInfo { IsSpecialName: true } getter && MethodBodies.Reads(getter, field)))
            && !method.GetParameters().Any(one => one.ParameterType.IsAssignableTo(collection));
    }

    private static Type TypeOf(MemberInfo used) => used switch
    {
        FieldInfo field => field.FieldType,
        MethodInfo method => method.ReturnType,
        _ => used.DeclaringType!,
    };
}
