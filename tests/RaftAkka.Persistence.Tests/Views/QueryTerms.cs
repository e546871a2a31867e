using System.Linq.Expressions;
using System.Text.RegularExpressions;

namespace RaftAkka.Persistence.Tests.Views;

// The terms are what applications write, without a culture or a comparison.
#pragma warning disable CA1304, CA1305, CA1309, CA1310, CA1311, CA1862, CA2251

/// <summary>The parts of drawn queries. Each parameter stands for the row, or for another term.</summary>
internal static class QueryTerms
{
    private static readonly LambdaExpression[] OfText =
    [
        (string a, string b) => a.StartsWith(b), (string a, char b) => a.StartsWith(b),
        (string a, string b) => a.StartsWith(b, StringComparison.Ordinal),
        (string a, string b) => a.StartsWith(b, StringComparison.OrdinalIgnoreCase),
        (string a, string b) => a.EndsWith(b), (string a, char b) => a.EndsWith(b),
        (string a, string b) => a.Contains(b), (string a, char b) => a.Contains(b),
        (string a, string b) => a.ToLower().Contains(b.ToLower()),
        (string a, string b) => a.Equals(b, StringComparison.OrdinalIgnoreCase),
        (string a, string b) => a.CompareTo(b) > 0, (string a, string b) => 0 >= string.CompareOrdinal(a, b),
        (string a, string b) => a.IndexOf(b), (string a, char b) => a.LastIndexOf(b),
        (decimal a, string b, string c) => a > 5 ? b : c,
        (string a, string b) => a + b, (string a) => a.Length, (string a) => Regex.IsMatch(a, @"^(\w)\1?c"),
        (string a) => a.ToLower(), (string a) => a.ToUpper(), (string a) => a.ToUpperInvariant(),
        (string a) => a.Trim(), (string a) => a.TrimStart(), (string a, char b) => a.TrimEnd(b),
        (string a) => a.Trim('a', 'Ö'), (string a, string b) => a.Replace("a", b),
        (string a) => a.Length > 2 ? a.Substring(2) : a, (string a) => a.Length > 1 && a[1] == 'c',
        (string a) => string.IsNullOrWhiteSpace(a), (string a) => a != "" ? a.FirstOrDefault() : 'x',
        (char a) => char.ToUpper(a), (char a) => char.IsLetter(a), (char a) => a == 'ö', (char a) => a > 'Z',
        (char a, char b) => a < b, (char a, int b) => a == b,
        (Specimen r, string a) => r.Note == a, (Specimen r, string a) => r.Note != a,
        (Specimen r, string a) => r.Note ?? a, (Specimen r, string a) => r.Note + a,
        (Specimen r) => string.IsNullOrEmpty(r.Note), (Specimen r) => string.IsNullOrWhiteSpace(r.Note),
        (Specimen r, string a) => string.Compare(r.Note, a) < 0,
        (Specimen r, string a) => string.Compare(a, r.Note) >= 0,
        (Specimen r, string a) => Math.Sign(string.Compare(r.Note, a)),
        (Specimen r, string a) => r.Note != null && r.Note.StartsWith(a),
        (Specimen r, string a) => r.Note == null || a.EndsWith(r.Note),
        (Specimen r) => r.Note == null ? null : (int?)r.Note.Length,
        (Specimen r) => r.Price.ToString(), (decimal a) => a.ToString("F2"), (Specimen r) => "" + r.MaybeGuid,
        (Guid a, int b) => $"{a}/{b}", (string a, Guid b) => a + b, (string a, bool b) => a + b,
        (string a, Stage b) => a + b, (string a, DateTime b) => a + b, (Specimen r) => r.Double.ToString(),
    ];

