using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Naming;

/// <summary>
/// Inspects the IL of an aggregate's <c>Apply</c> to find out which classes are its events.
/// </summary>
internal static class AppliedEvents
{
    /// <summary>
    /// Whether <c>Apply</c>, or code that it calls, tests for exactly this class. A test for a base class
    /// does not count, because the events of all aggregates may share it.
    /// </summary>
    public static bool Includes(Type aggregate, Type state, Type stored)
    {
        var apply = aggregate.GetMethod(
            "Apply", BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic,
            [state, typeof(object)]);
        return !stored.IsOfDotNet() && MethodBodies.Reaches(apply, used => used is MethodBase method
            && (method.Module == apply!.Module || method.Module == stored.Module)
            && TestsFor(method, stored));
    }

    private static bool TestsFor(MethodBase method, Type stored)
    {
        try
        {
            return Instruction.AllOf(method)
                .Exists(one => one.Code == OpCodes.Isinst && one.Member == stored);
        }
        catch (SystemException e) when (e is not OutOfMemoryException)
        {
            return false;   // The method needs a missing assembly.
        }
    }
}
