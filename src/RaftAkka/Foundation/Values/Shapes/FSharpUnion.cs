using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>One case of an F# union.</summary>
/// <param name="Name">Its name in the source code.</param>
/// <param name="StoredName">The same, unless an attribute keeps an earlier name.</param>
/// <param name="Number">Its position in the union.</param>
/// <param name="NumberName">The member in which the field format has that position, if it has it.</param>
/// <param name="Class">The type of its values: the union, or a subclass.</param>
/// <param name="FieldTypes">The types of its fields.</param>
/// <param name="Only">Its one value; null if it has fields.</param>
internal sealed record UnionCase(
    string Name, string StoredName, int Number, string NumberName, Type Class, Type[] FieldTypes,
    object? Only);

/// <summary>
/// The cases of an F# union, as FSharp.Core's reflection gives them. A new case changes the numbers of the
/// others, and may change their classes, so only a name identifies a case. Thread-safe.
/// </summary>
internal sealed class FSharpUnion
{
    private const string Mapping = "Microsoft.FSharp.Core.CompilationMappingAttribute";
    private const string OfTypes = "Microsoft.FSharp.Reflection.FSharpType";
    private const string OfValues = "Microsoft.FSharp.Reflection.FSharpValue";

    private static readonly ConditionalWeakTable<Type, FSharpUnion?> All = [];

    private readonly UnionCase[] _cases;
    private readonly object _numberReader;
    private readonly MethodInfo _readNumber;

    private FSharpUnion(Type type, Assembly core)
    {
        Type = type;
        var cases = (object[])Call(core, OfTypes, "GetUnionCases", type)!;
        _cases = WithDistinctNames(Array.ConvertAll(cases, info => Describe(info, core)));
        _numberReader = Call(core, OfValues, "PreComputeUnionTagReader", type)!;
        _readNumber = _numberReader.GetType().GetMethod("Invoke", [typeof(object)])!;
    }

    public Type Type { get; }

    /// <summary>The union that a type is, or is a case of.</summary>
    /// <returns>Null for other types, and for FSharp.Core's own unions, whose cases never change.</returns>
    public static FSharpUnion? Of(Type type) =>
        All.GetValue(type, Create) is { } union && !type.IsOfFSharpCore() ? union : null;

    /// <summary>
    /// Whether a member only belongs to other cases than its owner's, as the head of an empty list does. A
    /// struct in it is all zeros, and means nothing.
    /// </summary>
    public static bool IsFiller(Slot member, object owner) =>
        member.Type.IsValueType && member.Shape.Kind == ShapeKind.Composite
        && All.GetValue(owner.GetType(), Create)?.CaseOf(owner).FieldTypes.Contains(member.Type) == false;

    public UnionCase CaseOf(object value) => _cases[(int)_readNumber.Invoke(_numberReader, [value])!];

    /// <returns>Null if no case has the name.</returns>
    public UnionCase? Find(string name) =>
        Array.Find(_cases, one => one.StoredName == name) ?? Array.Find(_cases, one => one.Name == name);

    /// <summary>The case of a stored subclass: <c>Opened</c>, or <c>_Resumed</c> without fields.</summary>
    public UnionCase? FindByClass(string name) => Find(name.TrimStart('_'));

    /// <summary>The case of a stored static instance, such as <c>_unique_Resumed</c>.</summary>
    public UnionCase? FindByInstance(string? name) =>
        name?.Split("_unique_", 2) is ["", var own] ? Find(own) : null;

    private static FSharpUnion? Create(Type type)
    {
        if (type.IsOfDotNet()) return null;
        if (type.BaseType is { } parent && All.GetValue(parent, Create) is { } union) return union;

        var core = type.CustomAttributes.Select(one => one.AttributeType)
            .FirstOrDefault(one => one.FullName == Mapping)?.Assembly;
        return core is not null && Call(core, OfTypes, "IsUnion", type) is true ? new(type, core) : null;
    }

    // An attribute does not count if another case has its name, because each name must find one case.
    private static UnionCase[] WithDistinctNames(UnionCase[] cases)
    {
        return Array.ConvertAll(cases, one => IsTaken(one) ? one with { StoredName = one.Name } : one);

        bool IsTaken(UnionCase one) => cases.Any(other => other.Number != one.Number
            && (other.Name == one.StoredName || other.StoredName == one.StoredName));
    }

    // The last parameter of each of these methods is an option that admits private cases.
    private static object? Call(Assembly core, string owner, string name, params object[] arguments)
    {
        var method = core.GetType(owner, throwOnError: true)!.GetMethod(name)!;
        var access = Activator.CreateInstance(
            method.GetParameters()[^1].ParameterType, args: [BindingFlags.Public | BindingFlags.NonPublic]);
        return method.Invoke(null, [.. arguments, access]);
    }

    private static T Ask<T>(object info, string method) =>
        (T)info.GetType().GetMethod(method, [])!.Invoke(info, null)!;

    private static string? KeptName(object info)
    {
        try
        {
            return Ask<object[]>(info, "GetCustomAttributes")
                .OfType<JsonPropertyNameAttribute>().FirstOrDefault()?.Name;
        }
        catch (TargetInvocationException e) when (e.InnerException is InvalidOperationException)
        {
            return null;   // With [<DefaultAugmentation(false)>], no method carries a case's attributes.
        }
    }

    private UnionCase Describe(object info, Assembly core)
    {
        var name = Ask<string>(info, "get_Name");
        var fields = Ask<PropertyInfo[]>(info, "GetFields");
        var only = fields is [] ? Call(core, OfValues, "MakeUnion", info, Array.Empty<object>()) : null;

        // A field of the case takes the name first.
        var hasOwnTag = fields.SelectMany(one => MethodBodies.UsesOf(one.GetMethod))
            .Any(use => use.Member is FieldInfo { Name: "_tag" });
        return new UnionCase(
            name,
            StoredName: KeptName(info) ?? name,
            Number: Ask<int>(info, "get_Tag"),
            NumberName: hasOwnTag ? "base._tag" : "_tag",
            Class: fields.FirstOrDefault()?.DeclaringType ?? only?.GetType() ?? Type,
            FieldTypes: Array.ConvertAll(fields, one => one.PropertyType),
            only);
    }
}
