using System.Collections.Concurrent;
using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Query;
using RaftAkka.Typed;

namespace RaftAkka.Views.Translating;

/// <param name="Type">Its type, without <see cref="Nullable{T}"/>.</param>
/// <param name="IsRequired">Whether C# would throw if it were null.</param>
internal readonly record struct Operand(Type Type, bool IsRequired);

/// <summary>
/// A part of a query that .NET computes, because SQLite's own function or operator gives another answer. All
/// values are passed as operands, so the process caches one operation for each distinct expression.
/// </summary>
internal sealed class Operation
{
    private static readonly ConcurrentDictionary<Expression, Operation> ByCode =
        new(ExpressionEqualityComparer.Instance);

    private static readonly ConcurrentDictionary<string, Operation> ByName = new(StringComparer.Ordinal);
    private static int _count;

    private readonly Func<object?[], object?> _run;
    private readonly object? _withoutAnswer;

    private Operation(string label, Expression<Func<object?[], object?>> code, Operand[] operands)
    {
        (Name, Operands) = ($"{label}#{Interlocked.Increment(ref _count)}", operands);
        _run = code.Compile();
        _withoutAnswer = ((UnaryExpression)code.Body).Operand.Type == typeof(bool) ? false : null;
        ByName[Name] = this;
    }

    /// <summary>Such as <c>ToLower#3</c>. It is valid in this process.</summary>
    public string Name { get; }

    public IReadOnlyList<Operand> Operands { get; }

    public static Operation Of(string label, Expression<Func<object?[], object?>> code, Operand[] operands) =>
        ByCode.GetOrAdd(code, _ => new Operation(label, code, operands));

    public static Operation Named(string name) => ByName[name];

    /// <summary>
    /// SQLite may evaluate a condition before its guard, as in <c>n != 0 &amp;&amp; 9 / n > 1</c>.
    /// So an operand that is null or out of range gives null or false, and does not fail the query.
    /// </summary>
    public object? RunForSql(object?[] values)
    {
        for (var at = 0; at < values.Length; at++)
            if (values[at] is null && Operands[at].IsRequired) return _withoutAnswer;

        try
        {
            return Run(values);
        }
        catch (Exception e) when (e is ArgumentException or DivideByZeroException or IndexOutOfRangeException)
        {
            return _withoutAnswer;
        }
    }

    public object? Run(object?[] values)
    {
        using var culture = InvariantScope.Enter();
        return _run(values);
    }
}
