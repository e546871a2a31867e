using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Views.Translating;

/// <summary>Recognizes the types that fit into a column, and .NET's own operations on them.</summary>
internal static class Scalars
{
    /// <summary>The types that EF Core refuses to sort, as their stored form has another order.</summary>
    public static readonly Type[] Unsorted = [typeof(TimeSpan), typeof(DateTimeOffset), typeof(ulong)];

    private static readonly Type[] Others =
    [
        typeof(string), typeof(decimal), typeof(Half), typeof(Guid), typeof(DateTime), typeof(DateTimeOffset),
        typeof(DateOnly), typeof(TimeOnly), typeof(TimeSpan),
    ];

    private static readonly Type[] Libraries = [typeof(Math), typeof(MathF), typeof(Convert)];

    // These members are left to EF Core, which runs them in the final Select or rejects them. In SQL, their
    // local results would be converted to UTC.
    private static readonly string[] OfLocalTimes =
        [nameof(DateTime.ToLocalTime), nameof(DateTime.SpecifyKind), nameof(DateTimeOffset.LocalDateTime)];

    /// <summary>The type without its <see cref="Nullable{T}"/>.</summary>
    public static Type Plain(this Type type) => Nullable.GetUnderlyingType(type) ?? type;

    public static bool IsScalar(this Type type) => type.Plain() is var plain
        && (plain.IsEnum || Others.Contains(plain)
            || (plain.IsPrimitive && Type.GetTypeCode(plain) != TypeCode.Object));

    /// <summary>Whether a node computes a scalar from scalars. Comparisons and logic do not count.</summary>
    public static bool IsOperation(Expression node) => node.Type.IsScalar() && node switch
    {
        MemberExpression { Member: var member } =>
            member.DeclaringType!.IsScalar() && member.DeclaringType == member.DeclaringType!.Plain()
            && !OfLocalTimes.Contains(member.Name),
        MethodCallExpression call => IsOfDotNet(call) && call.Arguments.All(IsOperand),
        NewExpression creation => creation.Arguments.Count > 0 && creation.Arguments.All(IsOperand),
        UnaryExpression { NodeType: ExpressionType.Not } => node.Type.Plain() != typeof(bool),
        UnaryExpression { NodeType: ExpressionType.Convert } cast =>
            cast.Operand.Type.IsScalar() && cast.Operand.Type.Plain() != cast.Type.Plain(),
        UnaryExpression unary => unary.Operand.Type.IsScalar(),
        BinaryExpression { NodeType: not ExpressionType.Coalesce } binary =>
            (node.Type.Plain() != typeof(bool) || node.NodeType == ExpressionType.ExclusiveOr)
            && IsOperand(binary.Left) && IsOperand(binary.Right),
        _ => false,
    };

    /// <summary>Whether a node only packs scalars for a call, as boxes or as a <c>params</c> array.</summary>
    public static bool IsPacking(Expression node) => node switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } box =>
            !box.Type.IsScalar() && box.Method is null && box.Operand.Type.IsScalar(),
        NewArrayExpression { NodeType: ExpressionType.NewArrayInit } array =>
            array.Expressions.All(IsOperand),
        ConstantExpression { Value: char[] } => true,
        _ => false,
    };

    /// <summary>Whether a node is a column or a value, as opposed to a computation.</summary>
    public static bool IsBare(Expression node) => node switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert } cast => IsBare(cast.Operand),
        MethodCallExpression { Method.Name: nameof(Markers.Collated) } call => IsBare(call.Arguments[0]),
        MethodCallExpression call => call.Method.DeclaringType == typeof(EF),
        MemberExpression { Member.Name: nameof(Nullable<>.HasValue) } => false,
        _ => node is not (UnaryExpression or BinaryExpression or ConditionalExpression),
    };

    private static bool IsOperand(Expression node) =>
        node.Type.IsScalar() || IsPacking(node) || node is ConstantExpression { Value: null };

    private static bool IsOfDotNet(MethodCallExpression call)
    {
        var (name, owner) = (call.Method.Name, call.Method.DeclaringType!);
        if (OfLocalTimes.Contains(name) || name == nameof(Nullable<>.GetValueOrDefault)) return false;
        if (call.Method.GetParameters().Any(parameter => parameter.ParameterType.IsByRef)) return false;
        if (call.Object is { } instance) return instance.Type.IsScalar();

        return call.Arguments is [var first, ..] && (owner.IsScalar() || Libraries.Contains(owner)
            || (owner == typeof(Enumerable) && first.Type == typeof(string)));
    }
}
