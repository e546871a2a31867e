using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>Small reflection helpers.</summary>
internal static class Types
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    public const BindingFlags Statics = (Own ^ BindingFlags.Instance) | BindingFlags.Static;

    public static IEqualityComparer<object> ByReference => ReferenceEqualityComparer.Instance;

    /// <summary>Whether the type belongs to .NET, whose private fields change between versions.</summary>
    public static bool IsOfDotNet(this Type type) =>
        type.IsArray || type.Assembly.FullName?.StartsWith("System.", StringComparison.Ordinal) == true;

    public static bool IsOfFSharp(this Type type) => type.Namespace == "Microsoft.FSharp.Collections";

    public static bool IsOfFSharpCore(this Type type) =>
        type.Assembly.FullName?.StartsWith("FSharp.Core,", StringComparison.Ordinal) == true;

    /// <summary>The type without its type arguments.</summary>
    public static Type Definition(this Type type) =>
        type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    public static IEnumerable<Type> WithBases(this Type type)
    {
        for (var at = type; at is not null; at = at.BaseType) yield return at;
    }

    public static bool IsMadeFrom(this Type type, params ReadOnlySpan<Type> definitions) =>
        type.IsGenericType && definitions.Contains(type.GetGenericTypeDefinition());

    /// <summary>The type arguments of the first of these interfaces that a type implements.</summary>
    public static Type[]? ArgumentsAs(this Type type, params Type[] contracts) =>
        Array.Find([type, .. type.GetInterfaces()], one => one.IsMadeFrom(contracts))?.GenericTypeArguments;

    /// <summary>How deeply its type arguments and element types nest.</summary>
    public static int Nesting(this Type type) =>
        (type.HasElementType ? [type.GetElementType()!] : type.GenericTypeArguments)
        .Select(one => one.Nesting() + 1).DefaultIfEmpty().Max();

    /// <summary>The value of <c>default(T)</c>.</summary>
    public static object? Zero(this Type type) => Array.CreateInstance(type, 1).GetValue(0);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    public static extern object ShallowCopy(object value);

    /// <summary>
    /// Walks a graph breadth-first from the given nodes, and yields each reachable node once.
    /// </summary>
    public static IEnumerable<T> Walk<T>(
        IEnumerable<T> first, Func<T, IEnumerable<T>> next, IEqualityComparer<T>? comparer = null)
    {
        var seen = new HashSet<T>(comparer);
        for (var open = new Queue<T>(first.Where(seen.Add)); open.TryDequeue(out var node);)
        {
            yield return node;
            foreach (var one in next(node).Where(seen.Add)) open.Enqueue(one);
        }
    }

    /// <summary>
    /// An object and all objects reachable through its fields. No collection's enumerator runs, so the
    /// collections may change meanwhile.
    /// </summary>
    public static IEnumerable<object> Reach(object first, Func<object, bool> enters) => Walk(
        [first], next => (LiveTypes.Include(next.GetType()) || !enters(next) ? []
            : next is Delegate code ? code.GetInvocationList().Select(one => one.Target)
            : next is Array array ? array.Cast<object?>()
            : Immutability.FieldsOf(next.GetType()).Select(one => one.GetValue(next)))
            .OfType<object>().Where(one => one is not (MemberInfo or Pointer) && !one.GetType().IsPrimitive),
        ByReference);

    /// <summary>The name without the number of type parameters.</summary>
    public static string PlainName(this Type type) => type.Name.Split('`')[0];

    /// <summary>The name for messages, such as <c>List&lt;Seat&gt;</c>.</summary>
    public static string Display(this Type type) => type.IsGenericType
        ? $"{type.PlainName()}<{string.Join(", ", type.GetGenericArguments().Select(Display))}>"
        : type.Name;
}
