using System.Reflection;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Code;

/// <summary>Identifies the function behind a delegate across builds.</summary>
/// <remarks>
/// A method is identified by its name. A lambda's generated name depends on its position in the source, so
/// another lambda may get that name in the next build. So a lambda's identity includes a hash of its IL.
/// </remarks>
internal static class FunctionName
{
    /// <returns>
    /// Null if the function's code cannot be read, or if it calls a delegate, and so could wrap any function.
    /// </returns>
    public static string? Of(Delegate function)
    {
        try
        {
            var method = function.Method;
            var body = BodyOf(method).ToList();
            if (body is [] || body.Exists(CallsDelegate)) return null;

            // The lambdas of F# are methods with the name Invoke.
            if (method.Name != "Invoke" && method.Name.All(one => char.IsLetterOrDigit(one) || one == '_'))
                return $"{CodeText.NameOf(function.Target?.GetType() ?? method.DeclaringType!)}.{method.Name}"
                    + ListOf(method.GetGenericArguments());

            var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', body.Select(TextOf))));
            return CodeText.Display(method)
                + ListOf([.. method.DeclaringType!.GenericTypeArguments, .. method.GetGenericArguments()])
                + $"#{Convert.ToHexStringLower(hash, 0, 8)}";
        }
        catch (SystemException e) when (e is not OutOfMemoryException)
        {
            return null;   // The function was made at run time, or needs a missing assembly.
        }
    }

    // The body of an async method is in its state machine. The lambdas that it creates are part of it.
    private static IEnumerable<Instruction> BodyOf(MethodBase method)
    {
        var machine = method.GetCustomAttribute<AsyncStateMachineAttribute>()?.StateMachineType;
        return Instruction.AllOf(machine?.GetMethod("MoveNext", Types.Own) ?? method).SelectMany(one =>
            one.Member is MethodInfo inner && inner.Name.Contains(">b__", StringComparison.Ordinal)
                ? BodyOf(inner).Prepend(one)
                : [one]);
    }

    private static bool CallsDelegate(Instruction one) =>
        one.Called is MethodInfo { DeclaringType: { } type } && type.IsSubclassOf(typeof(MulticastDelegate));

    private static string ListOf(Type[] types) =>
        types is [] ? "" : $"<{string.Join(',', types.Select(CodeText.NameOf))}>";

    // Removes the declaring type's name, because the name of an async lambda's state machine includes the
    // lambda's number.
    private static string TextOf(Instruction one) => $"{one.Code.Name} " + (one.Member is { } member
        ? CodeText.NameOf(member).Replace(one.Method.DeclaringType!.Name, "", StringComparison.Ordinal)
        : one.Literal ?? Convert.ToHexString(one.Operand.Span));
}
