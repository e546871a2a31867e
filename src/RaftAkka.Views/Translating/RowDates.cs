using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Query;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Keeps the wall-clock digits of times that are compared with a row's <c>Date</c>. Converted to UTC, the
/// local midnight of <see cref="DateTime.Today"/> would equal no row's date.
/// </summary>
internal static class RowDates
{
    public static bool Includes(Expression node) => node.Type.Plain() == typeof(DateTime) && IsOfRow(node);

    public static MethodCallExpression WallClock(Expression time) =>
        Markers.Call(nameof(Markers.WallClock), time.Type, time);

    /// <summary>
    /// Marks the row dates that an operator selects, or looks up in a collection passed to the query. EF Core
    /// then writes each value that is compared with such a date as wall-clock time too. A column keeps its
    /// own mapping, because it may have a converter.
    /// </summary>
    public static MethodCallExpression Mark(MethodCallExpression call) =>
        call.Method.DeclaringType != typeof(Queryable) ? call : (call.Method.Name, call.Arguments) switch
        {
            ("Contains", [var source, var item]) when IsGiven(source) =>
                call.Update(null, [source, Marked(item)]),
            ("Select" or "GroupBy" or "Min" or "Max", _) => call.Update(null, call.Arguments.Select(InBody)),
            ("Join" or "LeftJoin" or "RightJoin" or "FullJoin", [var left, var right, ..])
                when IsGiven(left) || IsGiven(right) => call.Update(null, call.Arguments.Select(InBody)),
            _ => call,
        };

    // EF Core has already evaluated everything except row values and clock reads. The clock's members are
    // static, so a chain of members that does not end in null belongs to a row.
    private static bool IsOfRow(Expression? node, bool isDate = false) => node switch
    {
        null => false,
        UnaryExpression cast => IsOfRow(cast.Operand, isDate),
        MethodCallExpression { Object: { } time } => IsOfRow(time, isDate),
        MemberExpression { Member: var member } access => IsOfRow(
            access.Expression,
            isDate || (member.Name == nameof(DateTime.Date) && member.DeclaringType!.IsScalar())),
        _ => isDate,
    };

    private static bool IsGiven(Expression source) =>
        source is MethodCallExpression { Arguments: [var inner, ..] }
            ? IsGiven(inner)
            : source is ParameterQueryRootExpression or InlineQueryRootExpression;

    private static Expression InBody(Expression argument) =>
        argument is UnaryExpression { NodeType: ExpressionType.Quote, Operand: LambdaExpression lambda }
            ? Expression.Quote(Expression.Lambda(lambda.Type, Marked(lambda.Body), lambda.Parameters))
            : argument;

    private static Expression Marked(Expression node) => node switch
    {
        _ when Includes(node) => WallClock(node),
        UnaryExpression { NodeType: ExpressionType.Convert } box => box.Update(Marked(box.Operand)),
        NewExpression creation when !creation.Type.IsScalar() =>
            creation.Update(creation.Arguments.Select(Marked)),
        MemberInitExpression filled => filled.Update(
            (NewExpression)Marked(filled.NewExpression),
            filled.Bindings.Select(one =>
                one is MemberAssignment set ? set.Update(Marked(set.Expression)) : one)),
        _ => node,
    };
}
