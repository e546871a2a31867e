using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using RaftAkka.Typed.Code;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>One use of a field or a method in the body of another method.</summary>
internal readonly record struct CodeUse(MethodBase User, MemberInfo Used, bool IsStore);

/// <summary>
/// Walks the call graph of a class whose code runs again in a replay. A finding fails the startup, so the
/// walk avoids false positives: it stays within the application's assemblies, skips loggers, and does not
/// guess the
/// implementation of an interface.
/// </summary>
/// <param name="owner">The aggregate, the state machine or the view's handler.</param>
/// <param name="application">Further assemblies, besides its projects and those of the owner.</param>
internal sealed class ReplayedCode(Type owner, IEnumerable<Assembly> application)
{
    private const int ConstructorDepthMax = 4;

    private readonly HashSet<Assembly> _own =
        [.. application, .. ClassesOf(owner).Select(one => one.Assembly)];

    /// <summary>The owner and its bases, without those of RaftAkka and .NET.</summary>
    public List<Type> Classes { get; } = [.. ClassesOf(owner)];

    /// <summary>Whether a member, its property or its class has <c>[AllowNonDeterministic]</c>.</summary>
    public static bool IsExempt(MemberInfo member) =>
        member.IsDefined(typeof(AllowNonDeterministicAttribute), inherit: false)
        || (member.DeclaringType is { } type && (member is not Type || member.Name[0] == '<')
            && (IsExempt(type) || type.GetProperties(Types.Own | Types.Statics).Any(property =>
                IsPartOf(property, member) && property.IsDefined(typeof(AllowNonDeterministicAttribute)))));

    /// <summary>
    /// The method with the actual code: <c>MoveNext</c> for an async method or an iterator.
    /// </summary>
    public static MethodBase? BodyOf(MethodBase method) =>
        method.GetCustomAttribute<StateMachineAttribute>() is { } moved
            ? moved.StateMachineType.GetMethod(nameof(IAsyncStateMachine.MoveNext), Types.Own)
            : method;

    /// <summary>
    /// Describes the clock or random source that some methods reach; null if they reach none.
    /// </summary>
    /// <param name="roots">The methods.</param>
    /// <param name="cure">The advice on where to take the value from instead.</param>
    public string? FindVaryingValue(IEnumerable<MethodBase> roots, string cure) => UsesFrom(roots)
        .Where(use => VaryingValues.IsSource(use.Used) && !IsExempt(use.Used))
        .Select(use => $"{owner.Display()} is not deterministic: {Describe(use.User)} uses "
            + $"{VaryingValues.NameOf(use.Used)}, so each instance and each replay gets another result. "
            + $"{cure} If no result depends on the value, mark its method or member with "
            + "[AllowNonDeterministic].")
        .FirstOrDefault();

    /// <summary>
    /// Finds parsing without a culture in code that runs in an <see cref="InvariantScope"/>. Such code would
    /// silently read "1,5" as 15, and the rest of a process with a decimal comma writes such text. Returns
    /// null if there is none.
    /// </summary>
    public string? FindMisreadText(IEnumerable<MethodBase> roots) => UsesFrom(roots)
        .Where(use => VaryingValues.MisreadsCurrentCulture(use.Used))
        .Select(use => $"{Describe(use.User)} uses {VaryingValues.NameOf(use.Used)} without a culture. It "
            + "runs in the invariant culture, so it would misread the fractions or dates that the rest of "
            + "this process writes. Pass it the culture in which the text was written.")
        .FirstOrDefault();

    /// <summary>What some methods use, themselves or through the application's other methods.</summary>
    public IEnumerable<CodeUse> UsesFrom(IEnumerable<MethodBase> roots) => IsExempt(owner) ? []
        : Types.Walk(Checked(roots, caller: null), CalledBy).SelectMany(UsesOf);

    // The base classes of state machines and aggregates are in these two assemblies.
    private static IEnumerable<Type> ClassesOf(Type owner) => owner.WithBases().TakeWhile(one =>
        !one.IsOfDotNet() && one.Assembly.GetName().Name is not ("RaftAkka" or "RaftAkka.Cluster"));

    private static bool IsPartOf(PropertyInfo property, MemberInfo member) => member is FieldInfo field
        ? MemberFinder.NameOf(field) == property.Name
        : property.GetAccessors(nonPublic: true).Any(member.HasSameMetadataDefinitionAs);

