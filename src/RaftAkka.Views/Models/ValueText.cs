using System.Collections;
using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.ChangeTracking;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.EntityFrameworkCore.Storage.Json;
using Microsoft.EntityFrameworkCore.Storage.ValueConversion;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Views.Models;

/// <summary>
/// Describes any value in a model as space-separated words that depend on no culture, hash code or address.
/// Of the values that a lambda has captured, it includes only scalars, collections of them, and JSON options.
/// </summary>
/// <param name="types">Collects the types that are mentioned.</param>
/// <param name="describePart">Describes a part of the model; returns null for other objects.</param>
internal sealed class ValueText(TypeShapes types, Func<object, string?> describePart)
{
    // Limits the depth, because an annotation or seed data may hold an object that reaches much of the
    // application.
    private const int ObjectDepthMax = 5;

    private readonly HashSet<object> _open = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Expression, string> _expressions = [];
    private int _objectDepth;
    private bool _isInCode;

    public ValueText()
        : this(new TypeShapes(), _ => null)
    {
    }

    public string Of(object? value)
    {
        if (value is null) return "null";
        if (value is IWrapsConverter wrapper) return Of(wrapper.Inner);
        if (OfSimple(value) is { } simple) return simple;
        if (!_open.Add(value)) return "cycle";

        types.Code.Add(value.GetType());
        try
        {
            return describePart(value) ?? OfComposite(value);
        }
        catch (Exception e)
        {
            // An application's object may throw when it is read.
            return $"throws {e.GetType().Name}";
        }
        finally
        {
            _open.Remove(value);
        }
    }

    /// <summary>Describes a getter's result, or the exception that it throws if it does not apply.</summary>
    public string OfResult(Func<object?> ask)
    {
        try
        {
            return Of(ask());
        }
        catch (TargetInvocationException e)
        {
            return $"throws {e.InnerException?.GetType().Name}";
        }
    }

    private static bool HasNoOrder(Type type) => type.IsAssignableTo(typeof(IDictionary))
        || type.GetInterfaces().Any(contract => contract.IsGenericType
            && contract.GetGenericTypeDefinition() is var open
            && (open == typeof(ISet<>) || open == typeof(IReadOnlyDictionary<,>)));

    // Only settable or automatic properties count. Other getters may compute a value such as the time of day.
    private static bool IsStored(PropertyInfo property) => property.GetIndexParameters() is []
        && property.GetMethod is { IsPublic: true } && !property.PropertyType.IsByRefLike
        && (property.CanWrite || TypeShapes.IsAutomatic(property));

    private string? OfSimple(object value) => value switch
    {
        string text => $"\"{text}\"",
        bool truth => truth ? "true" : "false",
        byte[] bytes => $"0x{Convert.ToHexString(bytes)}",
        DateTime or DateTimeOffset or DateOnly or TimeOnly =>
            ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        Enum member => $"{types.Mention(member.GetType())} {member:D}",
        IFormattable number when TypeShapes.IsOfFramework(value.GetType()) =>
            number.ToString(null, CultureInfo.InvariantCulture),
        CultureInfo or Regex => $"\"{value}\"",
        Type type => types.Mention(type),
        MemberInfo member => types.Mention(member),
        DbContext or IQueryable => "context",
        _ => null,
    };

    private string OfComposite(object value) => value switch
    {
        Expression code => OfExpression(code),
        CoreTypeMapping mapping => OfAll(
            mapping.ClrType, (mapping as RelationalTypeMapping)?.StoreType, mapping.Converter,
            mapping.Comparer, mapping.JsonValueReaderWriter, mapping.ElementTypeMapping),
        ValueConverter converter => OfAll(
            converter.ConvertToProviderExpression, converter.ConvertFromProviderExpression,
            converter.ConvertsNulls),
        ValueComparer comparer => OfAll(comparer.EqualsExpression, comparer.SnapshotExpression),
        JsonValueReaderWriter json => Of(json.GetType()),

        // Omit the name of a compiled expression: .NET numbers those in the order in which this process
        // compiles them.
        Delegate { Method.DeclaringType: null } => Opaque("compiled"),
        Delegate call => InCode(() => OfAll(call.Method, call.Target)),
        JsonSerializerContext context => OfAll(context.GetType(), context.Options),
        _ => OfObject(value),
    };

    private string Opaque(string text)
    {
        // Objects captured by EF Core's own comparers do not belong to the application.
        types.Code.HasOpaqueObjects |= !_open.Any(one => one is ValueComparer
            && one.GetType().Definition() is var type && type != typeof(ValueComparer<>)
            && TypeShapes.IsOfFramework(type));
        return text;
    }

    private string OfAll(params object?[] values) => $"( {string.Join(' ', values.Select(Of))} )";

    private string OfExpression(Expression code) => _expressions.TryGetValue(code, out var known)
        ? known
        : _expressions[code] = InCode(() => ExpressionText.Of(code, Of));

    private string InCode(Func<string> describe)
    {
        var wasInCode = _isInCode;
        _isInCode = true;
        try
        {
            return describe();
        }
        finally
        {
            _isInCode = wasInCode;
        }
    }

    // Leaves complex objects out of captured collections: a pool or a cache has another size in each process.
    private bool CountsAsItem(object? item)
    {
        if (!_isInCode || item is null or IEnumerable or Delegate or Expression) return true;

        var type = item.GetType();
        return CapturedMembers.IsPair(type)
            ? type.GetProperties().All(half => CountsAsItem(half.GetValue(item)))
            : OfSimple(item) is not null || CapturedMembers.CountIn(type);
    }

    private string OfObject(object value)
    {
        if (_objectDepth == ObjectDepthMax) return Opaque(TypeShapes.NameOf(value.GetType()));

        _objectDepth++;
        try
        {
            return value is IEnumerable items ? OfItems(items) : OfMembers(value);
        }
        finally
        {
            _objectDepth--;
        }
    }

    private string OfItems(IEnumerable items)
    {
        var texts = items.Cast<object?>().Where(CountsAsItem).Select(Of).ToList();
        if (HasNoOrder(items.GetType())) texts.Sort(StringComparer.Ordinal);
        var text = $"[ {string.Join(' ', texts)} ]";
        return items.Cast<object?>().All(CountsAsItem) ? text : Opaque(text);
    }

    private string OfMembers(object value)
    {
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
        var type = value.GetType();
        if (_isInCode && !CapturedMembers.CountIn(type)) return Opaque(TypeShapes.NameOf(type));

        var isPair = CapturedMembers.IsPair(type);
        var properties = type.GetProperties(Public).Where(property => isPair || IsStored(property));

        // Omit TypeInfoResolver, which is only set on first use. Add Converters, which has no setter.
        if (value is JsonSerializerOptions)
            properties = properties.Where(one => one.Name != nameof(JsonSerializerOptions.TypeInfoResolver))
                .Append(type.GetProperty(nameof(JsonSerializerOptions.Converters))!);

        var members = properties.Select(one => $"{one.Name} {OfResult(() => one.GetValue(value))}")
            .Concat(type.GetFields(Public).Select(one => $"{types.Mention(one)} {Of(one.GetValue(value))}"));
        return $"{TypeShapes.NameOf(type)} {{ {string.Join(' ', members.Order(StringComparer.Ordinal))} }}";
    }
}
