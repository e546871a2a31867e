using System.Buffers.Binary;
using System.Collections;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Lists the fields and methods that a method uses. No value shows which field is behind a property, or
/// whether an initializer gives the same value on another server; the code does.
/// </summary>
internal static class MethodBodies
{
    private const int CallDepthMax = 4;
    private const byte TwoByteCode = 0xFE;

    private static readonly FrozenDictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(one => (OpCode)one.GetValue(null)!).ToFrozenDictionary(code => code.Value);

    private static readonly FrozenSet<string> AmbientTypes =
    [
        "Activity", "AppContext", "Assembly", "AsyncLocal`1", "Dns", "Environment", "File", "Process",
        "Random", "RandomNumberGenerator", "Stopwatch", "Thread", "ThreadLocal`1", "TimeProvider",
    ];

    private static readonly FrozenSet<string> AmbientMethods =
    [
        "get_Now", "get_UtcNow", "get_Today", "get_Local", "get_CurrentCulture", "get_CurrentUICulture",
        "NewGuid", "CreateVersion7",
    ];

    private static readonly FrozenSet<string> Varying =
    [
        "ToString", "Format", "AppendFormatted", "Join", "ToUpper", "ToLower", "GetHashCode", "CompareTo",
        "OrderBy", "OrderByDescending", "Min", "Max", "MinBy", "MaxBy", "Dictionary`", "Set`", "DateTime",
    ];

    /// <summary>Whether a member is wanted, or calls the application's code that uses such a one.</summary>
    public static bool Reaches(MemberInfo? member, Func<MemberInfo, bool> isWanted, int depth = 0) =>
        member is not null && (isWanted(member) || (depth < CallDepthMax
            && member.DeclaringType?.IsOfDotNet() == false
            && UsesOf(member as MethodBase).Exists(use => Reaches(use.Member, isWanted, depth + 1))));

    /// <summary>Whether a getter may depend on the culture, the zone or the order of a hash table.</summary>
    public static bool MayVary(MemberInfo? getter) => Reaches(getter, used => Varying.Contains(used.Name)
        || (used is FieldInfo { FieldType: var type } && type.IsOfDotNet()
            && Varying.Any((Nullable.GetUnderlyingType(type) ?? type).Name.Contains)));

    /// <summary>Whether a constructor or its helper sets a field to a value of this process.</summary>
    public static bool Varies(FieldInfo field, List<MemberInfo> sources) =>
        field.DeclaringType!.GetConstructors(Types.Own).SelectMany(UsesOf).Select(use => use.Member)
            .Where(used => used is MethodInfo && Reaches(used, one => Writes(one as MethodBase, field)))
            .Concat(sources).Any(used => IsAmbient(used) || used.DeclaringType == typeof(HashCode)
                || used is { Name: nameof(GetHashCode), DeclaringType.IsValueType: false });

    public static bool Reads(MethodBase? method, MemberInfo member) =>
        UsesOf(method).Exists(use => !use.IsStore && use.Member.HasSameMetadataDefinitionAs(member));

    public static bool Writes(MethodBase? method, FieldInfo field) =>
        UsesOf(method).Exists(use => use.IsStore && use.Member.HasSameMetadataDefinitionAs(field));

    /// <summary>Whether a getter fills its field from nothing else, as <c>_items ??= []</c> does.</summary>
    public static bool UsesOnly(PropertyInfo property, FieldInfo field) =>
        UsesOf(property.GetMethod).TrueForAll(
            use => use.Member.HasSameMetadataDefinitionAs(field) || MakesEmptyCollection(use.Member));

    /// <summary>Whether a method sets a field, itself or through the methods of the field's type.</summary>
    public static bool LeadsToWrite(MethodBase? method, FieldInfo field, int depth = 0) =>
        Writes(method, field) || (depth < CallDepthMax && UsesOf(method).Exists(use =>
            use.Member is MethodInfo { IsStatic: false, IsPublic: false, IsSpecialName: false } called
            && called.DeclaringType == field.DeclaringType && LeadsToWrite(called, field, depth + 1)));

