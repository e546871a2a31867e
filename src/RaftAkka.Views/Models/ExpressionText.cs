using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;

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

    // A static member that can change, such as DateTime.UtcNow, only counts with its name.
    private static bool TryReadCaptured(MemberExpression access, out object? value)
    {
        var closure = (access.Expression as ConstantExpression)?.Value;
        if (access.Expression is MemberExpression outer && !TryReadCaptured(outer, out closure))
            closure = null;

        (var isCaptured, value) = access.Member switch
        {
            FieldInfo { IsStatic: true, IsInitOnly: true } field => (true, field.GetValue(null)),
            FieldInfo field when closure?.GetType().IsDefined(typeof(CompilerGeneratedAttribute)) == true =>
                (true, field.GetValue(closure)),
            PropertyInfo { GetMethod.IsStatic: true, CanWrite: false } property
                when TypeShapes.IsAutomatic(property) => (true, property.GetValue(null)),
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
