using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Makes a query return the same results as LINQ to Objects. LINQ operators, logic and comparisons stay in
/// SQL, because they need its indexes. .NET computes all other operations on values, unless SQLite is known
/// to give the same result.
/// </summary>
internal sealed class QueryRewriter : ExpressionVisitor
{
    [return: NotNullIfNotNull(nameof(node))]
    public override Expression? Visit(Expression? node) => node switch
    {
        null => null,
        BinaryExpression binary when Comparisons.Includes(binary) => new Comparisons(Rewrite).Rewrite(binary),
        _ when Scalars.IsOperation(node) => RewriteOperation(node),

        // A column has its collation, but a value in JSON or a computed one has none.
        ConditionalExpression or BinaryExpression when HasCollation(node.Type.Plain()) =>
            Markers.CallCollated(base.Visit(node)),
        MemberExpression when node.Type.Plain() == typeof(DateTimeOffset) =>
            Markers.CallCollated(base.Visit(node)),
        _ => base.Visit(node),
    };

    // EF Core drops a widening cast, and would then read both branches as the narrower type.
    protected override Expression VisitConditional(ConditionalExpression node) =>
        node.Update(Visit(node.Test), Branch(node.IfTrue), Branch(node.IfFalse));

    protected override Expression VisitBinary(BinaryExpression node) => (node.NodeType, node.Left) switch
    {
        (ExpressionType.Coalesce, _) => node.Update(Branch(node.Left), node.Conversion, Branch(node.Right)),

        // Drop the constant here. Otherwise EF Core would drop it, revisit the comparison, and reject it if
        // it compares DateTimeOffset values.
        (ExpressionType.OrElse, ConstantExpression { Value: false })
            or (ExpressionType.AndAlso, ConstantExpression { Value: true }) => Visit(node.Right),
        _ => base.VisitBinary(node),
    };

    // The first argument names the property that ExecuteUpdate sets.
    protected override Expression VisitNew(NewExpression node) => node.Type == typeof(Tuple<Delegate, object>)
        ? node.Update([node.Arguments[0], Visit(node.Arguments[1])])
        : base.VisitNew(node);

    protected override Expression VisitMethodCall(MethodCallExpression node) =>
        QueryOperators.Correct((MethodCallExpression)base.VisitMethodCall(RowDates.Mark(node)));

    private static bool HasCollation(Type type) =>
        type == typeof(string) || type == typeof(char) || Collations.For(type) is not null;

    private static bool IsWidening(UnaryExpression cast) => !cast.Type.Plain().IsEnum
        && (Type.GetTypeCode(cast.Operand.Type.Plain()), Type.GetTypeCode(cast.Type.Plain()))
            is ( >= TypeCode.SByte and <= TypeCode.Int32, TypeCode.Int32)
            or ( >= TypeCode.SByte and <= TypeCode.Int64, TypeCode.Int64 or TypeCode.Double);

    private Expression Rewrite(Expression node) => Visit(node);

    private Expression Branch(Expression node) => node switch
    {
        // A nested conditional may yield an enum as a number, while the other branch yields it as a name.
        ConditionalExpression or BinaryExpression when node.Type.Plain().IsEnum =>
            Exactly(Expression.Convert(node, node.Type)),
        _ when Scalars.IsOperation(node) => Exactly(node),
        UnaryExpression { NodeType: ExpressionType.Convert } lift => lift.Update(Branch(lift.Operand)),
        _ => Visit(node),
    };

    private Expression RewriteOperation(Expression node)
    {
        switch (node)
        {
            case UnaryExpression { NodeType: ExpressionType.Convert } cast when IsWidening(cast):
                var operand = Visit(cast.Operand);
                return operand.Type.Plain().IsEnum
                    ? Comparisons.IfSorted(operand, operand, cast.Update(operand), Exactly(node))
                    : cast.Update(operand);
            case MethodCallExpression call when ForIndex(call) is { } indexed:
                return indexed;
            default:
                return Exactly(node);
        }
    }

    private Expression? ForIndex(MethodCallExpression call)
    {
        List<Expression> operands =
            call.Object is null ? [.. call.Arguments] : [call.Object, .. call.Arguments];
        var isOrdinal = operands is [_, _, ConstantExpression { Value: StringComparison.Ordinal }];
        if (isOrdinal) operands.RemoveAt(2);

        switch (call.Method.Name, operands)
        {
            case (nameof(Equals), [var left, var right]) when left.Type == right.Type:
                return Visit(Expression.Equal(left, right));
            case (nameof(string.StartsWith), [var text, var prefix]) when !Scalars.IsOperation(text):
                var start =
                    prefix.Type == typeof(char) ? Expression.Call(prefix, nameof(ToString), []) : prefix;
                return Markers.Call(
                    nameof(Markers.HasPrefix), null, Visit(text), Visit(start), Exactly(call),
                    Expression.Constant(isOrdinal));

            // SQLite gives the same results for these, and is several times faster.
            case (nameof(string.IsNullOrEmpty), _):
            case (nameof(string.Contains), [var whole, var part])
                when call.Arguments.Count == 1 && part.Type == typeof(string) && !Scalars.IsOperation(whole):
                return base.VisitMethodCall(call);
            default:
                return null;
        }
    }

    // With too many operands, the node is left to EF Core, which runs it in the last Select or refuses it.
    private Expression Exactly(Expression node) => OperationBuilder.Build(node, Rewrite) ?? base.Visit(node);
}
