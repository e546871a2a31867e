using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace RaftAkka.Typed.Shapes;

/// <summary>Finds the members of a type: all its fields, except those that are no data.</summary>
internal sealed class MemberFinder(Shape shape)
{
    private readonly HashSet<string> _names = [];
    private readonly IList<JsonPropertyInfo> _json = shape.Contract?.Properties ?? [];

    private readonly PropertyInfo[] _properties =
    [
        .. shape.Type.WithBases().Where(type => type != shape.Container?.Type)
            .SelectMany(type => type.GetProperties(Types.Own))
            .Where(one => one.GetMethod is not null && one.GetIndexParameters().Length == 0),
    ];

    /// <summary>Whether the fields of a type are all of its value, in every version of .NET.</summary>
    public static bool CanSeeInto(Type type)
    {
        if (type == typeof(object) || type.IsPrimitive || type.IsPointer || type.IsFunctionPointer)
            return false;
        if (type.IsAbstract && type.IsOfDotNet()) return false;

        // These structs are larger than their one field.
        if (type.IsDefined(typeof(InlineArrayAttribute)) || type.IsDefined(typeof(UnsafeValueTypeAttribute)))
            return false;

        if (type.IsValueType || type.IsAssignableTo(typeof(ITuple))) return true;

        return Immutability.FieldsOf(type).All(one =>
            !one.DeclaringType!.IsOfDotNet() || one.IsPublic || IsAutomatic(one)
            || Containers.IsWrapper(one.DeclaringType!));
    }

    // The compiler calls the field of a property <Name>k__BackingField, and that of a parameter <name>P.
    public static string NameOf(FieldInfo field) =>
        field.Name[0] == '<' ? field.Name[1..field.Name.LastIndexOf('>')] : field.Name;

    public (Slot[] Members, bool HasIgnoredFields) Find()
    {
        var fields = Immutability.FieldsOf(shape.Type).Where(one => !IsOfCollection(one)).ToList();
        var members = fields.Where(one => !IsIgnored(one)).Select(FromField).ToList();
        var hasIgnoredFields = members.Count < fields.Count;
        if (hasIgnoredFields)
        {
            var others = _json.Except(members.Select(member => member.Json!)).ToList();
            members.InsertRange(0, others.Select(FromProperty).OfType<Slot>());
        }

        // A set within a cycle hashes its items before they are complete, so their keys come first.
        return ([.. members.OrderBy(member => !Immutability.IsImmutable(member.Type))], hasIgnoredFields);
    }

    private static bool IsAutomatic(FieldInfo field) =>
        field.Name.EndsWith(">k__BackingField", StringComparison.Ordinal);

    private bool IsOfCollection(FieldInfo field) => Containers.IsWrapper(field.DeclaringType!)
        ? !field.FieldType.IsInterface
        : shape.Container is not null && field.DeclaringType!.IsOfDotNet();

    private bool IsIgnored(FieldInfo field)
    {
        if (field.DeclaringType!.IsOfDotNet()) return false;
        if (IsPlumbing(field)) return true;

        var shown = PropertiesOf(field).ToList();
        var isMarked = IsMarked(field)
            || shown.Exists(
                one => IsMarked(one) && (IsAutomatic(field) || one.CanWrite || IsLazy(one, field)));
        if (shape.Catalog.IsForeign)
        {
            var isVisible = field.IsPublic || shape.IsImmutable || IsGivenOnce(field)
                || shown.Exists(one => one.GetMethod!.IsPublic && !IsLazy(one, field));
            return isMarked || !isVisible;
        }

        // Plain JSON has a marked field after all if it includes the field, or fills it through a getter.
        var json = JsonOf(field);
        var isFilled = json is { Set: null, AttributeProvider: PropertyInfo getter } && !IsLazy(getter, field)
            && json.PropertyType.GetMethod("Clear", []) is not null;
        return isMarked && !isFilled && json?.AttributeProvider is not FieldInfo;
    }

    // A read-only number or text from the constructor's arguments is no cache.
    private bool IsGivenOnce(FieldInfo field) =>
        (field.IsInitOnly || field.Name.EndsWith(">P", StringComparison.Ordinal))
        && Scalar.Of(field.FieldType) is not null && shape.Container is null
        && MethodBodies.SourcesOf(field, shape.Type).TrueForAll(source => source is ConstructorInfo);

