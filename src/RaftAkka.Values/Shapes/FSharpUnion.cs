using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;

namespace RaftAkka.Typed.Shapes;

/// <summary>One case of an F# union.</summary>
/// <param name="Name">Its name in the source code.</param>
/// <param name="KeptName">
/// The name from its <c>JsonPropertyName</c> attribute, or else its source name.
/// </param>
/// <param name="Number">Its position in the union.</param>
/// <param name="NumberName">
/// The name of the member that holds that position in the field format, if any.
/// </param>
/// <param name="Class">The type of its values: the union, or a subclass.</param>
/// <param name="FieldTypes">The types of its fields.</param>
/// <param name="Only">Its one value; null if it has fields.</param>
internal sealed record UnionCase(
    string Name, string KeptName, int Number, string NumberName, Type Class, Type[] FieldTypes,
    object? Only)
{
    /// <summary><c>KeptName</c>, or the source name if two cases would otherwise share a name.</summary>
    public string StoredName { get; init; } = KeptName;
}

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

    public IReadOnlyList<UnionCase> Cases => _cases;

    /// <summary>The union that a type is, or is a case of.</summary>
    /// <returns>Null for other types, and for FSharp.Core's own unions, whose cases never change.</returns>
    public static FSharpUnion? Of(Type type) =>
        All.GetValue(type, Create) is { } union && !type.IsOfFSharpCore() ? union : null;

    /// <summary>
    /// Whether a struct member belongs only to union cases other than the owner's case, like the head of an
    /// empty list. Such a member is all zeros, and has no meaning.
    /// </summary>
    public static bool IsFiller(Slot member, object owner) =>
        member.Type.IsValueType && member.Shape.Kind == ShapeKind.Composite
        && All.GetValue(owner.GetType(), Create)?.CaseOf(owner).FieldTypes.Contains(member.Type) == false;

    public UnionCase CaseOf(object value) => _cases[(int)_readNumber.Invoke(_numberReader, [value])!];

    /// <returns>Null if no case has the name.</returns>
    public UnionCase? Find(string name) =>
        Array.Find(_cases, one => one.StoredName == name) ?? Array.Find(_cases, one => one.Name == name);

    /// <summary>The cases that were or are stored under a name.</summary>
    public UnionCase[] WithStoredName(string name) =>
        Array.FindAll(_cases, one => one.StoredName == name || one.KeptName == name);

    /// <summary>The cases that have or had a name in the source code. The present one comes first.</summary>
    public UnionCase[] WithSourceName(string name) =>
        [.. _cases.Where(one => one.Name == name).Union(WithStoredName(name))];

    /// <summary>The case of a stored subclass.</summary>
    public UnionCase? FindByClass(string name) => WithSourceName(NameInClass(name)).FirstOrDefault();

    /// <summary>
    /// Extracts the case name from a subclass name, such as <c>Opened</c> or <c>_Resumed</c>.
    /// </summary>
    public static string NameInClass(string name) => name.TrimStart('_');

    /// <summary>
    /// Extracts the case name from a static instance's name, such as <c>_unique_Resumed</c>.
    /// </summary>
    public static string? NameInInstance(string? name) =>
        name?.Split("_unique_", 2) is ["", var own] ? own : null;

    /// <summary>
    /// The cases that share a <c>KeptName</c>. The type may be an open generic, or not a union.
    /// </summary>
    public static IEnumerable<IGrouping<string, string>> Twins(Type type)
    {
        if (CoreOfUnion(type) is not { } core) return [];

        var cases = (object[])Call(core, OfTypes, "GetUnionCases", type)!;
        return cases.GroupBy(info => KeptName(info) ?? NameOf(info), NameOf).Where(same => same.Count() > 1);
    }

    private static FSharpUnion? Create(Type type)
    {
        if (type.IsOfDotNet()) return null;
        if (type.BaseType is { } parent && All.GetValue(parent, Create) is { } union) return union;

        return CoreOfUnion(type) is { } core ? new(type, core) : null;
    }

    // The FSharp.Core that a union uses; null for other types.
    private static Assembly? CoreOfUnion(Type type)
    {
        var core = type.CustomAttributes.Select(one => one.AttributeType)
            .FirstOrDefault(one => one.FullName == Mapping)?.Assembly;
        return core is not null && Call(core, OfTypes, "IsUnion", type) is true ? core : null;
    }

    // Cases that share a stored name fall back to their source names, because release 0.5.0 could write such
    // unions. This repeats, because a source name may collide with a third case's KeptName.
    private static UnionCase[] WithDistinctNames(UnionCase[] cases)
    {
        if (!cases.Any(IsShared)) return cases;

        return WithDistinctNames(
            Array.ConvertAll(cases, one => IsShared(one) ? one with { StoredName = one.Name } : one));

        bool IsShared(UnionCase one) => cases.Count(other => other.StoredName == one.StoredName) > 1;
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

    private static string NameOf(object info) => Ask<string>(info, "get_Name");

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
        var name = NameOf(info);
        var fields = Ask<PropertyInfo[]>(info, "GetFields");
        var only = fields is [] ? Call(core, OfValues, "MakeUnion", info, Array.Empty<object>()) : null;

        // If the case has its own field named _tag, the union's tag is stored as "base._tag".
        var hasOwnTag = fields.SelectMany(one => MethodBodies.UsesOf(one.GetMethod))
            .Any(use => use.Member is FieldInfo { Name: "_tag" });
        return new UnionCase(
            name,
            KeptName: KeptName(info) ?? name,
            Number: Ask<int>(info, "get_Tag"),
            NumberName: hasOwnTag ? "base._tag" : "_tag",
            Class: fields.FirstOrDefault()?.DeclaringType ?? only?.GetType() ?? Type,
            FieldTypes: Array.ConvertAll(fields, one => one.PropertyType),
            only);
    }
}
