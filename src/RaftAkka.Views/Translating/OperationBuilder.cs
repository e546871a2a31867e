using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Extracts nested operations, such as <c>name.ToLower().Contains(term)</c>, from a query. They become one
/// <see cref="Operation"/>, and SQL computes its operands.
/// </summary>
internal sealed class OperationBuilder : ExpressionVisitor
{
    private static readonly string[] CultureSearches =
    [
        nameof(string.StartsWith), nameof(string.EndsWith), nameof(string.IndexOf),
        nameof(string.LastIndexOf),
    ];

    private readonly ParameterExpression _values = Expression.Parameter(typeof(object[]));
    private readonly List<Expression> _operands = [];
    private readonly HashSet<Expression?> _instances = [];
    private readonly Expression _root;
    private readonly bool _nests;

    private OperationBuilder(Expression root, bool nests) => (_root, _nests) = (root, nests);

    /// <param name="root">An operation or a comparison.</param>
    /// <param name="rewrite">Rewrites each operand.</param>
    /// <returns>A call of <see cref="Markers.Run"/>; null if the operands are too many.</returns>
    public static Expression? Build(Expression root, Func<Expression, Expression> rewrite) =>
        new OperationBuilder(root, nests: true).Build(rewrite)
        ?? new OperationBuilder(root, nests: false).Build(rewrite);

    [return: NotNullIfNotNull(nameof(node))]
    public override Expression? Visit(Expression? node)
    {
        if (node is null) return null;
        if (node == _root || Scalars.IsPacking(node) || (_nests && Scalars.IsOperation(node)))
            return base.Visit(node);

        _operands.Add(node);
        var value = Expression.ArrayIndex(_values, Expression.Constant(_operands.Count - 1));
        return Expression.Convert(value, node.Type);
    }

    protected override Expression VisitMember(MemberExpression node)
    {
        _instances.Add(node.Expression);
        return base.VisitMember(node);
    }

    protected override Expression VisitMethodCall(MethodCallExpression node)
    {
        _instances.Add(node.Object);
        var call = (MethodCallExpression)base.VisitMethodCall(node);
        return call.Method.DeclaringType == typeof(string) ? AsOrdinal(call) : call;
    }

    private static MethodCallExpression AsOrdinal(MethodCallExpression call)
    {
        var (name, arguments) = (call.Method.Name, call.Arguments);
        if (arguments.Count == 0 || arguments[0].Type != typeof(string)) return call;
        if (arguments[^1].Type == typeof(StringComparison)) return call;

        if (name == nameof(string.CompareTo)) return SignOf(call.Object!, arguments[0]);
        if (name == nameof(string.Compare) && arguments is [var left, var right]) return SignOf(left, right);

        return CultureSearches.Contains(name)
            ? Expression.Call(
                call.Object!, name, [], [.. arguments, Expression.Constant(StringComparison.Ordinal)])
            : call;
    }

    private static MethodCallExpression SignOf(Expression left, Expression right) => Expression.Call(
        typeof(Math), nameof(Math.Sign), [],
        Expression.Call(typeof(string), nameof(string.CompareOrdinal), [], left, right));

    private MethodCallExpression? Build(Func<Expression, Expression> rewrite)
    {
        var body = Expression.Convert(Visit(_root), typeof(object));
        if (_operands.Count > Markers.OperandsMax) return null;

        var operands = _operands.Select(one => new Operand(
            one.Type.Plain(),
            IsRequired: one.Type.IsValueType ? one.Type == one.Type.Plain() : _instances.Contains(one)));
        var label = (_root as MethodCallExpression)?.Method.Name ?? (_root as MemberExpression)?.Member.Name
            ?? $"{_root.NodeType}";
        var code = Expression.Lambda<Func<object?[], object?>>(body, _values);
        return Markers.CallRun(
            Operation.Of(label, code, [.. operands]), _root.Type, _operands.Select(rewrite));
    }
}
