using System.Collections;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;
using Step = (object Used, bool IsStore);

namespace RaftAkka.Typed.Shapes;

/// <summary>
/// Lists the fields and methods that a method's IL uses. Only the IL, not a value, shows which field backs a
/// property, or whether an initializer gives the same value on another server.
/// </summary>
internal static class MethodBodies
{
    private const int CallDepthMax = 4;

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

    /// <summary>
    /// Whether a member matches the predicate, or reaches a match through code outside .NET.
    /// </summary>
    public static bool Reaches(MemberInfo? member, Func<MemberInfo, bool> isWanted, int depth = 0) =>
        member is not null && (isWanted(member) || (depth < CallDepthMax
            && member.DeclaringType?.IsOfDotNet() == false
            && UsesOf(member as MethodBase).Exists(use => Reaches(use.Member, isWanted, depth + 1))));

    /// <summary>Whether a getter may depend on the culture, the zone or the order of a hash table.</summary>
    public static bool MayVary(MemberInfo? getter) => Reaches(getter, used => Varying.Contains(used.Name)
        || (used is FieldInfo { FieldType: var type } && type.IsOfDotNet()
            && Varying.Any((Nullable.GetUnderlyingType(type) ?? type).Name.Contains)));

    /// <summary>Whether a member gives another value in another process.</summary>
    public static bool Varies(MemberInfo used) => IsAmbient(used) || used.DeclaringType == typeof(HashCode)
        || used is { Name: nameof(GetHashCode), DeclaringType.IsValueType: false };

    public static bool Reads(MethodBase? method, MemberInfo member) =>
        UsesOf(method).Exists(use => !use.IsStore && use.Member.HasSameMetadataDefinitionAs(member));

    public static bool Writes(MethodBase? method, FieldInfo field) =>
        UsesOf(method).Exists(use => use.IsStore && use.Member.HasSameMetadataDefinitionAs(field));

    /// <summary>Whether a constructor calls nothing, so it can neither reject nor wrap a value.</summary>
    public static bool OnlyStores(MethodBase constructor) => UsesOf(constructor).TrueForAll(use => use.IsStore
        || (use.Member is ConstructorInfo made && made.DeclaringType == constructor.DeclaringType!.BaseType
            && OnlyStores(made)));

    /// <summary>
    /// Whether a getter uses only its field and an empty collection, as <c>_items ??= []</c> does.
    /// </summary>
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

    /// <summary>The members used by the statements that set a field in a type's constructors.</summary>
    /// <remarks>A statement includes the arguments that a subtype passes to its base.</remarks>
    public static List<MemberInfo> SourcesOf(FieldInfo field, Type owner) => Follow(
        field, owner, owner.WithBases().SelectMany(one => one.GetConstructors(Types.Own | Types.Statics))
            .SelectMany(StepsOf).Where(step => step.Used is MemberInfo));

    /// <summary>
    /// The members from which a constructor computes a field, including through locals, other fields, other
    /// constructors and the type's own methods. A parameter is represented by its type.
    /// </summary>
    public static List<MemberInfo> InputsOf(FieldInfo field, ConstructorInfo? constructor) =>
        constructor?.DeclaringType is { } owner ? Follow(field, owner, Inlined(constructor, owner, 0)) : [];

    // Inlines calls to the type's own methods. Treats each field as a variable, and all arguments of a call
    // as one variable.
    private static IEnumerable<Step> Inlined(MethodBase method, Type owner, int depth) =>
        StepsOf(method).SelectMany(step => step.Used switch
        {
            MethodBase { IsStatic: false, DeclaringType: { } type } called
                when depth < CallDepthMax && !type.IsOfDotNet() && owner.IsAssignableTo(type) =>
                [(Tuple.Create(called), true), .. Inlined(called, owner, depth + 1)],
            FieldInfo used => [(used.MetadataToken, step.IsStore), step],
            ParameterInfo one => [step, (Tuple.Create(method), false), (one.ParameterType, false)],
            _ => (Step[])[step],
        });

