using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using Akka.Actor;
using Akka.Util;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>Finds the types in an application's assemblies that may be values, and names them.</summary>
internal static class ApplicationTypes
{
    // These are no data, or Akka has its own way to serialize them.
    private static readonly Type[] LeftOut =
    [
        typeof(ActorBase), typeof(Attribute), typeof(Delegate), typeof(Exception), typeof(ISurrogated),
        typeof(Google.Protobuf.IMessage),
    ];

    // What makes a class a page, controller or component. This package does not depend on ASP.NET Core.
    private static readonly HashSet<string?> OfAspNet =
    [
        "Microsoft.AspNetCore.Components.IComponent",
        "Microsoft.AspNetCore.Mvc.ControllerAttribute",
        "Microsoft.AspNetCore.Mvc.Razor.IRazorPage",
        "Microsoft.AspNetCore.Mvc.RazorPages.PageModel",
        "Microsoft.AspNetCore.Mvc.ViewComponentAttribute",
    ];

    /// <summary>The types by their names. That of a generic type ends with its number of arguments.</summary>
    /// <exception cref="InvalidOperationException">A name is invalid, or two types have the same.</exception>
    public static Dictionary<string, Type> ByName(TypedValueOptions options)
    {
        var named = options.Assemblies.SelectMany(DerivedTypes.TypesOf)
            .Where(type => MayBeValue(type) && options.Includes?.Invoke(type) != false)
            .GroupBy(type => WithArity(NameOf(type), type))
            .SelectMany(WithoutWebTwins, (same, type) => (Name: same.Key, Type: type))
            .ToLookup(one => one.Name, one => one.Type);
        var twins = named.Where(same => same.Count() > 1)
            .Select(same => $"'{same.Key}' is {string.Join(" and ", same.Select(type => type.FullName))}")
            .ToList();
        if (twins.Count > 0)
        {
            throw new InvalidOperationException(
                $"Typed values store a type without its namespace, but {string.Join("; ", twins)}. Give the "
                + "newer type another name with [StoredName], or leave it out with "
                + "TypedValueOptions.Includes.");
        }

        return named.ToDictionary(same => same.Key, same => same.Single());
    }

    // A page with a name of its own keeps it, because an application may have stored it.
    private static IEnumerable<Type> WithoutWebTwins(IEnumerable<Type> same) =>
        same.Count() == 1 ? same : same.Where(type => !IsOfWeb(type));

    private static bool IsOfWeb(Type type)
    {
        var attributes = type.WithBases().SelectMany(one => one.CustomAttributes)
            .SelectMany(one => one.AttributeType.WithBases());
        return type.WithBases().Concat(type.GetInterfaces()).Concat(attributes)
            .Any(one => OfAspNet.Contains(one.FullName));
    }

    private static string WithArity(string name, Type type) =>
        type.IsGenericType ? $"{name}`{type.GetGenericArguments().Length}" : name;

    private static bool MayBeValue(Type type) =>
        !(type.IsAbstract && type.IsSealed) && !IsGenerated(type) && !LeftOut.Any(type.IsAssignableTo)
        && type != type.Assembly.EntryPoint?.DeclaringType;

    // The compilers of C# and F# give their own types names that no program can have.
    private static bool IsGenerated(Type type) =>
        type.FullName.AsSpan().ContainsAny('<', '@')
        || type.IsDefined(typeof(CompilerGeneratedAttribute), false);

    private static string NameOf(Type type)
    {
        if (DerivedTypes.GivenName(type) is { } given)
        {
            return IsValid(given) ? given : throw new InvalidOperationException(
                $"{type.FullName} has the stored name '{given}'. Expected letters, digits, '.', '-' or '_'.");
        }

        var own = NameAsSubtype(type) ?? type.PlainName();
        return type.DeclaringType is { } outer ? $"{NameOf(outer)}.{own}" : own;
    }

    // A subtype that is renamed as a state machine's would be keeps its name here, too.
    private static string? NameAsSubtype(Type type) => type.WithBases().Concat(type.GetInterfaces())
        .SelectMany(one => one.GetCustomAttributes<JsonDerivedTypeAttribute>(inherit: false))
        .Where(listed => listed.DerivedType == type).Select(listed => listed.TypeDiscriminator)
        .OfType<string>().FirstOrDefault(IsValid);

    private static bool IsValid(string name) =>
        name.Length > 0 && name.All(one => char.IsLetterOrDigit(one) || one is '.' or '-' or '_');
}
