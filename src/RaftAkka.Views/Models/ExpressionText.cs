using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;

namespace RaftAkka.Views.Models;

/// <summary>
/// Describes the expression of a converter, a comparer or a query filter. Its own <c>ToString</c> depends on
/// the culture, has the compiler's names of closures, and lacks the values that it has captured.
/// </summary>
internal sealed class ExpressionText : ExpressionVisitor
{
    private readonly List<object?> _words = [];
    private readonly List<ParameterExpression> _parameters = [];

    /// <param name="code">The expression.</param>
    /// <param name="describe">Describes its constants, types and members.</param>
    public static string Of(Expression code, Func<object?, string> describe)
    {
        var visitor = new ExpressionText();
        visitor.Visit(code);
        return string.Join(' ', visitor._words.Select(describe));
    }

    [return: NotNullIfNotNull(nameof(node))]
    public override Expression? Visit(Expression? node)
    {
        if (node is null) return null;

        _words.AddRange([node.NodeType, node.Type]);
        if (node is MemberExpression access && TryReadCaptured(access, out var value))
        {
            _words.Add(value);
        }
        else
        {
            _words.Add(DetailOf(node));
            base.Visit(node);
        }

        _words.Add("end");
        return node;
    }

    protected override MemberBinding VisitMemberBinding(MemberBinding node)
    {
        _words.Add(node.Member);
        return base.VisitMemberBinding(node);
    }

    // A static member that can change, such as DateTime.UtcNow, only counts with its name. So does a member
    // of the context, which EF Core reads anew for each query.
    private static bool TryReadCaptured(MemberExpression access, out object? value)
    {
        var owner = (access.Expression as ConstantExpression)?.Value;
        if (access.Expression is MemberExpression outer && !TryReadCaptured(outer, out owner)) owner = null;

        var hasOwner = owner is not (null or DbContext);
        (var isCaptured, value) = access.Member switch
        {
            FieldInfo field when hasOwner || field is { IsStatic: true, IsInitOnly: true } =>
                (true, field.GetValue(owner)),
            PropertyInfo property when TypeShapes.IsAutomatic(property)
                && (hasOwner || property is { GetMethod.IsStatic: true, CanWrite: false }) =>
                (true, property.GetValue(owner)),
            _ => (false, null),
        };
        return isCaptured;
    }

    private object? DetailOf(Expression node) => node switch
    {
        ConstantExpression constant => constant.Value,
        ParameterExpression parameter => NumberOf(parameter),
        MemberExpression access => access.Member,
        MethodCallExpression call => call.Method,
        UnaryExpression unary => unary.Method,
        BinaryExpression binary => binary.Method,
        TypeBinaryExpression test => test.TypeOperand,
        _ => null,
    };

    private int NumberOf(ParameterExpression parameter)
    {
        if (!_parameters.Contains(parameter)) _parameters.Add(parameter);
        return _parameters.IndexOf(parameter);
    }
}
