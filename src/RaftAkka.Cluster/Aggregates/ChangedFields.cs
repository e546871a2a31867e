using System.Reflection;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Looks for fields that an aggregate's class changes after its constructor. The next handler gets a new
/// object without that data. A field may also serve only one run, so this is a warning, and no refusal.
/// </summary>
internal static class ChangedFields
{
    private const BindingFlags Own =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly string[] Adders =
        ["Add", "AddRange", "TryAdd", "Insert", "Enqueue", "Push", "set_Item"];

    /// <returns>The warning; null if there is none.</returns>
    public static string? FindIn(Type aggregate)
    {
        var classes = aggregate.WithBases().TakeWhile(one => one.Assembly != typeof(Aggregate).Assembly);

        // The compiler puts lambdas and async methods into nested classes. An accessor counts as its field.
        var methods = Types.Walk([.. classes], one => one.GetNestedTypes(Own))
            .SelectMany(one => one.GetMethods(Own)).Where(method => !method.IsSpecialName).ToList();
        methods.RemoveAll(IsDisposal);
        var changed = classes.SelectMany(one => one.GetFields(Own))
            .Where(field => methods.Exists(method => Sets(method, field) || AddsTo(method, field)))
            .Select(MemberFinder.NameOf).Order(StringComparer.Ordinal).ToList();
        return changed is []
            ? null
            : $"{aggregate.Display()} changes data in its own fields: {string.Join(", ", changed)}. Each run "
                + "of a handler gets a new object, so the next run lacks that data. Keep it in the state.";
    }

    // A field that notes the disposal is meant to last for only one run. The compiler names the nested class
    // of an async method after that method.
    private static bool IsDisposal(MethodInfo method) =>
        method.Name.Contains(nameof(IDisposable.Dispose), StringComparison.Ordinal)
        || method.DeclaringType!.Name.Contains("DisposeAsync>", StringComparison.Ordinal);

    private static bool Sets(MethodInfo method, FieldInfo field) => MethodBodies.Writes(method, field)
        || AccessorsUsedBy(method).Any(setter => MethodBodies.Writes(setter, field));

    // The methods of an immutable collection return another collection.
    private static bool AddsTo(MethodInfo method, FieldInfo field) =>
        AccessorsUsedBy(method).Append(method).Any(one => MethodBodies.Reads(one, field))
        && MethodBodies.UsesOf(method).Exists(use => use.Member is MethodInfo called
            && Adders.Contains(called.Name) && called.DeclaringType!.IsOfDotNet()
            && field.FieldType.IsAssignableTo(called.DeclaringType)
            && (called.ReturnType == typeof(void) || called.ReturnType == typeof(bool)));

    private static IEnumerable<MethodInfo> AccessorsUsedBy(MethodInfo method) => MethodBodies.UsesOf(method)
        .Select(use => use.Member).OfType<MethodInfo>().Where(called => called.IsSpecialName);
}
