using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace RaftAkka.Tiers.Checking;

/// <summary>
/// Says which methods may run because of a method of the tests. It errs towards too many: code that creates
/// an object may also cause a call of each of its virtual methods, such as an actor's handler.
/// </summary>
internal static class CallGraph
{
    private const BindingFlags OwnInstanceMembers =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // The libraries of fixtures, and the samples that tests start.
    private static readonly string[] SharedWithTests =
    [
        "RaftAkka.Tiers", "RaftAkka.Testing", "RaftAkka.JournalTesting", "RaftAkka.Campaigns", "Actors",
        "Shop",
    ];

    private static readonly ConcurrentDictionary<Assembly, bool> TestCode = new();
    private static readonly ConcurrentDictionary<MethodBase, MethodBase[]> Callees = new();

    /// <summary>Whether the graph enters this type. It ends at the product and at other libraries.</summary>
    public static bool IsTestCode(Type? type) => type is not null && TestCode.GetOrAdd(
        type.Assembly,
        assembly => assembly.IsDefined(typeof(CheckNeedsAttribute))
            || SharedWithTests.Contains(assembly.GetName().Name));

    public static MethodBase[] CalledBy(MethodBase method) =>
        Callees.GetOrAdd(method, caller => [.. Find(caller).Select(WithoutTypeArguments).Distinct()]);

    /// <summary>What may run if a library, such as xunit or Akka, creates an object of this type.</summary>
    public static IEnumerable<MethodBase> ConstructorsOf(Type type) =>
        IsTestCode(type) && !type.IsGenericParameter ? type.GetConstructors(OwnInstanceMembers) : [];

    private static List<MethodBase> Find(MethodBase method)
    {
        var owner = method.DeclaringType!;
        var callees = Instructions.MembersNamedBy(method).SelectMany(MethodsBehind).ToList();
        if (method is ConstructorInfo { IsStatic: false }) callees.AddRange(VirtualMethodsOf(owner));
        if (owner.TypeInitializer is { } initializer) callees.Add(initializer);

        // The body of an async method or an iterator is in a type of its own.
        if (method.GetCustomAttribute<StateMachineAttribute>() is { } machine)
            callees.AddRange(VirtualMethodsOf(machine.StateMachineType));

        return callees;
    }

    private static IEnumerable<MethodBase> MethodsBehind(MemberInfo member) => member switch
    {
        MethodInfo { IsGenericMethod: true } method =>
            method.GetGenericArguments().SelectMany(ConstructorsOf).Append(method),
        MethodBase method => [method],
        FieldInfo { IsStatic: true, DeclaringType.TypeInitializer: { } initializer } => [initializer],
        Type type => ConstructorsOf(type),
        _ => [],
    };

    private static IEnumerable<MethodBase> VirtualMethodsOf(Type type) =>
        type.GetMethods(OwnInstanceMembers).Where(method => method.IsVirtual);

    // A generic method can call itself with ever longer type arguments, so the graph only has definitions.
    private static MethodBase WithoutTypeArguments(MethodBase method) =>
        IsTestCode(method.DeclaringType) && !method.DeclaringType!.IsArray
            ? method.Module.ResolveMethod(method.MetadataToken)!
            : method;
}
