using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>An instruction that takes a value from the stack.</summary>
/// <param name="Instruction">The instruction.</param>
/// <param name="Later">The number of its arguments after that value.</param>
internal readonly record struct ValueUse(Instruction Instruction, int Later)
{
    /// <summary>The parameter that gets the value; null for <c>this</c>, or without a call.</summary>
    public ParameterInfo? Parameter => Instruction.Called?.GetParameters() is { } all && Later < all.Length
        ? all[^(Later + 1)]
        : null;

    /// <summary>Whether the instruction only discards the value, or compares it by reference.</summary>
    public bool IsTest => Instruction.Code.FlowControl == FlowControl.Cond_Branch
        || Instruction.Code.Name is "pop" or "ceq" or "cgt.un";
}

/// <summary>Follows a value through the stack and the local variables of one method.</summary>
internal sealed class ValueFlow(MethodBase method)
{
    public List<Instruction> Body { get; } = Instruction.AllOf(method);

    private Dictionary<int, Instruction> ByOffset => field ??= Body.ToDictionary(one => one.Offset);

    /// <summary>
    /// The instructions that may consume the value that an instruction pushes, on any path.
    /// </summary>
    public IEnumerable<ValueUse> UsesOf(Instruction source) =>
        from place in Types.Walk(After(source, above: 0), Continue)
        where Takes(place) && !IsCopy(place.Instruction)
        select place;

    /// <summary>Whether the method throws after an instruction, with no branch or store between.</summary>
    public bool LeadsToThrow(Instruction first) => Body.SkipWhile(one => one.Offset < first.Offset)
        .First(one => one.Code.FlowControl is not (FlowControl.Next or FlowControl.Call or FlowControl.Meta)
            || one.Code == OpCodes.Stsfld)
        .Code == OpCodes.Throw;

    private static bool IsCopy(Instruction one) =>
        one.Code == OpCodes.Dup || (one.Local is not null && one.Code.Name![0] == 's');

    private static bool Takes(ValueUse place) => PopsOf(place.Instruction) > place.Later;

    private static int PopsOf(Instruction one) => one switch
    {
        { Called: { } called } =>
            called.GetParameters().Length + (called.IsStatic || one.Code == OpCodes.Newobj ? 0 : 1),
        { Code.StackBehaviourPop: StackBehaviour.Varpop } => int.MaxValue,
        { Code.StackBehaviourPop: StackBehaviour.Pop0 } => 0,

        // The names of StackBehaviour's members list the operands, as in Popref_popi_pop1.
        _ => 1 + $"{one.Code.StackBehaviourPop}".Count('_'),
    };

    private static int PushesOf(Instruction one) => one.Code.StackBehaviourPush switch
    {
        StackBehaviour.Push0 => 0,
        StackBehaviour.Push1_push1 => 2,
        StackBehaviour.Varpush => one.Called is MethodInfo call && call.ReturnType != typeof(void) ? 1 : 0,
        _ => 1,
    };

    private IEnumerable<ValueUse> After(Instruction one, int above) =>
        one.Next.Where(ByOffset.ContainsKey).Select(offset => new ValueUse(ByOffset[offset], above));

    private IEnumerable<ValueUse> Continue(ValueUse place)
    {
        var (one, above) = place;
        if (!Takes(place)) return After(one, above - PopsOf(one) + PushesOf(one));
        if (!IsCopy(one)) return [];
        if (one.Code == OpCodes.Dup) return After(one, above: 0).Concat(After(one, above: 1));

        return Body.Where(load => load.Local == one.Local && !IsCopy(load))
            .SelectMany(load => After(load, above: 0));
    }
}
