using System.Globalization;
using System.Reflection;
using System.Text;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>
/// Describes what the values of a type consist of, for any serializer: the names and types of its fields, the
/// attributes that may rename or hide them, its subtypes, and the same for each type within it.
/// </summary>
/// <remarks>
/// An unnecessary difference in the description costs each id one replay, but a missed difference gives a
/// wrong state. So it omits only what cannot matter, and the internals of .NET and Akka, which change with
/// their versions.
/// </remarks>
internal static class StateShape
{
    public static SnapshotLabel LabelOf(Type state, int version) =>
        SnapshotLabel.Of(string.Create(CultureInfo.InvariantCulture, $"{version}\n{Describe(state)}"));

    public static string Describe(Type state)
    {
        var declarations = Types.Walk(DeclarationsIn(state), PartsOf).Select(DescribeDeclaration);
        return string.Join('\n', declarations.Order(StringComparer.Ordinal).Prepend(NameOf(state)));
    }

    // A generic type counts as its definition and its arguments, so the walk always ends.
    private static IEnumerable<Type> DeclarationsIn(Type type) => type switch
    {
        { HasElementType: true } => DeclarationsIn(type.GetElementType()!),
        { IsConstructedGenericType: true } =>
            type.GenericTypeArguments.Append(type.GetGenericTypeDefinition()).SelectMany(DeclarationsIn),
        { IsGenericParameter: true } or { IsFunctionPointer: true } => [],
        _ => type.IsOfDotNet() || type.Assembly == typeof(IActorRef).Assembly ? [] : [type],
    };

    private static IEnumerable<Type> PartsOf(Type type) =>
        type.GetFields(Types.Own).Select(field => field.FieldType)
            .Concat(type.BaseType is { } parent ? [parent] : [])
            .Concat(SubtypesOf(type))
            .SelectMany(DeclarationsIn);

    private static IEnumerable<Type> SubtypesOf(Type type)
    {
        if (type.IsSealed) return [];

        return DerivedTypes.TypesOf(type.Assembly)
            .Where(one => one.WithBases().Concat(one.GetInterfaces()).Any(type.HasSameMetadataDefinitionAs))
            .Concat(DerivedTypes.Declared(type).Select(declared => declared.Type));
    }

    private static string DescribeDeclaration(Type type)
    {
        var members = type.IsEnum
            ? Enum.GetNames(type).Select(name => $"{name} = {Enum.Format(type, Enum.Parse(type, name), "D")}")
            : type.GetFields(Types.Own)
                .Select(field => $"{AttributesOf(field)}{NameOf(field.FieldType)} {field.Name}")
                .Concat(type.GetProperties(Types.Own)
                    .Where(property => AttributesOf(property) != "")
                    .Select(property => AttributesOf(property) + property.Name));
        var text = new StringBuilder(AttributesOf(type)).Append(type.Name);
        if (type.BaseType is { } parent) text.Append(" : ").Append(NameOf(parent));
        return text.Append(" { ").AppendJoin("; ", members.Order(StringComparer.Ordinal)).Append(" }")
            .ToString();
    }

    private static string NameOf(Type type) =>
        type.IsArray ? $"{NameOf(type.GetElementType()!)}[{type.GetArrayRank()}]"
        : type.IsConstructedGenericType
            ? $"{type.Name}<{string.Join(',', type.GenericTypeArguments.Select(NameOf))}>"
        : type.Name;

    private static string AttributesOf(MemberInfo member) => string.Concat(member.CustomAttributes
        .Where(attribute => !IsOfCompiler(attribute.AttributeType))
        .Select(DescribeAttribute)
        .Order(StringComparer.Ordinal));

    // These attributes differ between debug and release builds, or contain a code generator's version.
    private static bool IsOfCompiler(Type attribute) => attribute.Namespace
        is "System.Runtime.CompilerServices" or "System.Diagnostics" or "System.CodeDom.Compiler";

    private static string DescribeAttribute(CustomAttributeData attribute)
    {
        var arguments = attribute.ConstructorArguments
            .Concat(attribute.NamedArguments.Select(named => named.TypedValue))
            .Select(argument => Convert.ToString(argument.Value, CultureInfo.InvariantCulture));
        return $"[{attribute.AttributeType.Name}({string.Join(',', arguments)})] ";
    }
}
