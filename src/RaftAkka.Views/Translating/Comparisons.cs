using System.Linq.Expressions;
using static System.Linq.Expressions.ExpressionType;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Rewrites a comparison. Where it can, it leaves a column unwrapped, so that SQLite can use its index.
/// </summary>
/// <param name="rewrite">Rewrites an operand.</param>
internal sealed class Comparisons(Func<Expression, Expression> rewrite)
{
    public static bool Includes(BinaryExpression node) => node.Type == typeof(bool)
        && node.Left.Type.IsScalar() && node.Left.Type == node.Right.Type
        && node.NodeType is Equal or NotEqual or LessThan or LessThanOrEqual
            or GreaterThan or GreaterThanOrEqual;

    public Expression Rewrite(BinaryExpression node)
    {
        var (kind, left, right) = (node.NodeType, node.Left, node.Right);
        if (right is ConstantExpression { Value: 0 } && Compared(left) is var (a, b))
            return Order(kind, a, b);
        if (left is ConstantExpression { Value: 0 } && Compared(right) is var (c, d))
            return Order(kind, d, c);

        // C# compares enums and characters as numbers. EF Core drops those casts, and compares stored values.
        var (first, second) = (Uncast(left), Uncast(right));
        var isEnum = first.Type.Plain().IsEnum || second.Type.Plain().IsEnum;
        var isComputed = !Scalars.IsBare(first) || !Scalars.IsBare(second);

        // Compare in .NET: a computed enum may be a number while the column stores names, and for a computed
        // bool, EF Core writes "a = b IN (...)" without parentheses.
        if (isComputed && (isEnum || (left.Type.Plain() == typeof(bool) && right is not ConstantExpression)))
            return Exactly(node);
        if (first == left && second == right) return Direct(node);

        var isAlike = first.Type.Plain() == second.Type.Plain()
            || Fits(first, isEnum) || Fits(second, isEnum);
        if (!isAlike && !isEnum) return Exactly(node);

        var plain = node.Update(Recast(left), conversion: null, Recast(right));
        return isAlike && (!isEnum || kind is Equal or NotEqual)
            ? plain
            : IfSorted(rewrite(first), rewrite(second), plain, Exactly(node));
    }

    public static Expression IfSorted(
        Expression left, Expression right, Expression plain, Expression exact) => Markers.Call(
        nameof(Markers.IfSorted), plain.Type, Markers.Box(left), Markers.Box(right), plain, exact);

    // The operands of a.CompareTo(b), and of its static forms for strings.
    private static (Expression, Expression)? Compared(Expression node)
    {
        if (node is not MethodCallExpression call || !Scalars.IsOperation(call)) return null;

        return (call.Method.Name, call.Object, call.Arguments) switch
        {
            (nameof(string.CompareTo), { } a, [var b])
                when a.Type == b.Type && a.Type != typeof(bool) => (a, b),
            (nameof(string.Compare) or nameof(string.CompareOrdinal), null, [var a, var b]) => (a, b),
            (nameof(string.Compare), _,
                [var a, var b, ConstantExpression { Value: StringComparison.Ordinal }]) => (a, b),
            _ => null,
        };
    }

    // Strips value-preserving casts from an enum or a character. Returns any other node unchanged.
    private static Expression Uncast(Expression node)
    {
        var inner = node;
        while (inner is UnaryExpression { NodeType: ExpressionType.Convert } cast
            && NumberOf(cast.Operand.Type) == node.Type.Plain())
            inner = cast.Operand;
        return inner.Type.Plain() is { IsEnum: true } || inner.Type.Plain() == typeof(char) ? inner : node;
    }

    // Whether EF Core can write a constant as an enum, or else as a character.
    private static bool Fits(Expression node, bool isEnum) =>
        node is ConstantExpression constant && (isEnum || constant.Value is null or (> 0 and < 0xD800));

    private static Type NumberOf(Type type) => Type.GetTypeCode(type.Plain()) switch
    {
        >= TypeCode.Char and <= TypeCode.Int32 => typeof(int),
        _ => type.Plain().IsEnum ? Enum.GetUnderlyingType(type.Plain()) : type.Plain(),
    };

    private static MethodCallExpression Compare(ExpressionType kind, Expression left, Expression right) =>
        Markers.Call(nameof(Markers.Compare), left.Type, Expression.Constant(kind), left, right);

    private Expression Recast(Expression node) => Uncast(node) is var inner && inner != node
        ? Expression.Convert(rewrite(inner), node.Type)
        : rewrite(node);

    private Expression Exactly(Expression node) => OperationBuilder.Build(node, rewrite)!;

    private Expression Direct(BinaryExpression node)
    {
        var (kind, type) = (node.NodeType, node.Left.Type.Plain());
        var (left, right) = (rewrite(node.Left), rewrite(node.Right));
        if (left is ConstantExpression { Value: null } || right is ConstantExpression { Value: null })
            return kind is Equal or NotEqual
                ? node.Update(left, conversion: null, right)
                : Expression.Constant(false);
        if (Collations.For(type) is not null) return Compare(kind, left, right);

        if (RowDates.Includes(node.Left)) right = RowDates.WallClock(right);
        else if (RowDates.Includes(node.Right)) left = RowDates.WallClock(left);

        return kind is not (Equal or NotEqual) && Scalars.Unsorted.Contains(type)
            ? IfSorted(left, right, Compare(kind, left, right), Exactly(node))
            : node.Update(left, conversion: null, right);
    }

    private Expression Order(ExpressionType kind, Expression left, Expression right)
    {
        var type = left.Type;
        if (kind is Equal or NotEqual || Scalars.Unsorted.Contains(type))
            return Direct(Expression.MakeBinary(kind, left, right));

        (left, right) = (rewrite(left), rewrite(right));
        if (type != typeof(string)) return Compare(kind, left, right);

        // Null sorts before every string. EF Core removes these null checks for operands that cannot be null.
        var (less, greater) = kind is LessThan or LessThanOrEqual ? (left, right) : (right, left);
        var none = Expression.Constant(null, type);
        var byNull = kind is LessThan or GreaterThan
            ? Expression.AndAlso(Expression.Equal(less, none), Expression.NotEqual(greater, none))
            : Expression.Equal(less, none);
        return Expression.OrElse(Compare(kind, left, right), byNull);
    }
}
