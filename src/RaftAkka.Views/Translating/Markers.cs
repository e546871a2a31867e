using System.Linq.Expressions;

namespace RaftAkka.Views.Translating;

/// <summary>
/// The calls that <see cref="QueryRewriter"/> puts into a query, and <see cref="MarkerTranslator"/> turns
/// into SQL. Their bodies run only if EF Core evaluates the final <c>Select</c> on the client.
/// </summary>
internal static class Markers
{
    public const int OperandsMax = 8;

    /// <summary>Runs the <see cref="Operation"/> with that name.</summary>
    public static T Run<T>(
        string name, object? a, object? b, object? c, object? d, object? e, object? f, object? g,
        object? h) => (T)Operation.Named(name).Run([a, b, c, d, e, f, g, h])!;

    /// <summary>Compares with SQL's operator, which can use an index.</summary>
    public static bool Compare<T>(ExpressionType kind, T left, T right)
    {
        if (kind is ExpressionType.Equal or ExpressionType.NotEqual)
            return Equals(left, right) == (kind == ExpressionType.Equal);
        if (left is null || right is null) return false;

        var order = left is string text
            ? string.CompareOrdinal(text, right as string)
            : Comparer<T>.Default.Compare(left, right);
        return order == 0
            ? kind is ExpressionType.LessThanOrEqual or ExpressionType.GreaterThanOrEqual
            : order < 0 == kind is ExpressionType.LessThan or ExpressionType.LessThanOrEqual;
    }

    /// <summary>
    /// Becomes <paramref name="plain"/> if the stored forms of both values sort correctly, else <c>exact</c>.
    /// </summary>
    public static T IfSorted<T>(object? left, object? right, T plain, T exact) => exact;

    /// <summary>Sorts by the value if its stored form sorts correctly, and else by its rank.</summary>
    public static T SortKey<T>(T value, object? rank) => value;

    /// <summary>
    /// Becomes a range comparison of strings, or <c>exact</c> if the column has a converter.
    /// </summary>
    public static bool HasPrefix(string text, string prefix, bool exact, bool isOrdinal) => exact;

    /// <summary>
    /// Passes a local time to SQL with its wall-clock digits, without converting it to UTC.
    /// </summary>
    public static T WallClock<T>(T time) => time;

    /// <summary>Gives a computed value the collation that a column of its type has.</summary>
    public static T Collated<T>(T value) => value;

    public static MethodCallExpression Call(string name, Type? type, params Expression[] arguments) =>
        Expression.Call(typeof(Markers), name, type is null ? [] : [type], arguments);

    public static MethodCallExpression CallRun(
        Operation operation, Type type, IEnumerable<Expression> operands)
    {
        var boxes = operands.Select(Box).Concat(Enumerable.Repeat(Expression.Constant(null), OperandsMax));
        return Call(nameof(Run), type, [Expression.Constant(operation.Name), .. boxes.Take(OperandsMax)]);
    }

    public static Expression CallCollated(Expression value) => Call(nameof(Collated), value.Type, value);

    public static Expression Box(Expression value) =>
        value.Type.IsValueType ? Expression.Convert(value, typeof(object)) : value;
}
