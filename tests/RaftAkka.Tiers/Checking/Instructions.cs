using System.Buffers.Binary;
using System.Reflection;
using System.Reflection.Emit;

namespace RaftAkka.Tiers.Checking;

/// <summary>Reads the compiled body of a method (ECMA-335, partition III).</summary>
internal static class Instructions
{
    private const byte TwoBytePrefix = 0xFE;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes).GetFields()
        .Select(field => (OpCode)field.GetValue(null)!).ToDictionary(code => code.Value);

    /// <summary>The methods and fields that a method uses, and the types that it names with typeof.</summary>
    public static List<MemberInfo> MembersNamedBy(MethodBase method)
    {
        var members = new List<MemberInfo>();
        var body = method.GetMethodBody()?.GetILAsByteArray() ?? [];
        var typeArguments = method.DeclaringType?.GetGenericArguments();
        var methodArguments = method.IsGenericMethod ? method.GetGenericArguments() : null;
        for (var at = 0; at < body.Length;)
        {
            var code = Codes[
                body[at] == TwoBytePrefix ? BinaryPrimitives.ReadInt16BigEndian(body.AsSpan(at)) : body[at]];
            var operand = body.AsSpan(at + code.Size);
            if (NamesMember(code.OperandType))
            {
                var token = BinaryPrimitives.ReadInt32LittleEndian(operand);
                members.Add(method.Module.ResolveMember(token, typeArguments, methodArguments)!);
            }

            at += code.Size + LengthOf(code.OperandType, operand);
        }

        return members;
    }

    private static bool NamesMember(OperandType type) =>
        type is OperandType.InlineMethod or OperandType.InlineField or OperandType.InlineTok;

    private static int LengthOf(OperandType type, ReadOnlySpan<byte> operand) => type switch
    {
        OperandType.InlineNone => 0,
        OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
        OperandType.InlineVar => 2,
        OperandType.InlineI8 or OperandType.InlineR => 8,
        OperandType.InlineSwitch => 4 + (4 * BinaryPrimitives.ReadInt32LittleEndian(operand)),
        _ => 4,
    };
}
