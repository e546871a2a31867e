using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Draws one query from a seed. The same seed gives it again, for other rows.</summary>
/// <param name="seed">The seed.</param>
/// <param name="rows">A view's table, or a list.</param>
internal sealed class DrawnQuery(int seed, IQueryable<Specimen> rows)
{
    private static readonly Type[] Types = [.. QueryTerms.Types];

    private readonly Random _random = new(seed);
    private readonly ParameterExpression _row = Expression.Parameter(typeof(Specimen), "r");
    private readonly List<object> _parts = [];

    private bool IsList => rows is EnumerableQuery;

    /// <returns>The results, in the query's order if it has one.</returns>
    public List<string> Run()
    {
        var type = _random.Next(3) == 0 ? typeof(bool) : Pick(Types);
        var run = typeof(DrawnQuery)
            .GetMethod(nameof(RunWith), BindingFlags.NonPublic | BindingFlags.Instance)!;
        return run.MakeGenericMethod(type).CreateDelegate<Func<List<string>>>(this)();
    }

    public override string ToString() => $"seed {seed}: {string.Join("; ", _parts)}";

    private static List<string> InOrder<T>(IEnumerable<T> results) => [.. results.Select(one => Show(one))];

    private static List<string> Sorted<T>(IEnumerable<T> results) =>
        [.. InOrder(results).Order(StringComparer.Ordinal)];

    // Equal values have the same text.
    private static string Show(object? value) => value switch
    {
        null => "null",
        DateTime time => $"{time:O}",
        DateTimeOffset time => $"{time.UtcDateTime:O}",
        TimeOnly time => $"{time:O}",
        decimal number => $"{number:0.############################}",
        0.0 or 0f => "0",
        Half number => Show((float)number),
        ITuple pair => $"({Show(pair[0])}, {Show(pair[1])})",
        _ => $"'{value}'",
    };

    // SQLite stores neither NaN nor half of a surrogate pair, as the manual says.
    private static T Storable<T>(T value) => value is double.NaN or float.NaN
        || (value is Half half && Half.IsNaN(half)) || (value is char letter && char.IsSurrogate(letter))
        || (value is string text && text.EnumerateRunes().Contains(System.Text.Rune.ReplacementChar))
            ? throw new ArithmeticException()
            : value;

    private List<string> RunWith<T>()
    {
        var term = Lambda<T>();
        var some = _random.Next(4) == 0 ? rows.Where(Lambda<bool>()) : rows;
        var shape = _random.Next(13);
        _parts.Add($"shape {shape}");
        if (term is Expression<Func<Specimen, bool>> test && _random.Next(4) > 0)
            return Sorted(some.Where(test).Select(row => row.Id));

        var values = some.Select(term);
        var (skip, take) = (_random.Next(-1, 5), _random.Next(-1, 20));
        var wanted = Enumerable.Range(0, 3).Select(_ => (T)Specimen.Draw(_random, typeof(T))!).ToList();
        return shape switch
        {
            0 => InOrder(
                some.OrderBy(term).ThenBy(row => row.Id).Select(row => row.Id).Skip(skip).Take(take)),
            1 => InOrder(some.OrderBy(row => row.IsOn).ThenByDescending(term).ThenBy(row => row.Id)
                .Select(row => row.Id)),
            2 => Sorted(values.Distinct()),
            3 => Sorted(some.GroupBy(term)
                .Select(group => new { group.Key, Sum = group.Sum(row => row.Price) })
                .AsEnumerable().Select(group => (group.Key, group.Sum))),
            4 => [Show(values.Min()), Show(values.Max())],
            5 => Sorted(some.Join(rows, term, Lambda<T>(), (left, right) => (100 * left.Id) + right.Id)),
            6 => Sorted(IsList || skip < 2
                ? values.Where(value => wanted.Contains(value))
                : values.Where(value => EF.Parameter(wanted).Contains(value))),
            7 => Sorted(skip < 2
                ? values.Union(rows.Select(Lambda<T>()))
                : values.Except(rows.Select(Lambda<T>()))),
            8 when Totals(values) is { } totals => totals,
            9 => Sorted(some.Select(term).Select(value => new { value }).Distinct().Select(one => one.value)),
            10 => Sorted(values.Where(value => rows.Where(row => row.Id < 4).Select(term).Contains(value))),
            _ => InOrder(some.OrderBy(row => row.Id).Select(term)),
        };
    }

    // The last digits of a sum depend on the order of its terms.
    private static List<string>? Totals(IQueryable values) => values switch
    {
        IQueryable<int> numbers => [Show(numbers.Sum()), $"{numbers.Average():G12}"],
        IQueryable<int?> numbers => [Show(numbers.Sum()), $"{numbers.Average():G12}"],
        IQueryable<long> numbers => [Show(numbers.Sum())],
        IQueryable<double> numbers => [$"{numbers.Sum(number => Math.Abs(number)):G12}"],
        IQueryable<decimal> numbers => [$"{numbers.Sum():F6}", $"{numbers.Average():F6}"],
        IQueryable<decimal?> numbers => [$"{numbers.Sum():F6}", $"{numbers.Average():F6}"],
        _ => null,
    };

    private Expression<Func<Specimen, T>> Lambda<T>()
    {
        var depth = _random.Next(typeof(T) == typeof(bool) ? 1 : 0, 4);
        var lambda = Expression.Lambda<Func<Specimen, T>>(Term(typeof(T), depth, needsRow: true), _row);
        _parts.Add(lambda);
        return lambda;
    }

    private Expression Term(Type type, int depth, bool needsRow)
    {
        if (type == typeof(Specimen)) return _row;
        if (depth == 0) return needsRow || _random.Next(3) == 0 ? Column(type) : Value(type);

        var term = Pick([.. QueryTerms.ByType[type]]);
        var withRow = _random.Next(term.Parameters.Count);
        var parts = term.Parameters.Select((one, at) => Term(one.Type, _random.Next(depth), at == withRow));
        var body = new ReplacingExpressionVisitor(term.Parameters, [.. parts]).Visit(term.Body);
        return IsList ? Expression.Call(typeof(DrawnQuery), nameof(Storable), [type], body) : body;
    }

    private MemberExpression Column(Type type)
    {
        Expression[] owners =
        [
            _row, _row, Expression.Property(_row, nameof(Specimen.Complex)),
            Expression.Property(_row, nameof(Specimen.Json)),
        ];
        return Pick(
        [
            .. from owner in owners
               from property in owner.Type.GetProperties()
               where property.PropertyType == type && property.Name != nameof(Specimen.Note)
               select Expression.Property(owner, property),
        ]);
    }

    // EF Core writes a constant into its SQL, and makes a parameter of a captured variable.
    private Expression Value(Type type)
    {
        var value = Specimen.Draw(_random, type);
        if (_random.Next(2) == 0) return Expression.Constant(value, type);

        var box = Activator.CreateInstance(typeof(Captured<>).MakeGenericType(type), [value]);
        return Expression.Property(Expression.Constant(box), nameof(Captured<>.Value));
    }

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];

    private sealed class Captured<T>(T value)
    {
        public T Value => value;

        public override string ToString() => $"({value})";
    }
}