    private static readonly LambdaExpression[] OfNumbers =
    [
        (bool a) => !a, (bool a, bool b) => a && b, (bool a, bool b) => a || b, (bool a, bool b) => a ^ b,
        (bool? a, bool? b) => a & b, (bool? a, bool? b) => a | b, (bool? a) => !a, (bool? a) => a == true,
        (int a, int b) => a & b, (int a, int b) => a ^ b, (int a) => ~a, (int a) => a << 3, (int a) => -a,
        (int a) => Math.Abs(a), (int a, int b) => Math.Max(a, b), (int a, int b) => b != 0 && a / b > 1,
        (byte a, int b) => a == b, (byte a) => a < 100, (short a, byte b) => a + b, (uint a, int b) => a > b,
        (int? a, byte b) => (a * 97) ?? b, (bool a, byte b, int? c) => a ? b : c,
        (double a) => Math.Round(a), (double a) => Math.Round(a, 2), (double a) => Math.Floor(a),
        (double a) => Math.Sqrt(Math.Abs(a)), (double a) => Math.Sign(a), (float a) => MathF.Round(a),
        (decimal a) => Math.Round(a), (decimal a) => Math.Abs(a), (decimal a) => -a,
        (decimal a, decimal b) => Math.Max(a, b), (decimal a, decimal b) => Math.Min(a, b),
        (decimal a, decimal b) => new[] { a, b }.Max(), (decimal a, int b) => a == b,
        (Stage a, Stage b) => a == b, (Rights a, int b) => (int)a == b, (Stage a, int b) => (int)a != b,
        (float a) => a == 0.1f, (Stage a) => a == Stage.Paid, (Stage a) => a > Stage.Paid,
        (Stage a, Stage b) => a <= b, (Stage? a, Stage b) => a == b, (Stage? a) => a < Stage.Closed,
        (Stage a) => (int)a, (Rights a) => (int)a, (Rights a, Rights b) => a.HasFlag(b),
        (Rights a, Rights b) => a | b, (Rights a) => (a & Rights.Write) != 0,
    ];

    private static readonly LambdaExpression[] OfTimes =
    [
        (DateTime a) => a.Date, (DateTime a) => a.Year, (DateTime a) => a.Day, (DateTime a) => a.Second,
        (DateTime a) => a.Millisecond, (DateTime a) => a.Ticks, (DateTime a) => (int)a.DayOfWeek,
        (DateTime a) => a.TimeOfDay, (DateTime a) => a.AddMonths(1), (DateTime a) => a.AddYears(1),
        (DateTime a, byte b) => a.AddDays(b), (DateTime a, int b) => a.AddTicks(b),
        (DateTime a) => a.AddSeconds(0.5), (DateTime a, DateTime b) => a - b,
        (DateTime a, TimeSpan b) => a + b, (DateTime a) => DateOnly.FromDateTime(a),
        (DateTime a) => a < DateTime.UtcNow.AddYears(-20),
        (DateTime a) => new DateTime(a.Year, a.Month, 1, 0, 0, 0, DateTimeKind.Utc),
        (DateTimeOffset a) => a.UtcDateTime, (DateTimeOffset a) => a.Hour, (DateTimeOffset a) => a.Offset,
        (DateTimeOffset a) => a.AddHours(1), (DateTimeOffset a, DateTimeOffset b) => a - b,
        (DateOnly a) => a.AddMonths(1), (DateOnly a) => a.AddYears(1), (DateOnly a) => a.DayNumber,
        (TimeOnly a) => a.Second, (TimeOnly a, TimeSpan b) => a.Add(b), (TimeSpan a) => a.TotalHours,
        (TimeSpan a) => a.Days, (TimeSpan a, TimeSpan b) => a + b,
    ];

    private static readonly LambdaExpression[] OfLists =
    [
        (Specimen r, string a) => r.Names.Contains(a),
        (Specimen r, string a) => r.Names.Any(name => name.StartsWith(a)),
        (Specimen r, decimal a) => r.Prices.Contains(a), (Specimen r) => r.Prices.Sum(),
        (Specimen r, decimal a) => r.Prices.Count(price => price > a),
        (Specimen r) => r.Prices.OrderBy(price => price).FirstOrDefault(),
        (Specimen r, DateTime a) => r.Times.Contains(a),
        (Specimen r) => r.Times.Max(time => (DateTime?)time),
        (Specimen r, DateTimeOffset a) => r.Instants.Contains(a),
        (Specimen r) => r.Instants.Distinct().Count(),
    ];

