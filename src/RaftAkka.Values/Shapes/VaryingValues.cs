using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;

namespace RaftAkka.Typed.Shapes;

/// <summary>Recognizes the clocks and random numbers of .NET, which a replay must not use.</summary>
internal static class VaryingValues
{
    // A seeded Random is deterministic, so only the members that yield some other Random count.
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

    /// <summary>
    /// Whether a member parses a decimal number or a date without a culture, and the invariant culture would
    /// misread what the current one writes.
    /// </summary>
    public static bool MisreadsCurrentCulture(MemberInfo used) => ParsedBy(used) switch
    {
        nameof(Decimal) or nameof(Double) or nameof(Single) =>
            NumberFormatInfo.CurrentInfo.NumberDecimalSeparator is not ".",
        nameof(DateTime) or nameof(DateTimeOffset) or nameof(DateOnly) =>
            DateTimeFormatInfo.CurrentInfo.ShortDatePattern.StartsWith('d'),
        _ => false,
    };

    public static string NameOf(MemberInfo source) => source is ConstructorInfo
        ? $"new {source.DeclaringType!.Name}()"
        : $"{source.DeclaringType!.Name}.{source.Name.Replace("get_", "", StringComparison.Ordinal)}";

    // The name of the type that a method of .NET reads from text, if it takes no culture.
    private static string? ParsedBy(MemberInfo used) =>
        used is not MethodInfo { DeclaringType: { } owner } method || !owner.IsOfDotNet()
        || method.GetParameters().Any(one => one.ParameterType == typeof(IFormatProvider)) ? null
        : method.Name is "Parse" or "TryParse" ? owner.Name
        : owner == typeof(Convert) && method.GetParameters() is [var text]
            && text.ParameterType == typeof(string) ? method.ReturnType.Name
        : null;
}
