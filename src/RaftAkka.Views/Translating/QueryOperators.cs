using System.Linq.Expressions;
using Microsoft.EntityFrameworkCore.Query;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Adjusts LINQ operators whose SQL would differ from LINQ to Objects. Their arguments are already rewritten.
/// </summary>
internal static class QueryOperators
{
    public static Expression Correct(MethodCallExpression call)
    {
        if (call.Method.DeclaringType == typeof(string)) return JoiningStrings(call);
        if (call.Method.DeclaringType != typeof(Queryable)) return call;

        var (name, types) = (call.Method.Name, call.Method.GetGenericArguments());
        var element = types.FirstOrDefault()?.Plain();
        return (name, call.Arguments) switch
        {
            ("OrderBy" or "OrderByDescending" or "ThenBy" or "ThenByDescending", [var source, var key]) =>
                call.Update(null, [source, WithBody(key, SortKey)]),

            // To SQLite, a negative limit is no limit.
            ("Take" or "Skip", [var source, var count]) when count.Type == typeof(int) => call.Update(
                null, [source, Expression.Call(typeof(Math), "Max", [], count, Expression.Constant(0))]),

            ("Contains", [var source, var item]) when element == typeof(bool) =>
                call.Update(null, [Select(source, Sealed), Opaque(item)]),
            ("Contains", [var source, var item]) when element == typeof(DateTimeOffset) =>
                call.Update(null, [source, Markers.CallCollated(item)]),
            ("Distinct" or "Union" or "Except" or "Intersect", _) when element == typeof(DateTimeOffset) =>
                call.Update(
                    null, [Select(call.Arguments[0], Markers.CallCollated), .. call.Arguments.Skip(1)]),

            // One side may store an enum as names, and the other as numbers.
            ("Contains", [MethodCallExpression { Method.Name: "Select" } source, var item])
                when element!.IsEnum && !IsColumn(LambdaOf(source.Arguments[1]).Body) =>
                Call(name, [typeof(long?)], Select(source, Number), Number(item)),
            ("Concat" or "Union" or "Except" or "Intersect", [var left, var right]) when element!.IsEnum =>
                Select(
                    Call(name, [typeof(long?)], Select(left, Number), Select(right, Number)),
                    number => Computed(Expression.Convert(number, types[0]))),
            ("Join" or "LeftJoin" or "RightJoin" or "FullJoin", [var left, var right, var a, var b, ..])
                when !IsColumn(LambdaOf(a).Body) || !IsColumn(LambdaOf(b).Body) => call.Update(
                    null,
                    [left, right, WithBody(a, JoinKey), WithBody(b, JoinKey), .. call.Arguments.Skip(4)]),
            ("Min" or "Max", [InlineQueryRootExpression]) when Scalars.Unsorted.Contains(element) =>
                throw new NotSupportedException(
                    $"A view cannot compute {name} of an array of {element!.Name}. Compare the values with < "
                    + "and ?: instead."),
            ("Min" or "Max", [InlineQueryRootExpression array]) when element == typeof(decimal) =>
                call.Update(null, [array.Update([.. array.Values.Select(Markers.CallCollated)])]),
            _ => call,
        };
    }

    private static Expression Computed(Expression operation) =>
        OperationBuilder.Build(operation, one => one)!;

    // Hides a computed value in a .NET operation. In a join key or an IN, EF Core would let a comparison
    // yield NULL, and would omit its parentheses.
    private static Expression Opaque(Expression value) =>
        IsColumn(value) || value is MethodCallExpression { Method.Name: nameof(Markers.WallClock) }
            ? value
            : Sealed(value);

    private static Expression Sealed(Expression value) => Computed(Expression.Convert(value, value.Type));

    private static Expression Number(Expression member) =>
        Computed(Expression.Convert(member, typeof(long?)));

    private static MethodCallExpression Call(string name, Type[] types, params Expression[] arguments) =>
        Expression.Call(typeof(Queryable), name, types, arguments);

    private static LambdaExpression LambdaOf(Expression quoted) =>
        (LambdaExpression)((UnaryExpression)quoted).Operand;

    private static UnaryExpression WithBody(Expression quoted, Func<Expression, Expression> change)
    {
        var lambda = LambdaOf(quoted);
        return Expression.Quote(Expression.Lambda(lambda.Type, change(lambda.Body), lambda.Parameters));
    }

    // For a join that the application has written, EF Core has already boxed the keys.
    private static Expression JoinKey(Expression key) => key is UnaryExpression box && Scalars.IsPacking(box)
        ? box.Update(box.Operand.Type.Plain().IsEnum ? Number(box.Operand) : Opaque(box.Operand))
        : key;

    // Constants and parameters do not count, because EF Core would let a null key of that kind match the
    // NULLs of the other side.
    private static bool IsColumn(Expression value) =>
        value is UnaryExpression { NodeType: ExpressionType.Convert } cast
            ? IsColumn(cast.Operand)
            : Scalars.IsBare(value) && value is not (ConstantExpression or QueryParameterExpression);

    private static MethodCallExpression Select(Expression source, Func<Expression, Expression> map)
    {
        var sequence = source.Type.GetInterfaces()
            .First(one => one.IsGenericType && one.GetGenericTypeDefinition() == typeof(IEnumerable<>));
        var item = Expression.Parameter(sequence.GenericTypeArguments[0], "item");
        var selector = Expression.Lambda(map(item), item);
        return Call("Select", [item.Type, selector.ReturnType], source, selector);
    }

    // Calls ToString in .NET on each value of a group, because SQLite would concatenate their stored forms.
    private static MethodCallExpression JoiningStrings(MethodCallExpression call)
    {
        if (call.Method.GetGenericArguments() is not [var element] || !element.IsScalar()
            || !call.Arguments[^1].Type.IsAssignableTo(typeof(IQueryable))) return call;

        var texts = Select(call.Arguments[^1], item => Computed(Expression.Call(item, nameof(ToString), [])));
        var method = call.Method.GetGenericMethodDefinition().MakeGenericMethod(typeof(string));
        return Expression.Call(method, [.. call.Arguments.SkipLast(1), texts]);
    }

    private static Expression SortKey(Expression key)
    {
        var type = key.Type.Plain();
        if (!type.IsEnum && !Scalars.Unsorted.Contains(type)) return key;

        var value = key.Type == type ? key : Expression.Convert(key, type);
        Expression rank = type == typeof(TimeSpan) ? Expression.Property(value, nameof(TimeSpan.Ticks))
            : type == typeof(DateTimeOffset) ? Expression.Property(value, nameof(DateTimeOffset.UtcTicks))
            : Expression.Convert(value, type.IsEnum ? typeof(long) : typeof(decimal));
        return Markers.Call(nameof(Markers.SortKey), key.Type, key, Markers.Box(Computed(rank)));
    }
}