    // Locks, observers and hash codes belong to one process.
    private bool IsPlumbing(FieldInfo field)
    {
        var type = field.FieldType;
        if (type == typeof(Lock) || type == typeof(PropertyChangedEventHandler)) return true;
        if (field.IsPublic || IsAutomatic(field)) return false;
        if (type == typeof(object))
        {
            return field.IsInitOnly && MethodBodies.SourcesOf(field, shape.Type) is [.., ConstructorInfo made]
                && made.DeclaringType == type && PropertiesOf(field).All(one => !one.GetMethod!.IsPublic)
                && shape.Type.GetConstructors(Types.Own).All(one => one.GetParameters().All(
                    parameter => parameter.ParameterType != type));
        }

        var hash = shape.Type.GetMethod(nameof(GetHashCode), []);
        return (type == typeof(int) || type == typeof(int?)) && MethodBodies.Reads(hash, field)
            && (MethodBodies.Writes(hash, field) || MethodBodies.SourcesOf(field, shape.Type).Exists(
                source => source.Name == nameof(GetHashCode) || source.DeclaringType == typeof(HashCode)));
    }

    private bool IsMarked(MemberInfo member) => member.GetCustomAttributes().Any(one => one switch
    {
        JsonIgnoreAttribute ignore => ignore.Condition == JsonIgnoreCondition.Always,
        NonSerializedAttribute => shape.Catalog.IsForeign,
        _ => shape.Catalog.IsForeign && one.GetType().Name.Contains("Ignore", StringComparison.Ordinal),
    });

    private static bool IsLazy(PropertyInfo property, FieldInfo field) =>
        MethodBodies.Writes(property.GetMethod, field);

    // The property that is named like the field comes first.
    private IEnumerable<PropertyInfo> PropertiesOf(FieldInfo field) => _properties
        .Where(one => IsAutomatic(field)
            ? one.Name == NameOf(field) && one.DeclaringType == field.DeclaringType
            : one.PropertyType.IsAssignableFrom(field.FieldType) && MethodBodies.Reads(one.GetMethod, field)
                || IsLazy(one, field))
        .OrderBy(one => !Construction.AreAlike(one.Name, NameOf(field)));

    private JsonPropertyInfo? JsonOf(FieldInfo field) => PropertiesOf(field).Prepend<MemberInfo>(field)
        .SelectMany(one => _json.Where(json =>
            json is { Get: not null, AttributeProvider: MemberInfo of }
                && of.HasSameMetadataDefinitionAs(one)))
        .FirstOrDefault();

    private Slot FromField(FieldInfo field)
    {
        var name = Containers.IsWrapper(field.DeclaringType!) ? "Items" : NameOf(field);
        var source = IsAutomatic(field) ? PropertiesOf(field).FirstOrDefault<MemberInfo>() : field;
        var lazy = PropertiesOf(field).FirstOrDefault(one => IsLazy(one, field));
        return new Slot(shape.Catalog, field.FieldType)
        {
            Name = name,
            StoredName = StoredName(name, source),
            Field = field,
            Get = field.GetValue,
            Set = field.SetValue,
            Json = JsonOf(field),
            IsAmbient = MethodBodies.SourcesOf(field, shape.Type).Exists(one => MethodBodies.IsAmbient(one)),
            LazyGetter = lazy is null ? null : lazy.GetValue,
            IsCache = lazy is null
                ? Array.Exists(_properties, one => MethodBodies.LeadsToWrite(one.GetMethod, field))
                : !MethodBodies.UsesOnly(lazy, field),
        };
    }

    private Slot? FromProperty(JsonPropertyInfo json) =>
        json is not { Get: { } get, AttributeProvider: PropertyInfo property }
        || json is { Set: null, AssociatedParameter: null } ? null : new(shape.Catalog, json.PropertyType)
        {
            Name = property.Name,
            StoredName = StoredName(property.Name, property),
            Get = get,
            Set = property.CanWrite ? property.SetValue : null,
            Json = json,
        };

    // The field format gives '$' and '?' a meaning.
    private string StoredName(string name, MemberInfo? source)
    {
        name = (source?.GetCustomAttribute<JsonPropertyNameAttribute>()?.Name ?? name).Trim('$', '?');
        while (!_names.Add(name)) name = $"base.{name}";
        return name;
    }
}