    /// <summary>Whether a getter returns the object in a static field.</summary>
    public static bool ReturnsStatic(PropertyInfo property, Type owner) =>
        UsesOf(property.GetMethod) is [(FieldInfo field, _)]
        && (field.IsStatic || SourcesOf(field, owner) is [FieldInfo { IsStatic: true }]);

    /// <summary>What the statements use that set a field in the constructors of a type.</summary>
    public static List<MemberInfo> SourcesOf(FieldInfo field, Type owner)
    {
        var (sources, statement) = (new List<MemberInfo>(), new List<MemberInfo>());
        var flags = Types.Own | BindingFlags.Static;
        foreach (var constructor in owner.WithBases().SelectMany(type => type.GetConstructors(flags)))
        {
            // The statement includes the arguments that a subtype passes to its base.
            foreach (var (member, isStore) in UsesOf(constructor))
            {
                var isSetter = member.Name.StartsWith("set_", StringComparison.Ordinal);
                if (!(isStore || isSetter) || !owner.IsAssignableTo(member.DeclaringType))
                {
                    statement.Add(member);
                    continue;
                }

                if (member.HasSameMetadataDefinitionAs(field) || Writes(member as MethodBase, field))
                    sources.AddRange(statement);
                statement.Clear();
            }
        }

        return sources;
    }

    /// <summary>Whether a member reads a clock, random numbers, the host or a static variable.</summary>
    /// <param name="member">The member.</param>
    /// <param name="counted">A type whose own static variables only count its instances.</param>
    /// <param name="depth">The number of calls that lead to the member.</param>
    public static bool IsAmbient(MemberInfo? member, Type? counted = null, int depth = 0)
    {
        if (member?.DeclaringType is not { } type || depth > CallDepthMax) return false;
        if (type.IsOfDotNet())
            return AmbientTypes.Contains(type.Name) || AmbientMethods.Contains(member.Name);

        return member switch
        {
            MethodBase method => UsesOf(method).Exists(use => IsSo(use.Member)),

            // The compiler keeps delegates and constants in types whose names start with '<'.
            FieldInfo { IsStatic: true } field when type.Name[0] != '<' =>
                field.IsInitOnly ? SourcesOf(field, type).Exists(IsSo) : !type.IsAssignableFrom(counted),
            _ => false,
        };

        bool IsSo(MemberInfo used) => IsAmbient(used, counted, depth + 1);
    }

    private static bool MakesEmptyCollection(MemberInfo member) => member.DeclaringType is { } type
        && type.IsOfDotNet()
        && (type == typeof(StringComparer) || member.Name is "Empty" or "get_Empty"
            || (member is ConstructorInfo made && type.IsAssignableTo(typeof(IEnumerable))
                && !made.GetParameters().Any(one => one.ParameterType.IsAssignableTo(typeof(IEnumerable)))));

    public static List<(MemberInfo Member, bool IsStore)> UsesOf(MethodBase? method)
    {
        var uses = new List<(MemberInfo, bool)>();
        try
        {
            ReadOnlySpan<byte> rest = method?.GetMethodBody()?.GetILAsByteArray();
            while (!rest.IsEmpty)
            {
                var code =
                    Codes[rest[0] == TwoByteCode ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
                rest = rest[code.Size..];
                if (code.OperandType is OperandType.InlineField or OperandType.InlineMethod)
                    uses.Add((Resolve(method!, rest), code == OpCodes.Stfld || code == OpCodes.Stsfld));
                rest = rest[OperandBytes(code.OperandType, rest)..];
            }
        }
        catch (SystemException e) when (e is not OutOfMemoryException)
        {
            // The program was compiled ahead of time, or the method needs a missing assembly or type.
        }

        return uses;
    }

    private static MemberInfo Resolve(MethodBase method, ReadOnlySpan<byte> token) =>
        method.Module.ResolveMember(
            BinaryPrimitives.ReadInt32LittleEndian(token), method.DeclaringType?.GetGenericArguments(),
            method.IsGenericMethod ? method.GetGenericArguments() : null)!;

    private static int OperandBytes(OperandType type, ReadOnlySpan<byte> operand) => type switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };
}
