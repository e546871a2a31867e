using System.Reflection;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>
/// Looks for a clock or a random number in the code of <c>Apply</c>, and in the methods that it calls. The
/// value may only go into a log line, so this is worth a warning, and no refusal.
/// </summary>
internal static class VaryingApply
{
    /// <returns>The warning; null if there is none.</returns>
    public static string? FindIn(AggregateType type)
    {
        var apply = type.Class.GetMethod(
            "Apply", BindingFlags.Instance | BindingFlags.NonPublic, [type.State, typeof(object)]);
        MemberInfo? last = null;
        return MethodBodies.Reaches(apply, used => VaryingValues.IsSource(last = used))
            ? $"The Apply of {type.Class.Display()} uses {VaryingValues.NameOf(last!)}, so a replay may give "
                + "another state than the callers have seen. Take the value in the handler, and store it in "
                + "the event."
            : null;
    }
}
