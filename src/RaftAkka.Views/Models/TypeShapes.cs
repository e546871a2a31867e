using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Views.Models;

/// <summary>
/// Names the types that a model mentions, and describes the members of the application's types. EF Core's
/// model does not include those members, but a converter that writes an enum or an object as text stores
/// their names.
/// </summary>
internal sealed class TypeShapes
{
    private readonly HashSet<Type> _known = [];
    private readonly Queue<Type> _mentioned = new();

    /// <summary>All types and members that were mentioned.</summary>
    public ViewCode Code { get; } = new();

    public static bool IsOfFramework(Type type) => type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    public static bool IsAutomatic(PropertyInfo property) =>
        property.GetMethod?.IsDefined(typeof(CompilerGeneratedAttribute)) == true;

    /// <summary>The name omits the namespace, so that moving a class does not change it.</summary>
    public static string NameOf(Type type)
    {
        if (type.IsAssignableTo(typeof(DbContext))) return "context";
        if (type.IsArray) return $"{NameOf(type.GetElementType()!)}[]";

        var name = WithoutOrdinals(type.Name);
        return type.IsConstructedGenericType
            ? $"{name}<{string.Join(',', type.GenericTypeArguments.Select(NameOf))}>"
            : name;
    }

    public string Mention(Type type)
    {
        if (!_known.Add(type)) return NameOf(type);

        Code.Add(type);
        if (type.GetElementType() is { } element) Mention(element);
        foreach (var argument in type.GenericTypeArguments) Mention(argument);
        if (!type.HasElementType && !IsOfFramework(type) && !type.IsAssignableTo(typeof(DbContext))
            && !type.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false))
            _mentioned.Enqueue(type);
        return NameOf(type);
    }

    public string Mention(MemberInfo member)
    {
        Code.Add(member);
        var owner = member.DeclaringType is { } type ? NameOf(type) : "";
        var arguments = member is MethodInfo method ? method.GetGenericArguments() : [];
        return $"{owner}.{WithoutOrdinals(member.Name)}<{string.Join(',', arguments.Select(Mention))}>";
    }

    /// <summary>Returns each mentioned type of the application once.</summary>
    public bool TryTakeMentioned([NotNullWhen(true)] out Type? type) => _mentioned.TryDequeue(out type);

    /// <summary>The members that a serializer may write, with their attributes.</summary>
    /// <param name="type">A type of the application.</param>
    /// <param name="describe">Describes the arguments of attributes, and the values of an enum.</param>
    public static string MembersOf(Type type, Func<object?, string> describe)
    {
        const BindingFlags Instance = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;
        var members = type.IsEnum
            ? type.GetFields(BindingFlags.Static | BindingFlags.Public)
                .Select(field => Describe(field, field.GetRawConstantValue()))
            : type.GetProperties(Instance).Select(property => Describe(property, property.PropertyType))
                .Concat(type.GetFields(Instance).Where(field => field.IsPublic || AttributesOf(field).Any())
                    .Select(field => Describe(field, field.FieldType)));
        return string.Join(' ', members.Concat(AttributesOf(type)).Order(StringComparer.Ordinal));

        string Describe(MemberInfo member, object? detail) =>
            $"{member.Name} {describe(detail)} {string.Join(' ', AttributesOf(member))}";

        IEnumerable<string> AttributesOf(MemberInfo member) => member.CustomAttributes
            .Where(attribute => !IsOfCompiler(attribute.AttributeType))
            .Select(attribute => $"{NameOf(attribute.AttributeType)} {describe(ArgumentsOf(attribute))}")
            .Order(StringComparer.Ordinal);
    }

    private static bool IsOfCompiler(Type attribute) => attribute.Namespace
        is "System.Runtime.CompilerServices" or "System.Diagnostics" or "System.Diagnostics.CodeAnalysis";

    private static IEnumerable<object?> ArgumentsOf(CustomAttributeData attribute) =>
        attribute.ConstructorArguments.Select(argument => argument.Value).Concat(
            attribute.NamedArguments.SelectMany(named => new[] { named.MemberName, named.TypedValue.Value }));

    // The compiler numbers closures and lambdas by their position in the class.
    private static string WithoutOrdinals(string name) =>
        name.Contains('<', StringComparison.Ordinal) ? name.TrimEnd([.. "0123456789_"]) : name;
}
