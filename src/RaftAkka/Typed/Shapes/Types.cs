using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftAkka.Typed.Shapes;

/// <summary>Small questions about types.</summary>
internal static class Types
{
    public const BindingFlags Own =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Whether the type belongs to .NET, whose private fields change between versions.</summary>
    public static bool IsOfDotNet(this Type type) =>
        type.IsArray || type.Assembly.FullName?.StartsWith("System.", StringComparison.Ordinal) == true;

    public static IEnumerable<Type> WithBases(this Type type)
    {
        for (var at = type; at is not null; at = at.BaseType) yield return at;
    }

    public static bool IsMadeFrom(this Type type, params ReadOnlySpan<Type> definitions) =>
        type.IsGenericType && definitions.Contains(type.GetGenericTypeDefinition());

    /// <summary>The value of <c>default(T)</c>.</summary>
    public static object? Zero(this Type type) => Array.CreateInstance(type, 1).GetValue(0);

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = nameof(MemberwiseClone))]
    public static extern object ShallowCopy(object value);

    /// <summary>The name for messages, such as <c>List&lt;Seat&gt;</c>.</summary>
    public static string Display(this Type type) => type.IsGenericType
        ? $"{type.Name.Split('`')[0]}<{string.Join(", ", type.GetGenericArguments().Select(Display))}>"
        : type.Name;
}
