using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>Gives types, members and constants stable names, which no unrelated edit changes.</summary>
/// <remarks>
/// The compiler numbers lambdas, closures and their fields by their position in the source. The names from
/// this class omit those numbers, so <see cref="CodeWalk"/> adds its own.
/// </remarks>
internal static class CodeText
{
    /// <summary>
    /// Whether a type is compiler-generated. A <c>file</c> class is not, despite its mangled name.
    /// </summary>
    public static bool IsGenerated(this Type type) => type.Name.StartsWith("<>", StringComparison.Ordinal)
        || (type.Name.StartsWith('<') && type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false));

    /// <summary>Whether a type only holds lambdas, their variables, or the state of a method.</summary>
    public static bool IsClosure(this Type type) =>
        type.IsGenerated() && !type.Name.Contains("AnonymousType", StringComparison.Ordinal);

    /// <summary>The member as its type declares it, without type arguments.</summary>
    public static T AsDeclared<T>(this T member)
        where T : MemberInfo => member.DeclaringType is { IsArray: true }
        ? member
        : (T)member.Module.ResolveMember(member.MetadataToken)!;

    public static string NameOf(Type type) => type switch
    {
        { IsGenericParameter: true } =>
            $"{(type.IsGenericMethodParameter ? "!!" : "!")}{type.GenericParameterPosition}",
        { IsFunctionPointer: true } => $"{type}",
        { HasElementType: true } when type.GetElementType() is { } item =>
            NameOf(item) + type.Name[item.Name.Length..],
        { IsConstructedGenericType: true } => NameOf(type.Definition()) + ListOf(type.GenericTypeArguments),
        _ => (type.DeclaringType is { } outer ? $"{NameOf(outer)}+" : $"{type.Namespace}.")
            + (type.IsGenerated() ? WithoutDigits(type.Name) : type.Name),
    };

    /// <summary>The name of a field or a method, with its owner and its signature.</summary>
    public static string NameOf(MemberInfo member)
    {
        if (member is Type type) return NameOf(type);

        var isNumbered = member.Name is ['<', ..] or ['C', 'S', '$', ..]
            && !member.Name.EndsWith("Field", StringComparison.Ordinal);
        var signature = member.AsDeclared() switch
        {
            FieldInfo field => NameOf(field.FieldType),
            MethodBase method => ListOf(method.GetParameters().Select(one => one.ParameterType))
                + NameOf((method as MethodInfo)?.ReturnType ?? typeof(void)),
            _ => "",
        };
        return $"{(member.DeclaringType is { } owner ? NameOf(owner) : "")}::"
            + $"{(isNumbered ? WithoutDigits(member.Name) : member.Name)}"
            + $"{ListOf((member as MethodInfo)?.GetGenericArguments() ?? [])} {signature}";
    }

    /// <summary>
    /// Returns a member's name for the log. A lambda or a state machine gets the name of its method.
    /// </summary>
    public static string Display(MemberInfo member)
    {
        if (member is Type type) return type.Display();

        var (owner, name) = (member.DeclaringType, member.Name);
        for (; owner is { DeclaringType: { } outer } && owner.IsGenerated(); owner = outer)
            if (!owner.Name.StartsWith("<>", StringComparison.Ordinal)) name = owner.Name;
        return $"{owner?.Display()}.{name.TrimStart('<').Split('>')[0].TrimStart('.')}";
    }

    public static string OfConstant(object? value) => value switch
    {
        null => "null",
        DateTime time => $"{time.Ticks}",
        _ => $"{value.GetType().Name} {Convert.ToString(value, CultureInfo.InvariantCulture)}",
    };

    /// <summary>The constants of an array's initializer, which the assembly stores outside the IL.</summary>
    public static string DataOf(FieldInfo field)
    {
        var bytes = new byte[RuntimeHelpers.SizeOf(field.FieldType.TypeHandle)];
        RuntimeHelpers.InitializeArray(bytes, field.FieldHandle);
        return Convert.ToHexString(bytes);
    }

    /// <summary>
    /// Whether an attribute only matters to tools, or may change when other members are edited.
    /// </summary>
    public static bool IsForTools(Type attribute) => attribute.Namespace switch
    {
        "System.Diagnostics" or "System.Diagnostics.CodeAnalysis" or "System.CodeDom.Compiler" => true,
        "System.Runtime.CompilerServices" => attribute.Name.StartsWith("Nullable", StringComparison.Ordinal)
            || attribute.IsAssignableTo(typeof(StateMachineAttribute)),
        _ => false,
    };

    private static string ListOf(IEnumerable<Type> types) => $"({string.Join(',', types.Select(NameOf))})";

    private static string WithoutDigits(string name) => string.Concat(name.Where(one => !char.IsDigit(one)));
}
