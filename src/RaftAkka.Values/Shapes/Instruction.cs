using System.Buffers.Binary;
using System.Collections.Frozen;
using System.Reflection;
using System.Reflection.Emit;

namespace RaftAkka.Typed.Shapes;

/// <summary>One instruction of a method's IL.</summary>
/// <param name="Method">The method whose body contains it.</param>
/// <param name="Offset">Where it begins in that body.</param>
/// <param name="Code">Its operation.</param>
/// <param name="Operand">The bytes after the operation.</param>
internal sealed record Instruction(MethodBase Method, int Offset, OpCode Code, ReadOnlyMemory<byte> Operand)
{
    private const byte TwoByteCode = 0xFE;

    private static readonly FrozenDictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(one => (OpCode)one.GetValue(null)!).ToFrozenDictionary(code => code.Value);

    /// <summary>The field, method or type that it names; null if it names none.</summary>
    /// <exception cref="SystemException">Resolving it needs a missing assembly or type.</exception>
    public MemberInfo? Member => Code.OperandType is OperandType.InlineField or OperandType.InlineMethod
        or OperandType.InlineType or OperandType.InlineTok
        ? field ??= Method.Module.ResolveMember(
            Token, Method.DeclaringType?.GetGenericArguments(),
            Method.IsGenericMethod ? Method.GetGenericArguments() : null)
        : null;

    public string? Literal => Code == OpCodes.Ldstr ? Method.Module.ResolveString(Token) : null;

    /// <summary>The method that it calls, or the constructor; null for another operation.</summary>
    public MethodBase? Called => Code.FlowControl == FlowControl.Call ? Member as MethodBase : null;

    /// <summary>The index of the local variable that it uses, as <c>stloc.s</c> does.</summary>
    public int? Local => Code.Name is [_, _, 'l', 'o', 'c', ..] ? Index : null;

    /// <summary>The parameter that it uses; null if it uses <c>this</c> or no parameter.</summary>
    public ParameterInfo? Parameter => Code.Name is [_, _, 'a', 'r', 'g', ..]
        ? Method.GetParameters().ElementAtOrDefault(Method.IsStatic ? Index : Index - 1)
        : null;

    /// <summary>The offsets at which the method may continue, unless this throws.</summary>
    public IEnumerable<int> Next
    {
        get
        {
            var end = Offset + Code.Size + Operand.Length;
            if (Code.FlowControl is not (FlowControl.Branch or FlowControl.Return or FlowControl.Throw))
                yield return end;
            if (Code.OperandType == OperandType.ShortInlineBrTarget)
                yield return end + (sbyte)Operand.Span[0];
            if (Code.OperandType == OperandType.InlineBrTarget) yield return end + Token;
            for (var at = 4; Code == OpCodes.Switch && at < Operand.Length; at += 4)
                yield return end + BinaryPrimitives.ReadInt32LittleEndian(Operand.Span[at..]);
        }
    }

    /// <summary>
    /// How many operands it pops. A <c>StackBehaviour</c> name such as Popref_pop1 lists them.
    /// </summary>
    public int Pops => Called is { } called
        ? called.GetParameters().Length + (called.IsStatic || Code == OpCodes.Newobj ? 0 : 1)
        : Code.StackBehaviourPop is StackBehaviour.Pop0 ? 0
        : $"{Code.StackBehaviourPop}".Count('_') + 1;

    /// <summary>Whether it leaves a result on the stack.</summary>
    public bool Pushes => Called is MethodInfo called
        ? called.ReturnType != typeof(void)
        : Code.StackBehaviourPush is not (StackBehaviour.Push0 or StackBehaviour.Varpush);

    private int Token => BinaryPrimitives.ReadInt32LittleEndian(Operand.Span);

    private int Index => Operand.Length switch
    {
        0 => Code.Name![^1] - '0',
        1 => Operand.Span[0],
        _ => BinaryPrimitives.ReadUInt16LittleEndian(Operand.Span),
    };

    /// <returns>None if the method has no body.</returns>
    /// <exception cref="SystemException">The program was compiled ahead of time, or lacks a type.</exception>
    public static List<Instruction> AllOf(MethodBase? method)
    {
        var all = new List<Instruction>();
        var bytes = method?.GetMethodBody()?.GetILAsByteArray() ?? [];
        for (var at = 0; at < bytes.Length;)
        {
            var rest = bytes.AsSpan(at);
            var code = Codes[rest[0] == TwoByteCode ? BinaryPrimitives.ReadInt16BigEndian(rest) : rest[0]];
            var length = OperandBytes(code.OperandType, rest[code.Size..]);
            all.Add(new Instruction(method!, at, code, bytes.AsMemory(at + code.Size, length)));
            at += code.Size + length;
        }

        return all;
    }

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
