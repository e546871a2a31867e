using System.Reflection;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;
using Newtonsoft.Json.Serialization;
using RaftAkka.Typed;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Persistence.Shapes;

/// <summary>Describes types as Akka's JSON reads them.</summary>
internal sealed class AkkaJsonShapes(JsonSerializerSettings settings)
{
    public TypeShape Describe(Type type, Func<Type, int> indexOf)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        var contract = settings.ContractResolver!.ResolveContract(type);
        if (contract.Converter is not null || settings.Converters.Any(one => one.CanConvert(type)))
            return TypeShape.Of(type, TypeKind.Other);

        return contract switch
        {
            JsonPrimitiveContract => TypeShape.Of(type, Scalar.Of(type)),
            JsonArrayContract list => TypeShape.Of(type, TypeKind.Collection) with
            {
                Item = indexOf(list.CollectionItemType ?? typeof(object)),
            },

            // A dictionary key is stored as a string, even if it is an enum.
            JsonDictionaryContract pairs => TypeShape.Of(type, TypeKind.Collection) with
            {
                Key = indexOf(typeof(object)),
                Item = indexOf(pairs.DictionaryValueType ?? typeof(object)),
            },
            JsonObjectContract owner => Describe(owner, type, indexOf),
            _ => TypeShape.Of(type, TypeKind.Other),
        };
    }

    private TypeShape Describe(JsonObjectContract owner, Type type, Func<Type, int> indexOf) =>
        TypeShape.Of(type, type.IsAbstract ? TypeKind.Other : TypeKind.Object) with
        {
            Members = type.IsAbstract ? [] : [.. MembersOf(owner).Select(at => Describe(owner, at, indexOf))],
            Subtypes = TypeShape.Sorted(
                DerivedTypes.Of(type).Select(one => (DerivedTypes.NameOf(one.Type), one.Type)), indexOf),
        };

    private static IEnumerable<JsonProperty> MembersOf(JsonObjectContract owner) => owner.Properties
        .Where(one => one is { Ignored: false, Readable: true } && (one.Writable || IsPassed(owner, one)))
        .OrderBy(one => one.PropertyName, StringComparer.Ordinal);

    private static bool IsPassed(JsonObjectContract owner, JsonProperty property) =>
        owner.CreatorParameters.GetClosestMatchProperty(property.PropertyName!) is not null;

    private static bool IsCreator(JsonObjectContract owner, ConstructorInfo constructor) =>
        constructor.GetParameters().Select(one => one.Name)
            .SequenceEqual(owner.CreatorParameters.Select(one => one.UnderlyingName));

    private static bool IsRequired(JsonProperty property) =>
        property.Required is Required.Always or Required.AllowNull;

    private static MemberInfo SourceOf(JsonProperty property) => property.DeclaringType!
        .GetMember(property.UnderlyingName!, MemberTypes.Field | MemberTypes.Property, Types.Own)[0];

    private MemberShape Describe(JsonObjectContract owner, JsonProperty property, Func<Type, int> indexOf)
    {
        var source = SourceOf(property);
        var shape = ShapeCatalog.Foreign.Of(property.PropertyType!);
        var parameter = ParameterOf(owner, property);
        var missing = IsRequired(property) ? new MissingValue(default, IsInvented: true)
            : owner.OnDeserializedCallbacks.Count > 0 ? default
            : MissingValue.Of(
                owner.UnderlyingType, source, parameter, shape, () => (ReadWithout(owner, property), true),
                Array.Find(owner.UnderlyingType.GetConstructors(Types.Own), one => IsCreator(owner, one)));

        // Reflection returns a nullable enum's default as a number, and a struct's default as null.
        var declared = parameter is { HasDefaultValue: true, DefaultValue: { } constant }
            ? ValueOutline.Of(shape.Type.IsEnum ? Enum.ToObject(shape.Type, constant) : constant, shape)
            : default;
        var isConverted = property.Converter is not null || property.ItemConverter is not null;
        return new(property.PropertyName!, indexOf(isConverted ? typeof(object) : property.PropertyType!))
        {
            Setters = [.. SettersOf(owner, source).Order(StringComparer.Ordinal)],
            Default = missing.Outline,
            LacksDefault = missing.IsInvented,
            HasVaryingDefault = missing.IsVarying,
            IgnoredDefault = ValueOutline.Agree(declared, missing.Outline) ? default : declared,
            MayBeOmitted = true,
            MayBeRemoved = IsRequired(property) || source.IsDefined(typeof(ObsoleteAttribute))
                || source.IsDefined(typeof(OlderReleasesMayIgnoreAttribute)),
        };
    }

    // Json.NET runs no constructor for a struct with setters. Search its constructors anyway, because the
    // programmer expects their parameter defaults to apply.
    private static ParameterInfo? ParameterOf(JsonObjectContract owner, JsonProperty property) =>
        owner.UnderlyingType.GetConstructors(Types.Own)
            .Where(one => IsCreator(owner, one)
                || (owner.UnderlyingType.IsValueType && owner.CreatorParameters.Count == 0))
            .SelectMany(one => one.GetParameters())
            .FirstOrDefault(one => Construction.AreAlike(one.Name, property.UnderlyingName));

    private static IEnumerable<string> SettersOf(JsonObjectContract owner, MemberInfo member) =>
        from other in owner.Properties
        where other is { Ignored: false, Readable: false, Writable: true }
            && MethodBodies.Reaches(
                (SourceOf(other) as PropertyInfo)?.SetMethod,
                ((member as PropertyInfo)?.SetMethod ?? member).HasSameMetadataDefinitionAs)
        select other.PropertyName!;

    private object? ReadWithout(JsonObjectContract owner, JsonProperty missing)
    {
        var serializer = JsonSerializer.Create(settings);
        var json = new JObject();
        foreach (var other in MembersOf(owner).Where(one => one != missing))
        {
            var isNeeded = other.Converter is null && (IsRequired(other) || IsPassed(owner, other));
            if (isNeeded && MissingValue.SampleOf(other.PropertyType!) is { } sample)
                json[other.PropertyName!] = JToken.FromObject(sample, serializer);
        }

        return missing.ValueProvider!.GetValue(json.ToObject(owner.UnderlyingType, serializer)!);
    }
}
