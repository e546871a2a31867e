using System.Reflection;
using Microsoft.FSharp.Collections;
using Microsoft.FSharp.Core;
using Microsoft.FSharp.Reflection;
using RaftAkka.Typed;

namespace RaftAkka.Tests.Typed;

/// <summary>The union in one namespace of Unions.fs.</summary>
internal sealed class UnionVersion(Assembly assembly, string name)
{
    private const BindingFlags Any = BindingFlags.Public | BindingFlags.NonPublic;

    public string Name => name;

    public Type Type { get; } = assembly.GetType($"{name}.Change")
        ?? assembly.GetType($"{name}.Change`1")!.MakeGenericType(typeof(string));

    public TypedValueOptions Options =>
        new(assembly) { Includes = type => type.Namespace == name || type.Namespace == "Shared" };

    public IEnumerable<string> Cases => FSharpType.GetUnionCases(Type, Any).Select(one => one.Name);

    public static IEnumerable<UnionVersion> In(Assembly assembly) => assembly.GetTypes()
        .Where(type => type.Name is "Change" or "Change`1")
        .Select(type => new UnionVersion(assembly, type.Namespace!));

    /// <summary>The cases and fields in a value, as F# sees them.</summary>
    public static string Show(object? value)
    {
        if (value is null or string) return $"{value}";
        if (value is string[] texts) return Join(texts);
        if (FSharpType.IsRecord(value.GetType(), Any)) return Join(FSharpValue.GetRecordFields(value, Any));

        var (unionCase, fields) = FSharpValue.GetUnionFields(value, value.GetType(), Any);
        return unionCase.Name + Join(fields);

        static string Join(object[] parts) => $"({string.Join(", ", parts.Select(Show))})";
    }

    public object Make(string caseName)
    {
        var info = FSharpType.GetUnionCases(Type, Any).Single(one => one.Name == caseName);
        var fields = info.GetFields().Select(one => one.PropertyType.IsArray ? (object)(string[])["a"] : "a");

        // F#'s reflection cannot make the subclass of a union without helpers.
        return Type.IsAbstract && Type.GetNestedType(caseName) is { IsGenericType: false } subclass
            ? Activator.CreateInstance(subclass, Any | BindingFlags.Instance, null, [.. fields], null)!
            : FSharpValue.MakeUnion(info, [.. fields], Any);
    }

    /// <summary>A record with the case in a result, and with two structs that lack a value.</summary>
    public object Spare(string caseName)
    {
        var result = typeof(FSharpResult<,>).MakeGenericType(Type, typeof(string));
        return Activator.CreateInstance(
            assembly.GetType("Shared.Spare`1")!.MakeGenericType(Type),
            result.GetMethod("NewOk")!.Invoke(null, [Make(caseName)]),
            Activator.CreateInstance(typeof(FSharpValueOption<>).MakeGenericType(Type)),
            result.GetMethod("NewError")!.Invoke(null, ["no"]))!;
    }

    /// <summary>A record with the case as a member, in an option, in a list, and as an object.</summary>
    public object Hold(string caseName)
    {
        var value = Make(caseName);
        var list = typeof(FSharpList<>).MakeGenericType(Type);
        return Activator.CreateInstance(
            assembly.GetType("Shared.Holder`1")!.MakeGenericType(Type),
            value,
            Activator.CreateInstance(typeof(FSharpOption<>).MakeGenericType(Type), value),
            Activator.CreateInstance(list, value, list.GetProperty("Empty")!.GetValue(null)),
            value)!;
    }
}
