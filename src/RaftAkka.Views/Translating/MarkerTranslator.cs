using System.Linq.Expressions;
using System.Reflection;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Query;
using Microsoft.EntityFrameworkCore.Query.SqlExpressions;
using Microsoft.EntityFrameworkCore.Storage;

namespace RaftAkka.Views.Translating;

/// <summary>Turns <see cref="Markers"/> into SQL. Only this step knows how a value is stored.</summary>
internal sealed class MarkerTranslator(ISqlExpressionFactory sql)
    : IMethodCallTranslatorPlugin, IMethodCallTranslator, IAggregateMethodCallTranslatorPlugin,
        IAggregateMethodCallTranslator
{
    private const string Binary = "BINARY";

    // This byte never occurs in UTF-8, so it sorts after every character.
    private static readonly byte[] BehindAll = [0xFF];

    IEnumerable<IMethodCallTranslator> IMethodCallTranslatorPlugin.Translators => [this];

    IEnumerable<IAggregateMethodCallTranslator> IAggregateMethodCallTranslatorPlugin.Translators => [this];

    public SqlExpression? Translate(
        SqlExpression? instance, MethodInfo method, IReadOnlyList<SqlExpression> arguments,
        IDiagnosticsLogger<DbLoggerCategory.Query> logger) => method.DeclaringType != typeof(Markers)
        ? null
        : (method.Name, arguments) switch
        {
            (nameof(Markers.Run), [SqlConstantExpression { Value: string name }, ..]) =>
                Run(Operation.Named(name), method.ReturnType, arguments.Skip(1)),
            (nameof(Markers.Compare), [SqlConstantExpression { Value: ExpressionType kind }, var a, var b]) =>
                Compare(kind, a, b),
            (nameof(Markers.IfSorted), [var a, var b, var plain, var exact]) =>
                IsSorted(a) && IsSorted(b) ? plain : exact,
            (nameof(Markers.SortKey), [var value, var rank]) => IsSorted(value) ? value : Mapped(rank),
            (nameof(Markers.HasPrefix), [var text, var prefix, var exact, SqlConstantExpression flag]) =>
                (text.TypeMapping?.Converter ?? prefix.TypeMapping?.Converter) is null
                    ? HasPrefix(Mapped(text), Mapped(prefix), isOrdinal: flag.Value is true)
                    : exact,
            (nameof(Markers.WallClock), [var time]) => sql.ApplyTypeMapping(time, StoredForms.WallClock),
            (nameof(Markers.Collated), [var value]) => Collated(value),
            _ => null,
        };

    public SqlExpression? Translate(
        MethodInfo method, EnumerableExpression source, IReadOnlyList<SqlExpression> arguments,
        IDiagnosticsLogger<DbLoggerCategory.Query> logger) =>
        method.Name is nameof(Queryable.Min) or nameof(Queryable.Max)
        && source.Selector is SqlExpression { Type.IsEnum: true } value && !IsSorted(value)
            ? throw new NotSupportedException(
                $"A view cannot compute {method.Name} of the enum {value.Type.Name}, which is stored as "
                + $"text. Cast it to int within {method.Name}.")
            : null;

    private static Type StoredType(SqlExpression value) =>
        (value.TypeMapping?.Converter?.ProviderClrType ?? value.Type).Plain();

    private static bool HasOwnCollation(SqlExpression value) =>
        value is CollateExpression { Collation: Collations.Decimal or Collations.Instant };

    // A decimal to which the model gives a column type such as REAL.
    private static bool IsNumeric(SqlExpression value) =>
        value.TypeMapping is { StoreType: not "TEXT" } && StoredType(value) == typeof(decimal);

    // In SQLite, a result inherits the explicit collation of any operand. So force BINARY on such text, or
    // the strings "10" and "9" would sort as numbers just because a decimal condition has selected them.
    private SqlExpression Collated(SqlExpression value)
    {
        var stored = StoredType(value);
        var isText = stored == typeof(string) || stored == typeof(char);
        var collation = isText && Search.Finds(value, HasOwnCollation) ? Binary : Collations.For(stored);
        if (collation is null || value is CollateExpression) return value;

        // Cast a value computed from numeric columns to text. SQLite converts the text that it is compared
        // with to a number only for a bare numeric column.
        if (value is not (ColumnExpression or SqlParameterExpression or SqlConstantExpression)
            && stored == typeof(decimal) && value.TypeMapping is { } mapping
            && Search.Finds(value, IsNumeric))
            value = sql.Convert(value, value.Type, mapping.WithStoreTypeAndSize("TEXT", size: null));
        return new CollateExpression(value, collation);
    }

    // This also removes the boxing of a value.
    private SqlExpression Mapped(SqlExpression value) =>
        sql.ApplyDefaultTypeMapping(sql.ApplyDefaultTypeMapping(value));

    private bool IsSorted(SqlExpression boxed)
    {
        var value = Mapped(boxed);
        var stored = StoredType(value);
        return value.Type.IsEnum ? stored != typeof(string) : !Scalars.Unsorted.Contains(stored);
    }

    private SqlExpression Run(Operation operation, Type type, IEnumerable<SqlExpression> boxes)
    {
        // A null that is typed as an object has no mapping.
        var operands = boxes.Take(operation.Operands.Count).Select(Mapped)
            .Select(one => one.TypeMapping is null ? Mapped(sql.Constant(null, typeof(string))) : one)
            .ToArray();
        var converters = Array.ConvertAll(operands, one => one.TypeMapping!.Converter);
        return Collated(new OperationCall(ArgumentsFor, type.Plain(), type != typeof(bool), mapping: null));

        SqlExpression[] ArgumentsFor(RelationalTypeMapping? result) =>
        [
            Mapped(sql.Constant(DotNetFunction.Bind(operation, converters, result?.Converter))), .. operands,
        ];
    }

    private SqlExpression Compare(ExpressionType kind, SqlExpression left, SqlExpression right)
    {
        var mapping = left.TypeMapping ?? right.TypeMapping ?? Mapped(left).TypeMapping;
        (left, right) = (sql.ApplyTypeMapping(left, mapping), sql.ApplyTypeMapping(right, mapping));
        return sql.MakeBinary(kind, Collated(left), Collated(right), typeMapping: null)!;
    }

    // Unlike LIKE, a range has no wildcards, and uses an ordinary index. Only BINARY and NOCASE are known to
    // keep all strings with one prefix together.
    private SqlExpression HasPrefix(SqlExpression text, SqlExpression prefix, bool isOrdinal)
    {
        var end = sql.Add(prefix, sql.Convert(sql.Constant(BehindAll), typeof(string), prefix.TypeMapping));
        var byBytes = InRange(new CollateExpression(text, Binary));
        var ignoresCase = text is CollateExpression named
            ? Collations.IsNoCase(named.Collation)
            : text.TypeMapping == StoredForms.NoCase;
        if (!ignoresCase) return byBytes;

        return isOrdinal ? sql.AndAlso(InRange(text), byBytes) : InRange(text);

        SqlExpression InRange(SqlExpression value) =>
            sql.AndAlso(sql.GreaterThanOrEqual(value, prefix), sql.LessThan(value, end));
    }

    private sealed class Search(Func<SqlExpression, bool> matches) : ExpressionVisitor
    {
        private bool _isFound;

        public static bool Finds(SqlExpression value, Func<SqlExpression, bool> matches)
        {
            var search = new Search(matches);
            search.Visit(value);
            return search._isFound;
        }

        protected override Expression VisitExtension(Expression node)
        {
            _isFound |= node is SqlExpression value && matches(value);
            return node is SelectExpression ? node : base.VisitExtension(node);
        }
    }

    // EF Core infers the result's mapping later, from the column that it is compared with or assigned to.
    private sealed class OperationCall(
        Func<RelationalTypeMapping?, SqlExpression[]> argumentsFor, Type type, bool isNullable,
        RelationalTypeMapping? mapping)
        : SqlFunctionExpression(
            DotNetFunction.Name, argumentsFor(mapping), isNullable, argumentsFor(mapping).Select(_ => false),
            type, mapping)
    {
        private readonly Func<RelationalTypeMapping?, SqlExpression[]> _argumentsFor = argumentsFor;

        public override SqlFunctionExpression ApplyTypeMapping(RelationalTypeMapping? typeMapping) =>
            new OperationCall(_argumentsFor, Type, IsNullable, typeMapping ?? TypeMapping);
    }
}
