using System.Reflection;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Refuses a class of aggregates whose replay could produce a state different from the one that callers saw.
/// </summary>
internal static class ReplayCheck
{
    /// <param name="type">The class.</param>
    /// <param name="application">The assemblies of the typed values.</param>
    /// <exception cref="InvalidOperationException">The message names the member and the fix.</exception>
    public static void Require(AggregateType type, IReadOnlyList<Assembly> application)
    {
        ImmutableState.Require(type.Class, type.State, application);

        var code = new ReplayedCode(type.Class, application);
        var apply = type.Class.GetMethod(
            "Apply", BindingFlags.Instance | BindingFlags.NonPublic, [type.State, typeof(object)])!;
        var mistake =
            code.FindVaryingValue([apply], "Take the value in the handler, and store it in the event.")
            ?? code.FindMisreadText([apply])
            ?? ChangedFields.FindIn(
                code, [apply, .. HandlersOf(code)],
                "Each run of a handler gets a new object, which lacks that data. Keep it in the state.");
        if (mistake is not null) throw new InvalidOperationException(mistake);
    }

    // Finds the handlers: the methods that the constructors convert to a Func of a state, an input and
    // perhaps a context. The IL loads such a method right before it creates the delegate.
    private static IEnumerable<MethodBase> HandlersOf(ReplayedCode code) =>
        from method in code.UsesFrom(code.Classes.SelectMany(one => one.GetConstructors(Types.Own)))
            .Select(use => use.User).Distinct()
        let used = MethodBodies.UsesOf(method).ConvertAll(use => use.Member)
        from pair in used.Zip(used.Skip(1))
        where pair is (MethodInfo, ConstructorInfo made)
            && made.DeclaringType!.IsMadeFrom(typeof(Func<,,>), typeof(Func<,,,>))
        select (MethodBase)pair.First;
}
