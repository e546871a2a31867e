using System.Diagnostics;
using System.Reflection;
using System.Security.Cryptography;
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
        return MethodBodies.Reaches(apply, used => Varies(last = used))
            ? $"The Apply of {type.Class.Name} uses {NameOf(last!)}, so a replay may give another state than "
                + "the callers have seen. Take the value in the handler, and store it in the event."
            : null;
    }

    // A Random that Apply makes from a seed repeats its numbers, so only the ways to any other one count.
    private static bool Varies(MemberInfo used) => used switch
    {
        FieldInfo { IsStatic: true } field => field.FieldType == typeof(Random),
        ConstructorInfo made => made.DeclaringType == typeof(Random) && made.GetParameters() is [],
        { Name: "get_Shared" } => used.DeclaringType == typeof(Random),
        { Name: "get_Now" or "get_UtcNow" or "get_Today" } =>
            used.DeclaringType == typeof(DateTime) || used.DeclaringType == typeof(DateTimeOffset),
        { Name: "GetUtcNow" or "GetLocalNow" or "GetTimestamp" or "StartNew" } =>
            used.DeclaringType == typeof(TimeProvider) || used.DeclaringType == typeof(Stopwatch),
        { Name: "get_TickCount" or "get_TickCount64" } => used.DeclaringType == typeof(Environment),
        { Name: "NewGuid" or "CreateVersion7" } => used.DeclaringType == typeof(Guid),
        _ => used.DeclaringType == typeof(RandomNumberGenerator),
    };

    private static string NameOf(MemberInfo used) => used is ConstructorInfo
        ? $"new {used.DeclaringType!.Name}()"
        : $"{used.DeclaringType!.Name}.{used.Name.Replace("get_", "", StringComparison.Ordinal)}";
}