    // A time that only goes into an exception or a log line never reaches a state.
    private static bool OnlyReports(Type type) =>
        type.IsAssignableTo(typeof(Exception)) || TelemetryFlow.IsLogger(type);

    private static bool IsOnlyForTelemetry(List<Instruction> body, Instruction step) =>
        VaryingValues.IsSource(step.Member!) && step.Pushes && !new TelemetryFlow(
            body, helper => BodyOf(helper) == helper ? InstructionsOf(helper) : []).Escapes(step);

    private static List<Instruction> InstructionsOf(MethodBase method)
    {
        try
        {
            var all = Instruction.AllOf(BodyOf(method));
            all.ForEach(step => _ = step.Member);
            return all;
        }
        catch (SystemException e) when (e is not OutOfMemoryException)
        {
            return [];   // The program was compiled ahead of time, or the method needs a missing assembly.
        }
    }

    // The compiler names a lambda and a local function after the method around them, as in <Apply>b__0_0.
    private static string Describe(MethodBase method)
    {
        var type = method.DeclaringType!;
        while (type.Name[0] == '<' && type.DeclaringType is { } outer) type = outer;
        var name = method.Name.TrimStart('<').Split('>')[0];
        return name == ConstructorInfo.ConstructorName
            ? $"an initializer or constructor of {type.Display()}"
            : $"{type.Display()}.{name}";
    }

    private IEnumerable<MethodBase> CalledBy(MethodBase caller) =>
        Checked(UsesOf(caller).Select(use => use.Used).OfType<MethodInfo>(), caller);

    // Uses a generic method's definition, because the method may call itself with ever new type arguments.
    private IEnumerable<MethodBase> Checked(IEnumerable<MethodBase> methods, MethodBase? caller) =>
        from called in methods
        where called.DeclaringType is { IsArray: false }
            && (_own.Contains(called.Module.Assembly) || ApplicationBuild.IsProject(called.Module.Assembly))
        let method = OverrideOf(called, caller)
        where !IsExempt(method) && !OnlyReports(method.DeclaringType!)
        select (MethodBase)method.DeclaringType!.Definition().GetMemberWithSameMetadataDefinitionAs(method);

    // Only calls on the owner can be resolved to an override. An override that calls its own virtual method
    // is calling the base.
    private MethodBase OverrideOf(MethodBase called, MethodBase? caller)
    {
        if (called is not MethodInfo { IsVirtual: true } method) return called;

        var slot = method.GetBaseDefinition();
        return caller is MethodInfo own && Fills(own) ? called
            : Classes.SelectMany(one => one.GetMethods(Types.Own)).FirstOrDefault(Fills) ?? called;

        bool Fills(MethodInfo other) => other.GetBaseDefinition().HasSameMetadataDefinitionAs(slot);
    }

    private IEnumerable<CodeUse> UsesOf(MethodBase method) => UsesOf(method, static _ => false, depth: 0);

    // Constructors count as a part of their caller, which may overwrite what they store. A statement ends
    // with its store, so this reads the IL backwards, and skips statements whose member is overwritten or
    // exempt.
    private IEnumerable<CodeUse> UsesOf(MethodBase method, Func<FieldInfo, bool> isSetByCaller, int depth)
    {
        var (body, isSkipped) = (InstructionsOf(method), false);
        foreach (var step in Enumerable.Reverse(body))
        {
            if (step.Code.OperandType is not (OperandType.InlineField or OperandType.InlineMethod)) continue;

            var (used, later) = (step.Member!, new LaterStores(body, step));
            var isStore = step.Code == OpCodes.Stfld || step.Code == OpCodes.Stsfld;
            var isChained = method is ConstructorInfo && used is ConstructorInfo && step.Code == OpCodes.Call;
            if (isChained) isSkipped = false;
            else if (method is ConstructorInfo && (isStore || used.Name is ['s', 'e', 't', '_', ..]))
                isSkipped = IsExempt(used) || (used is FieldInfo field && IsOverwritten(field));
            if (isSkipped || IsOnlyForTelemetry(body, step)) continue;

            yield return new CodeUse(method, used, isStore);
            if (used is not ConstructorInfo made || depth == ConstructorDepthMax) continue;

            Func<FieldInfo, bool> isSet = isChained ? IsOverwritten : later.Overwrite;
            foreach (var own in Checked([made], method))
                foreach (var use in UsesOf(own, isSet, depth + 1)) yield return use;

            bool IsOverwritten(FieldInfo stored) => later.Overwrite(stored) || isSetByCaller(stored);
        }
    }
}