    private static List<MemberInfo> Follow(FieldInfo field, Type owner, IEnumerable<Step> steps)
    {
        var (sources, statement) = (new List<MemberInfo>(), new List<MemberInfo>());
        var stores = new List<(object Variable, List<MemberInfo> Statement)>();
        foreach (var (used, isStore) in steps)
        {
            if (used is not MemberInfo member)
            {
                var held = stores.Where(one => one.Variable.Equals(used)).SelectMany(one => one.Statement);
                statement.AddRange([.. held.Except(statement)]);
                if (isStore) stores.Add((used, statement));

                // A call without a result ends its statement.
                if (isStore && used is Tuple<MethodBase> { Item1: var called }
                    && ((called as MethodInfo)?.ReturnType ?? typeof(void)) == typeof(void))
                    statement = [];
            }
            else if ((isStore || member.Name.StartsWith("set_", StringComparison.Ordinal))
                && owner.IsAssignableTo(member.DeclaringType))
            {
                if (member.HasSameMetadataDefinitionAs(field) || Writes(member as MethodBase, field))
                    sources.AddRange(statement);
                statement = [];
            }
            else statement.Add(member);
        }

        return sources;
    }

    /// <summary>Whether a member reads a clock, random numbers, the host or a static variable.</summary>
    /// <param name="member">The member.</param>
    /// <param name="counted">A type whose own static variables only count its instances.</param>
    /// <param name="depth">The number of calls that lead to the member.</param>
    public static bool IsAmbient(MemberInfo? member, Type? counted = null, int depth = 0) => member switch
    {
        _ when member?.DeclaringType is null || depth > CallDepthMax => false,
        { DeclaringType: { } type } when type.IsOfDotNet() =>
            AmbientTypes.Contains(type.Name) || AmbientMethods.Contains(member.Name),
        MethodBase method => UsesOf(method).Exists(use => IsAmbient(use.Member, counted, depth + 1)),

        // The compiler keeps delegates and constants in types whose names start with '<'.
        FieldInfo { IsStatic: true, DeclaringType: { Name: not ['<', ..] } type } field => field.IsInitOnly
            ? SourcesOf(field, type).Exists(used => IsAmbient(used, counted, depth + 1))
            : !type.IsAssignableFrom(counted),
        _ => false,
    };

    private static bool MakesEmptyCollection(MemberInfo member) => member.DeclaringType is { } type
        && type.IsOfDotNet()
        && (type == typeof(StringComparer) || member.Name is "Empty" or "get_Empty"
            || (member is ConstructorInfo made && type.IsAssignableTo(typeof(IEnumerable))
                && !made.GetParameters().Any(one => one.ParameterType.IsAssignableTo(typeof(IEnumerable)))));

    public static List<(MemberInfo Member, bool IsStore)> UsesOf(MethodBase? method) =>
        [.. StepsOf(method).Where(at => at.Used is MemberInfo)
            .Select(at => ((MemberInfo)at.Used, at.IsStore))];

    // A step may also use a parameter or a local variable. Taking its address counts as writing it.
    public static List<Step> StepsOf(MethodBase? method)
    {
        var steps = new List<Step>();
        try
        {
            foreach (var one in Instruction.AllOf(method))
            {
                if (one.Code.OperandType is OperandType.InlineField or OperandType.InlineMethod)
                    steps.Add((one.Member!, one.Code == OpCodes.Stfld || one.Code == OpCodes.Stsfld));
                else if (VariableOf(one) is { } variable)
                    steps.Add((variable, one.Code.Name is ['s', ..] or [_, _, _, _, _, 'a', ..]));
            }
        }
        catch (SystemException e) when (e is not OutOfMemoryException)
        {
            // The program was compiled ahead of time, or the method needs a missing assembly or type.
        }

        return steps;
    }

    private static object? VariableOf(Instruction one) =>
        one.Local is { } index ? Tuple.Create(one.Method, index) : one.Parameter;
}
