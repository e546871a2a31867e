using System.Data;
using System.Globalization;
using System.Linq.Expressions;
using System.Text.Json;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Storage.Json;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace RaftAkka.Views.Translating;

/// <summary>
/// Gives one stored form to the types that EF Core writes differently in a column, in a literal and in JSON,
/// so that equal values compare as equal. It also makes each <see cref="DateTime"/> UTC, stored or computed.
/// </summary>
internal sealed class StoredForms : IRelationalTypeMappingSourcePlugin
{
    /// <summary>A local time is converted, and an unspecified one counts as UTC.</summary>
    public static readonly ValueConverter<DateTime, DateTime> Utc =
        new(time => AsUtc(time), stored => AsUtc(stored));

    /// <summary>Keeps the digits of a local time, for a comparison with a date.</summary>
    public static readonly RelationalTypeMapping WallClock =
        Time(new(time => DateTime.SpecifyKind(time, DateTimeKind.Utc), stored => AsUtc(stored)));

    /// <summary>
    /// Marks a NOCASE column. It is a type mapping, because those propagate through subqueries.
    /// </summary>
    public static readonly RelationalTypeMapping NoCase = new StringTypeMapping("TEXT", DbType.String);

    private static readonly Dictionary<Type, RelationalTypeMapping> Mappings = new RelationalTypeMapping[]
    {
        Time(Utc),
        Text<TimeOnly>(
            DbType.Time, converter: null,
            time => time.ToString(
                time.Ticks % TimeSpan.TicksPerSecond == 0 ? "HH:mm:ss" : "O", CultureInfo.InvariantCulture),
            text => TimeOnly.Parse(text, CultureInfo.InvariantCulture)),
        Text<TimeSpan>(
            DbType.Time, converter: null,
            span => span.ToString("c"), text => TimeSpan.Parse(text, CultureInfo.InvariantCulture)),
        Real<float>(DbType.Single, number => number, stored => (float)stored),
        Real<Half>(dbType: null, number => (double)number, stored => (Half)stored),
        Mapping.Of(
            new LongTypeMapping("INTEGER", DbType.UInt64), JsonInt64ReaderWriter.Instance,
            new ValueConverter<ulong, long>(number => (long)number, stored => (ulong)stored),
            converter: null),
    }.ToDictionary(mapping => mapping.ClrType);

    public RelationalTypeMapping? FindMapping(in RelationalTypeMappingInfo mappingInfo) =>
        mappingInfo.ClrType is { } type ? Mappings.GetValueOrDefault(type) : null;

    public static DateTime AsUtc(DateTime time) => time.Kind == DateTimeKind.Local
        ? time.ToUniversalTime()
        : DateTime.SpecifyKind(time, DateTimeKind.Utc);

    private static Mapping Time(ValueConverter<DateTime, DateTime> converter) => Text<DateTime>(
        DbType.DateTime, converter,
        time => AsUtc(time).ToString("yyyy-MM-dd HH:mm:ss.FFFFFFF", CultureInfo.InvariantCulture),
        text => AsUtc(DateTime.Parse(text, CultureInfo.InvariantCulture)));

    private static Mapping Text<T>(
        DbType dbType, ValueConverter? converter, Expression<Func<T, string>> write,
        Expression<Func<string, T>> read) => Mapping.Of(
        new StringTypeMapping("TEXT", dbType), JsonStringReaderWriter.Instance,
        new ValueConverter<T, string>(write, read), converter);

    private static Mapping Real<T>(
        DbType? dbType, Expression<Func<T, double>> write, Expression<Func<double, T>> read) => Mapping.Of(
        new DoubleTypeMapping("REAL", dbType), JsonDoubleReaderWriter.Instance,
        new ValueConverter<T, double>(write, read), converter: null);

    // Hides the inner reader's converter. EF Core would mistake it for the mapping's converter, and replace
    // it with a property's.
    private sealed class JsonForm<T>(JsonValueReaderWriter<T> inner) : JsonValueReaderWriter<T>
    {
        public override Expression ConstructorExpression => Expression.Constant(this);

        public override T FromJsonTyped(ref Utf8JsonReaderManager manager, object? existingObject = null) =>
            inner.FromJsonTyped(ref manager, existingObject);

        public override void ToJsonTyped(Utf8JsonWriter writer, T value) => inner.ToJsonTyped(writer, value);
    }

    // Parameters and readers keep the value's own type, which libraries such as linq2db expect.
    private sealed class Mapping : RelationalTypeMapping
    {
        private readonly Func<object, string> _literalOf;

        private Mapping(RelationalTypeMappingParameters parameters, Func<object, string> literalOf)
            : base(parameters) => _literalOf = literalOf;

        public static Mapping Of<T, TStored>(
            RelationalTypeMapping stored, JsonValueReaderWriter<TStored> json,
            ValueConverter<T, TStored> form, ValueConverter? converter)
        {
            var inJson = new JsonForm<T>(new JsonConvertedValueReaderWriter<T, TStored>(json, form));
            var core = new CoreTypeMappingParameters(typeof(T), converter, jsonValueReaderWriter: inJson);
            return new Mapping(
                new RelationalTypeMappingParameters(core, stored.StoreType, dbType: stored.DbType),
                value => stored.GenerateSqlLiteral(form.ConvertToProvider(value)));
        }

        protected override RelationalTypeMapping Clone(RelationalTypeMappingParameters parameters) =>
            new Mapping(parameters, _literalOf);

        protected override string GenerateNonNullSqlLiteral(object value) => _literalOf(value);
    }
}
