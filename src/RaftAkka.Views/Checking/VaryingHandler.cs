using System.Reflection;
using System.Runtime.CompilerServices;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Views.Checking;

/// <summary>
/// Looks for a clock or a random number in a view's handler, and in the code of its assembly that it calls.
/// The value may only go into a log line, so this is worth a warning, and no refusal.
/// </summary>
internal static class VaryingHandler
{
    private const BindingFlags Own =
        BindingFlags.DeclaredOnly | BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <returns>The warning; null if there is none.</returns>
    public static string? FindIn(Type handler)
    {
        var classes = handler.WithBases().Where(one => !one.IsOfDotNet()).ToList();
        var used = Types.Walk<MemberInfo>(classes.SelectMany(one => one.GetMethods(Own)), UsesOf);
        return used.FirstOrDefault(VaryingValues.IsSource) is { } source
            ? $"{handler.Name} uses {VaryingValues.NameOf(source)}. If that value goes into a row, the rows "
                + "differ between instances, and after a rebuild. Take it from the event or its envelope."
            : null;

        // Libraries such as EF Core read clocks for their own logs. A generic method is read as it is
        // declared, because it may call itself with ever new type arguments.
        IEnumerable<MemberInfo> UsesOf(MemberInfo member) =>
            member is MethodBase { DeclaringType.IsArray: false }
            && classes.Exists(one => one.Assembly == member.Module.Assembly)
                ? MethodBodies.UsesOf(BodyOf(member.Module.ResolveMethod(member.MetadataToken)!))
                    .Select(use => use.Member)
                : [];
    }

    // The compiler moves the code of an async method or an iterator into a class of its own.
    private static MethodBase? BodyOf(MethodBase method) =>
        method.GetCustomAttribute<StateMachineAttribute>() is { } moved
            ? moved.StateMachineType.GetMethod(nameof(IAsyncStateMachine.MoveNext), Own)
            : method;
}
