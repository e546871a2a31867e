using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>Names the types of commands, so that a client can compare its own with the machine's.</summary>
internal static class CommandTypeCheck
{
    private static readonly ConditionalWeakTable<Type, CommandClass> Classes = [];

    /// <summary>
    /// A type's name, which like a stored name includes enclosing classes but no namespace.
    /// </summary>
    public static string NameOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value) return NameOf(value);

        var name = DerivedTypes.GivenName(type) ?? PathOf(type);
        return type.IsConstructedGenericType
            ? $"{name}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
            : name;
    }

    public static CommandClass ClassOf(Type command) => Classes.GetValue(
        command, static type => new([.. type.WithBases().Concat(type.GetInterfaces()).Select(NameOf)]));

    private static string PathOf(Type type) =>
        type.DeclaringType is { } outer ? $"{PathOf(outer)}.{type.PlainName()}" : type.PlainName();
}
