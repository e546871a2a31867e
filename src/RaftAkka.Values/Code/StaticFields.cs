using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>Decides whether a static field keeps the value that its type initializer has assigned.</summary>
/// <remarks>
/// A static readonly array or dictionary is usually a lookup table of constants, but the program could also
/// fill it at startup. So such a table counts as constant only if all code that can access it only reads it.
/// The same goes for a library's object with setters, such as the options of a serializer.
/// </remarks>
internal sealed class StaticFields(ApplicationBuild build)
{
    private const BindingFlags All = Types.Own | Types.Statics;

    private readonly Dictionary<MemberInfo, bool> _isOnlyRead = [];

    public bool IsConstant(FieldInfo field)
    {
        // The compiler keeps delegates and constants in its own types.
        if (field.DeclaringType?.IsGenerated() == true || ApplicationBuild.IsOfPlatform(field.DeclaringType))
            return true;

        var type = field.FieldType;
        return field.IsInitOnly && (IsTable(type)
            ? ItemsOf(type).All(IsImmutable) && IsOnlyRead(field.AsDeclared())
            : IsImmutable(type) && (!HasSetters(type) || IsOnlyRead(field.AsDeclared())));
    }

    private static Type[] ItemsOf(Type type) =>
        type.GetElementType() is { } item ? [item] : type.GenericTypeArguments;

    private static bool IsReadOnly(Type type) => !type.HasElementType && (type == typeof(string)
        || type.Name == "IEnumerable`1"
        || type.Namespace is "System.Collections.Frozen" or "Microsoft.FSharp.Collections"
        || (type.Namespace == "System.Collections.Immutable" && !type.IsNested)
        || type.Name.Contains("ReadOnly", StringComparison.Ordinal));

    private static IEnumerable<MethodBase> MethodsOf(Type type) =>
        type.GetMethods(All).Concat<MethodBase>(type.GetConstructors(All));

    private static bool IsSame(MemberInfo? used, MemberInfo member) =>
        used is not null && used.MetadataToken == member.MetadataToken && used.Module == member.Module;

    private bool IsTable(Type type) =>
        !build.IsOwn(type) && type.IsAssignableTo(typeof(IEnumerable)) && !IsReadOnly(type);

    private bool HasSetters(Type type) => !build.IsOwn(type) && !type.IsValueType && !IsReadOnly(type)
        && type.GetProperties().Any(property => property.SetMethod is { IsPublic: true, IsStatic: false });

    /// <summary>
    /// Whether a type's values never change. A library's type is assumed to be configuration, and so
    /// immutable, unless it is a mutable container such as a collection or a <c>StringBuilder</c>.
    /// </summary>
    public bool IsImmutable(Type type) => Types.Walk([type], PartsOf).All(part => build.IsOwn(part)
        ? part.IsValueType || part.GetFields(Types.Own).All(field => field.IsInitOnly)
        : !IsTable(part)
            && part.PlainName() is not ("AsyncLocal" or "ThreadLocal" or "StrongBox" or "StringBuilder"));

    private IEnumerable<Type> PartsOf(Type type)
    {
        if (type.IsGenericParameter || type.IsAssignableTo(typeof(Delegate))) return [];
        if (!build.IsOwn(type)) return type.IsGenericType && !IsLogger(type) ? ItemsOf(type) : [];

        // The fields of a generic type can name ever larger types, so its definition and its arguments are
        // checked separately.
        return type.IsConstructedGenericType
            ? [type.Definition(), .. type.GenericTypeArguments]
            : type.GetFields(Types.Own).Select(field => field.FieldType).Concat(build.SubtypesOf(type))
                .Concat(type.BaseType is { } parent ? [parent] : []);

        static bool IsLogger(Type type) => type.Namespace == "Microsoft.Extensions.Logging";
    }

    // Whether all code only reads the table. The source is the field that holds it, or a method that returns
    // it.
    private bool IsOnlyRead(MemberInfo source)
    {
        if (_isOnlyRead.TryGetValue(source, out var known)) return known;

        _isOnlyRead[source] = false;
        return _isOnlyRead[source] = TypesThatSee(source).SelectMany(MethodsOf).All(method =>
        {
            var flow = new ValueFlow(method);
            return flow.Body.Where(one => MayName(one, source) && IsSame(one.Member, source)).All(one =>
                one.Code == OpCodes.Stsfld
                || ((one.Code == OpCodes.Ldsfld || one.Code == OpCodes.Call)
                    && flow.UsesOf(one).All(use => IsRead(use, source))));
        });

        static bool MayName(Instruction one, MemberInfo source) => source is FieldInfo
            ? one.Code == OpCodes.Ldsfld || one.Code == OpCodes.Ldsflda
            : one.Code == OpCodes.Call || one.Code == OpCodes.Ldftn;
    }

    private IEnumerable<Type> TypesThatSee(MemberInfo source)
    {
        if (source is FieldInfo { IsPrivate: true } or MethodBase { IsPrivate: true })
            return Types.Walk([source.DeclaringType!], type => type.GetNestedTypes(All));

        var home = source.Module.Assembly;
        var users = build.Assemblies.Where(one => one == home
            || one.GetReferencedAssemblies().Any(name => name.Name == home.GetName().Name)).ToHashSet();
        return build.OwnTypes.Where(type => users.Contains(type.Assembly));
    }

    private bool IsRead(ValueUse use, MemberInfo source)
    {
        var (code, method) = (use.Instruction.Code, use.Instruction.Method);
        if (code == OpCodes.Ret)
            return (method is MethodInfo { ReturnType: var result } && IsReadOnly(result))
                || (method is { IsStatic: true, IsVirtual: false } && IsOnlyRead(method));
        if (use.Instruction.Member is FieldInfo target) return IsReadOnly(target.FieldType);

        // The type initializer is hashed as code, so it may fill the table.
        var isInitializer = method == source.DeclaringType!.TypeInitializer;
        if (use.Instruction.Called is not { } called)
            return isInitializer || use.IsTest || code == OpCodes.Ldlen
                || (code != OpCodes.Ldelema && code.Name!.StartsWith("ldelem", StringComparison.Ordinal));

        if (use.Parameter is { ParameterType: var parameter } && IsReadOnly(parameter)) return true;

        // Assume that a library does not modify an options object that is passed to it.
        var held = source is FieldInfo field ? field.FieldType : ((MethodInfo)source).ReturnType;
        if (!IsTable(held) && HasSetters(held))
            return !build.IsOwn(called.DeclaringType) && (isInitializer || use.Parameter is not null
                || (called is MethodInfo { ReturnType: var got } && got != typeof(void)
                    && !(called.IsSpecialName && (IsTable(got) || HasSetters(got)))));
        if (!ApplicationBuild.IsOfPlatform(called.DeclaringType)) return false;

        return isInitializer
            || (called is MethodInfo { Name: "op_Implicit" } cast && IsReadOnly(cast.ReturnType))
            || called.Name is "get_Item" or "get_Count" or "get_Length" or "get_Keys" or "get_Values" or "Get"
                or "TryGetValue" or "GetEnumerator" or "Contains" or "ContainsKey" or "ContainsValue"
                or "IndexOf" or "BinarySearch" or "Find" or "FindIndex" or "Exists" or "ToArray" or "Join";
    }
}
