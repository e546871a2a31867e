using System.Reflection;
using System.Reflection.Emit;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>
/// Follows a new object through one method, to learn which of its fields are overwritten on every path. In
/// <c>new Row { Id = id }</c>, the initializer of <c>Id</c> may call <c>Guid.NewGuid</c> without any effect.
/// </summary>
/// <param name="body">The method's instructions.</param>
/// <param name="start">
/// The <c>newobj</c> instruction that creates the object. With any other instruction, the object is the
/// constructor's <c>this</c>.
/// </param>
internal sealed class LaterStores(List<Instruction> body, Instruction start)
{
    private const int VariablesMax = 32;

    private bool IsOwnObject => start.Code != OpCodes.Newobj;

    private Dictionary<int, Instruction> Steps => field ??= body.ToDictionary(step => step.Offset);

    public bool Overwrite(FieldInfo field)
    {
        var first = start.Next.Select(offset => new Place(offset, IsOwnObject ? 0UL : 1UL, Variables: 0));
        return !Types.Walk(first, place => After(place, field))
            .Any(place => Steps[place.Offset].Code == OpCodes.Ret);
    }

    private static bool Sets(Instruction step, FieldInfo field) => step.Code == OpCodes.Stfld
        ? step.Member!.HasSameMetadataDefinitionAs(field)
        : step.Called is MethodInfo { IsStatic: false } called && MethodBodies.Writes(called, field);

    // The variables of an async method, and those that a lambda uses, are fields of the compiler's classes.
    private static ulong VariableOf(Instruction step) => step switch
    {
        { Local: { } index } => 1UL << (index % VariablesMax),
        { Member: FieldInfo { DeclaringType.Name: ['<', ..] } field } =>
            1UL << (VariablesMax + (field.MetadataToken % VariablesMax)),
        _ => 0,
    };

    private IEnumerable<Place> After(Place place, FieldInfo field)
    {
        var (step, stack, variables) = (Steps[place.Offset], place.Stack, place.Variables);
        var (pops, top, variable) = (step.Pops, stack & 1, VariableOf(step));
        if (pops > 0 && ((stack >> (pops - 1)) & 1) == 1 && Sets(step, field)) return [];

        // Do not follow the path on which an await suspends: the method resumes where the other path
        // continues.
        if (step.Called?.Name is "AwaitOnCompleted" or "AwaitUnsafeOnCompleted") return [];

        stack >>= pops;
        if (step.Code == OpCodes.Dup) stack = (stack << 2) | (top * 3);
        else if (!step.Pushes) variables = top == 1 ? variables | variable : variables & ~variable;
        else if ((variables & variable) != 0 || (IsOwnObject && step.Code == OpCodes.Ldarg_0))
            stack = (stack << 1) | 1;
        else stack <<= 1;
        return step.Next.Select(offset => new Place(offset, stack, variables));
    }

    // Each set bit marks a stack slot or variable that holds the object. The lowest bit of Stack is the top
    // of the stack.
    private readonly record struct Place(int Offset, ulong Stack, ulong Variables);
}
