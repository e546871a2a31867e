using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Notices a command that is not of the state machine's type. The bytes of a command do not name its declared
/// type, so the machine reads any class with the same members as its own. A renamed or copied class relies on
/// that, so this only warns.
/// </summary>
internal static class CommandTypeCheck
{
    private static readonly ConditionalWeakTable<Type, string[]> NamesWithBases = [];

    /// <summary>Like a stored name, it has the classes around the type, but no namespace.</summary>
    public static string NameOf(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } value) return NameOf(value);

        var name = DerivedTypes.GivenName(type) ?? PathOf(type);
        return type.IsConstructedGenericType
            ? $"{name}<{string.Join(", ", type.GenericTypeArguments.Select(NameOf))}>"
            : name;
    }

    /// <summary>Call when a command has its result, because the client has met a leader by then.</summary>
    public static void Run(Type command, IRaftClient raft)
    {
        if (raft is not IKnowsCommandType { CommandType: { } expected }) return;

        var names = NamesWithBases.GetValue(
            command, static type => [.. type.WithBases().Concat(type.GetInterfaces()).Select(NameOf)]);
        if (names.Contains(expected) || CallTelemetry.TypeWarningsOf(raft) is not { } warnings) return;

        var sent = names[0];
        var subject = $"{sent} as {expected}";
        if (warnings.HasReported(subject)) return;

        warnings.Warn(
            LogId.CommandTypesDiffer, subject,
            $"This client sent a {sent}, but the state machine's commands are of type {expected}. The "
            + $"servers applied it as a {expected}. If these are different commands, give them an abstract "
            + "base type, and declare that in the machine and its clients. "
            + $"{UndecodableCommandException.WayForward} If the class or its base was only renamed or "
            + "copied, nothing needs to change.");
    }

    private static string PathOf(Type type) =>
        type.DeclaringType is { } outer ? $"{PathOf(outer)}.{type.PlainName()}" : type.PlainName();
}
