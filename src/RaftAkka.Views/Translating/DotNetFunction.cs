using System.Collections.Concurrent;
using System.Globalization;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;

namespace RaftAkka.Views.Translating;

/// <summary>The SQL function <c>dotnet(name, operands...)</c>, which runs an operation.</summary>
internal static class DotNetFunction
{
    public const string Name = "dotnet";

    private static readonly CultureInfo Invariant = CultureInfo.InvariantCulture;
    private static readonly ConcurrentDictionary<string, Binding> Bindings = new(StringComparer.Ordinal);
    private static readonly ConcurrentDictionary<ValueConverter, int> Converters = new();
    private static int _count;

    public static void AddTo(SqliteConnection connection) =>
        connection.CreateFunction(Name, Call, isDeterministic: true);

    /// <summary>Prepares an operation for the way in which its operands and its result are stored.</summary>
    /// <returns>The function's first argument.</returns>
    public static string Bind(Operation operation, ValueConverter?[] ofOperands, ValueConverter? ofResult)
    {
        var numbers = ofOperands.Append(ofResult).Select(converter => converter is null
            ? ""
            : $"{Converters.GetOrAdd(converter, _ => Interlocked.Increment(ref _count))}");
        var name = $"{operation.Name}/{string.Join('/', numbers)}".TrimEnd('/');
        Bindings.TryAdd(name, new Binding(operation, ofOperands, ofResult));
        return name;
    }

    private static object? Call(object?[] arguments)
    {
        var (operation, ofOperands, ofResult) = Bindings[(string)arguments[0]!];
        var values = new object?[ofOperands.Length];
        for (var at = 0; at < values.Length; at++)
            values[at] = Read(arguments[at + 1], operation.Operands[at].Type, ofOperands[at]);

        // Return NULL for NaN, as SQLite's own arithmetic does.
        var result = operation.RunForSql(values);
        if (result is null or double.NaN or float.NaN || (result is Half half && Half.IsNaN(half)))
            return null;

        return ofResult is null ? result : ofResult.ConvertToProvider(result);
    }

    private static object? Read(object? stored, Type type, ValueConverter? converter)
    {
        if (stored is null or DBNull) return null;

        var value = converter is null
            ? stored
            : converter.ConvertFromProvider(As(converter.ProviderClrType.Plain(), stored));
        return value is null ? null : As(type, value);
    }

    // These are the forms in which Microsoft.Data.Sqlite stores values.
    private static object As(Type type, object value) => value switch
    {
        _ when type == value.GetType() => value,
        _ when type.IsEnum => Enum.ToObject(type, value),
        long number when type == typeof(ulong) => unchecked((ulong)number),
        _ when type == typeof(Half) => (Half)Convert.ToDouble(value, Invariant),
        string text when type == typeof(decimal) => decimal.Parse(text, NumberStyles.Float, Invariant),
        string text when type == typeof(Guid) => Guid.Parse(text),
        string text when type == typeof(DateTimeOffset) => DateTimeOffset.Parse(text, Invariant),
        string text when type == typeof(DateOnly) => DateOnly.Parse(text, Invariant),
        string text when type == typeof(TimeOnly) => TimeOnly.Parse(text, Invariant),
        string text when type == typeof(TimeSpan) => TimeSpan.Parse(text, Invariant),
        _ => Convert.ChangeType(value, type, Invariant),
    };

    private sealed record Binding(
        Operation Operation, ValueConverter?[] OfOperands, ValueConverter? OfResult);
}