    private static readonly Type[] Numbers =
    [
        typeof(int), typeof(uint), typeof(long), typeof(ulong), typeof(Half), typeof(float), typeof(double),
        typeof(decimal), typeof(int?), typeof(double?), typeof(decimal?),
    ];

    private static readonly Type[] Ordered =
    [
        .. Numbers, typeof(Guid), typeof(DateTime), typeof(DateTimeOffset), typeof(DateOnly),
        typeof(TimeOnly), typeof(TimeSpan), typeof(DateTime?), typeof(DateTimeOffset?),
    ];

    /// <summary>The terms by the type of their result.</summary>
    public static ILookup<Type, LambdaExpression> ByType { get; } =
        OfText.Concat(OfNumbers).Concat(OfTimes).Concat(OfLists).Concat(Operators()).Concat(Casts())
            .ToLookup(term => term.ReturnType);

    /// <summary>The types of the row's own columns.</summary>
    public static IEnumerable<Type> Types => typeof(Specimen).GetProperties().Select(one => one.PropertyType)
        .Where(type => type.IsValueType || type == typeof(string)).Distinct();

    private static IEnumerable<LambdaExpression> Operators()
    {
        foreach (var type in Types)
        {
            var (a, b) = (Expression.Parameter(type), Expression.Parameter(type));
            var test = Expression.Parameter(typeof(bool));
            List<ExpressionType> kinds = [ExpressionType.Equal, ExpressionType.NotEqual];
            if (Ordered.Contains(type))
                kinds.AddRange(ExpressionType.LessThan, ExpressionType.GreaterThanOrEqual);
            if (Numbers.Contains(type))
                kinds.AddRange(
                    ExpressionType.Add, ExpressionType.Subtract, ExpressionType.Multiply,
                    ExpressionType.Divide, ExpressionType.Modulo);
            foreach (var kind in kinds)
                yield return Expression.Lambda(Expression.MakeBinary(kind, a, b), a, b);

            yield return Expression.Lambda(Expression.Condition(test, a, b), test, a, b);
            if (Nullable.GetUnderlyingType(type) is { } inner)
            {
                var plain = Expression.Parameter(inner);
                yield return Expression.Lambda(Expression.Coalesce(a, plain), a, plain);
                yield return Expression.Lambda(Expression.Convert(plain, type), plain);
                yield return Expression.Lambda(Expression.Property(a, "HasValue"), a);
            }
            else if (!type.IsEnum)
            {
                yield return Expression.Lambda(
                    Expression.Call(a, type.GetMethod("Equals", [type])!, b), a, b);
                var order = Expression.Call(a, type.GetMethod("CompareTo", [type])!, b);
                yield return Expression.Lambda(Expression.LessThan(order, Expression.Constant(0)), a, b);
            }

            // The manual has the places of a decimal as a deliberate difference. So are -0 and NaN.
            if (!Numbers.Contains(type) || type == typeof(int) || type == typeof(ulong))
                yield return Expression.Lambda(Expression.Call(a, typeof(object).GetMethod("ToString")!), a);
        }
    }

    private static IEnumerable<LambdaExpression> Casts()
    {
        Type[] types =
        [
            typeof(byte), typeof(sbyte), typeof(short), typeof(ushort), typeof(int), typeof(uint),
            typeof(long), typeof(ulong), typeof(float), typeof(double), typeof(decimal),
        ];
        return
            from source in types.Append(typeof(char))
            from target in types
            where source != target
            let value = Expression.Parameter(source)
            select Expression.Lambda(Expression.Convert(value, target), value);
    }
}
