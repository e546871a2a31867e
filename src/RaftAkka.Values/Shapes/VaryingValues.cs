using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Security.Cryptography;

namespace RaftAkka.Typed.Shapes;

/// <summary>Recognizes the clocks and random numbers of .NET, which a replay must not use.</summary>
internal static class VaryingValues
{
    // A Random that is made from a seed repeats its numbers, so only the ways to any other one count.
    [SuppressMessage("ApiDesign", "RS0030", Justification = "It only names the clocks, and reads none.")]
    public static bool IsSource(MemberInfo used) => used switch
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

    /// <summary>Whether a member reads a fraction from text, and takes no culture.</summary>
    public static bool ParsesInCurrentCulture(MemberInfo used) => used is MethodInfo method
        && (method.DeclaringType == typeof(Convert)
            ? method.Name is "ToDecimal" or "ToDouble" or "ToSingle"
                && method.GetParameters()[0].ParameterType == typeof(string)
            : method.Name is "Parse" or "TryParse"
                && Type.GetTypeCode(method.DeclaringType) is >= TypeCode.Single and <= TypeCode.Decimal)
        && !method.GetParameters().Any(one => one.ParameterType == typeof(IFormatProvider));

    public static string NameOf(MemberInfo source) => source is ConstructorInfo
        ? $"new {source.DeclaringType!.Name}()"
        : $"{source.DeclaringType!.Name}.{source.Name.Replace("get_", "", StringComparison.Ordinal)}";
}
